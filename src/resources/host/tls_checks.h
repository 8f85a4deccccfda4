#pragma once

#include <string>
#include <vector>

#include "model/plan.h"
#include "model/spec.h"

/// Checks that TLS will work with a CA: trial certificates before the CA is used, and real connections before
/// its predecessor is no longer trusted.

namespace kiln::resources {

struct Context;

/// Why the daemons would reject certificates that the first CA of `chain` issues for this configuration, or
/// "".
std::string why_tls_would_fail(const std::string& chain, const Desired& desired);

/// Guards for the step that removes CAs from the trust file of `node`: a database server must accept its own
/// certificate and that of the node's chassis. Only certificates that need no repair are tried, because their
/// repair waits for this step. Empty if the step removes no CA or no server listens.
std::vector<Gate> handshakes_before_untrusting(const Context& context, const NodeSpec& node);

}  // namespace kiln::resources

#pragma once

#include <string>
#include <vector>

#include "model/spec.h"

/// The daemons and clients that hold a certificate on a node.

namespace kiln::resources {

/// As daemons_with_certificate() names daemons: those of [clients] on the node.
std::vector<std::string> clients_on(const Desired& desired, const HostName& node);
/// Who may have a certificate there by the file: both of them.
std::vector<std::string> certified_on(const Desired& desired, const HostName& node);

}  // namespace kiln::resources

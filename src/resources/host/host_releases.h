#pragma once

#include <string>
#include <vector>

#include "model/fact.h"
#include "model/spec.h"

/// The releases of other software on the nodes that kiln is not known to work with.

namespace kiln::resources {

inline constexpr const char* kNewestTestedOvn = "26.03";

/// One for each operating system and each OVN that is newer than those in docs/reference/compatibility.md.
std::vector<std::string> warnings_of_untested_releases(const Desired& desired, const Facts& facts);

/// Why podman on the node cannot use kiln's plug-in, or "". Nothing is known before netavark is installed.
std::string why_netavark_is_too_old(const NodeSpec& node, const Facts& facts);

}  // namespace kiln::resources

#pragma once

#include <string>
#include <vector>

#include "checks/paths/analysis.h"
#include "checks/probes/probe.h"

namespace kiln::checks {

/// One text for each switch and router that a connection passes. Two connections have the same text if they
/// use the same ports, routes and translations of it in the same direction, and its rules cannot tell them
/// apart. Empty if the result may depend on more than that.
std::vector<std::string> passages_of(const Probe& probe, const Analysis& analysis);

}  // namespace kiln::checks

#pragma once

#include <vector>

#include "model/traffic.h"

/// Sets of port numbers. The results are sorted, and their ranges neither overlap nor touch.

namespace kiln::checks {

using PortRanges = std::vector<PortRange>;

inline constexpr PortRange kAllPorts{1, 65535};

PortRanges merged(PortRanges ranges);
PortRanges difference(const PortRanges& ranges, const PortRanges& removed);
PortRanges intersection(const PortRanges& one, const PortRanges& other);

}  // namespace kiln::checks

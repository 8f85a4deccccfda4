#include "checks/probes/port_ranges.h"

#include <algorithm>

namespace kiln::checks {

PortRanges merged(PortRanges ranges) {
  std::ranges::sort(ranges);
  PortRanges result;
  for (const PortRange& range : ranges)
    if (!result.empty() && range.first <= result.back().last + 1)
      result.back().last = std::max(result.back().last, range.last);
    else
      result.push_back(range);
  return result;
}

PortRanges difference(const PortRanges& ranges, const PortRanges& removed) {
  const PortRanges holes = merged(removed);
  PortRanges result;
  for (PortRange rest : merged(ranges)) {
    for (const PortRange& hole : holes) {
      if (hole.last < rest.first || hole.first > rest.last) continue;
      if (hole.first > rest.first) result.push_back({rest.first, hole.first - 1});
      rest.first = hole.last + 1;
    }
    if (rest.first <= rest.last) result.push_back(rest);
  }
  return result;
}

PortRanges intersection(const PortRanges& one, const PortRanges& other) {
  return difference(one, difference(one, other));
}

}  // namespace kiln::checks

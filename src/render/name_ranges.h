#pragma once

#include <cstddef>
#include <limits>
#include <string>
#include <vector>

namespace kiln::render {

inline constexpr std::size_t kAllNames = std::numeric_limits<std::size_t>::max();

/// Lists names once each, in natural order. Three or more names with consecutive numbers become a range:
/// "n1..n47, n49, spare". After `most` names or ranges, the remaining names are counted: "and 12 more".
std::string name_ranges(std::vector<std::string> names, std::size_t most = kAllNames);

}  // namespace kiln::render

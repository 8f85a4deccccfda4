#pragma once

#include <cstddef>
#include <vector>

namespace kiln::doctor {

/// Splits the numbers below `count` into groups of at most nine, within which every tunnel is tested. Each
/// group shares a member with the next, so any partition of the underlay divides a group. The members of a
/// group are far apart in the configuration, and so probably in different racks.
inline std::vector<std::vector<std::size_t>> tunnel_groups(std::size_t count) {
  constexpr std::size_t kGroupSize = 8;
  std::vector<std::vector<std::size_t>> groups((count + kGroupSize - 1) / kGroupSize);
  for (std::size_t member = 0; member < count; ++member) groups[member % groups.size()].push_back(member);
  for (std::size_t next = 1; next < groups.size(); ++next) groups[next - 1].push_back(next);
  return groups;
}

}  // namespace kiln::doctor

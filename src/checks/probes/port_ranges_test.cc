#include "checks/probes/port_ranges.h"

#include <gtest/gtest.h>

#include <bitset>
#include <cstddef>
#include <random>

namespace kiln::checks::port_ranges_test {
namespace {

constexpr std::size_t kPorts = 40;
using Members = std::bitset<kPorts>;

Members members_of(const PortRanges& ranges) {
  Members members;
  for (const PortRange& range : ranges)
    for (int port = range.first; port <= range.last; ++port) members.set(static_cast<std::size_t>(port));
  return members;
}

PortRanges random_ranges(std::mt19937& random) {
  PortRanges ranges(random() % 5);
  for (PortRange& range : ranges) {
    range.first = static_cast<int>(random() % 30);
    range.last = range.first + static_cast<int>(random() % 10);
  }
  return ranges;
}

TEST(PortRanges, AgreeWithSetsOfNumbers) {
  for (unsigned seed = 0; seed < 500; ++seed) {
    std::mt19937 random(seed);
    const PortRanges one = random_ranges(random);
    const PortRanges other = random_ranges(random);
    EXPECT_EQ(members_of(merged(one)), members_of(one)) << seed;
    EXPECT_EQ(members_of(difference(one, other)), members_of(one) & ~members_of(other)) << seed;
    EXPECT_EQ(members_of(intersection(one, other)), members_of(one) & members_of(other)) << seed;
  }
}

TEST(PortRanges, RangesThatTouchBecomeOne) {
  EXPECT_EQ(merged({{5, 9}, {1, 4}, {11, 11}}), (PortRanges{{1, 9}, {11, 11}}));
}

}  // namespace
}  // namespace kiln::checks::port_ranges_test

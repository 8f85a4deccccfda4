#pragma once

#include <array>
#include <string_view>

/// A saved plan or a watcher keeps the rows of an earlier release, and cannot correct their known gaps. Its
/// checks leave out the tests for those gaps, and say so.

namespace kiln::checks {

struct GapInEarlierRows {
  int closed_by;  ///< the first Desired::defaults_version without the gap
  std::string_view note;
};

inline constexpr GapInEarlierRows kRouterReplyGap{
    3,
    "the kernel's handling of a router's echo reply was not tested: the rows of the earlier release may drop "
    "it; run `kiln apply`"};
inline constexpr GapInEarlierRows kDnsPortGap{4,
                                              "UDP from port 53 was not tried: the rows of the earlier "
                                              "release may admit it until you run `kiln apply`"};

inline constexpr std::array kGapsInEarlierRows{kRouterReplyGap, kDnsPortGap};

}  // namespace kiln::checks

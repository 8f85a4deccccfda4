#include "base/prefix_set.h"

#include <gtest/gtest.h>

#include <initializer_list>

#include "base/ip.h"

namespace kiln {
namespace {

Prefix prefix_in(const char* text) {
  return Prefix::parse(text).value_or(Prefix{});
}

PrefixSet union_of(std::initializer_list<const char*> texts) {
  PrefixSet set;
  for (const char* const text : texts) set.insert(prefix_in(text));
  return set;
}

TEST(PrefixSet, ContainsTheAddressesOfNestedNetworksInAnyOrder) {
  for (const PrefixSet& set : {union_of({"10.0.0.0/24", "10.0.1.0/24", "10.0.0.1/16"}),
                               union_of({"10.0.0.1/16", "10.0.1.0/24", "10.0.0.0/24"})}) {
    for (const char* const inside : {"10.0.0.0", "10.0.1.7", "10.0.2.0", "10.0.255.255"})
      EXPECT_TRUE(set.contains(prefix_in(inside).address)) << inside;
    for (const char* const outside : {"9.255.255.255", "10.1.0.0", "::10.0.0.1"})
      EXPECT_FALSE(set.contains(prefix_in(outside).address)) << outside;
  }
}

TEST(PrefixSet, OverlapsWiderAndNarrowerNetworksOfTheSameVersion) {
  const PrefixSet set = union_of({"10.0.1.0/24", "fd00::/64"});
  for (const char* const text : {"10.0.1.0/24", "10.0.1.128/25", "10.0.1.0/23", "0.0.0.0/0", "fd00::1"})
    EXPECT_TRUE(set.overlaps(prefix_in(text))) << text;
  for (const char* const text : {"10.0.0.0/24", "10.0.2.0/23", "128.0.0.0/1", "::/8"})
    EXPECT_FALSE(set.overlaps(prefix_in(text))) << text;
}

}  // namespace
}  // namespace kiln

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

TEST(PrefixSet, ErasesExactlyTheAddressesOfANetwork) {
  const Prefix all = prefix_in("10.0.0.0/27");
  const PrefixSet before = union_of({"10.0.0.0/28", "10.0.0.20/30", "10.0.0.31"});
  for (Number start = 0; start < 32; ++start)
    for (int length = 26; length <= 32; ++length) {
      const Prefix erased{{false, all.address.value + start}, length};
      PrefixSet after = before;
      after.erase(erased);
      for (Ip ip = all.address; ip.value < all.address.value + 64; ++ip.value)
        EXPECT_EQ(after.contains(ip), before.contains(ip) && !erased.contains(ip))
            << erased.text() << ' ' << ip.text();
    }
  PrefixSet set = PrefixSet::everything();
  set.erase(prefix_in("::/0"));
  set.erase(prefix_in("128.0.0.0/1"));
  EXPECT_EQ(set.networks(), union_of({"0.0.0.0/1"}).networks());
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

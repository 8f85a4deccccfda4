#include "base/address_pool.h"

#include <gtest/gtest.h>

#include <optional>
#include <random>
#include <set>
#include <string>

#include "base/ip.h"

namespace kiln {
namespace {

IpRange hosts_in(const char* network) {
  return IpRange::hosts_of(Prefix::parse(network).value_or(Prefix{}));
}

std::string text_or_none(const std::optional<Ip>& ip) {
  return ip ? ip->text() : "none";
}

TEST(AddressPool, LeavesOutTheNetworkAndBroadcastAddresses) {
  AddressPool pool;
  EXPECT_EQ(text_or_none(pool.allocate(hosts_in("10.0.0.0/30"), 0)), "10.0.0.1");
  EXPECT_EQ(text_or_none(pool.allocate(hosts_in("10.0.0.0/30"), 0)), "10.0.0.2");
  EXPECT_EQ(text_or_none(pool.allocate(hosts_in("10.0.0.0/30"), 0)), "none");
  EXPECT_EQ(text_or_none(pool.allocate(hosts_in("10.0.1.0/31"), 0)), "10.0.1.0");
  EXPECT_EQ(text_or_none(pool.highest_free(hosts_in("fd00::/120"))), "fd00::ff");
}

TEST(IpRange, ReadsARangeOrOneAddress) {
  const auto text = [](const std::string& word) {
    const std::optional<IpRange> range = IpRange::parse(word);
    return range ? range->first.text() + ' ' + range->last.text() : "";
  };
  EXPECT_EQ(text("10.0.0.5..10.0.0.9"), "10.0.0.5 10.0.0.9");
  EXPECT_EQ(text("10.0.0.2"), "10.0.0.2 10.0.0.2");
  for (const char* bad : {"", "10.0.0.5..", "..10.0.0.9", "x"}) EXPECT_EQ(text(bad), "") << bad;
}

TEST(AddressPool, KeepsTheIpVersionsApart) {
  AddressPool pool;
  EXPECT_TRUE(pool.reserve({false, 7}));
  EXPECT_TRUE(pool.is_free({true, 7}));
  EXPECT_FALSE(pool.reserve({false, 7}));
}

TEST(AddressPool, StartsFromSortedAddresses) {
  AddressPool pool({{false, 1}, {false, 2}, {false, 2}, {false, 4}, {true, 5}});
  const IpRange range{{false, 1}, {false, 6}};
  EXPECT_EQ(text_or_none(pool.allocate(range, 0)), "0.0.0.3");
  EXPECT_EQ(text_or_none(pool.allocate(range, 0)), "0.0.0.5");
  EXPECT_FALSE(pool.is_free({true, 5}));
}

TEST(AddressPool, AgreesWithALinearSearch) {
  constexpr unsigned kHosts = 62;
  const IpRange range = hosts_in("10.0.0.0/26");
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random(seed);
    AddressPool pool;
    std::set<Number> used;
    for (int turn = 0; turn < 90; ++turn) {
      const Number offset = random();
      if (random() % 3 == 0) {
        const Ip ip{false, range.first.value + (offset % kHosts)};
        ASSERT_EQ(pool.reserve(ip), used.insert(ip.value).second) << seed;
        continue;
      }
      std::optional<Ip> expected;
      for (Number step = 0; step < kHosts && !expected; ++step)
        if (const Number value = range.first.value + ((offset + step) % kHosts); used.insert(value).second)
          expected = Ip{false, value};
      ASSERT_EQ(text_or_none(pool.allocate(range, offset)), text_or_none(expected)) << seed;
      std::optional<Ip> highest;
      for (Number value = range.first.value; value <= range.last.value; ++value)
        if (!used.contains(value)) highest = Ip{false, value};
      ASSERT_EQ(text_or_none(pool.highest_free(range)), text_or_none(highest)) << seed;
    }
  }
}

TEST(AddressPool, DerivesTheSlaacAddress) {
  EXPECT_EQ(eui64_address(Prefix::parse("fd00:1::/64").value_or(Prefix{}), 0x02ac10ff0011).text(),
            "fd00:1::ac:10ff:feff:11");
}

}  // namespace
}  // namespace kiln

#include "checks/probes/classes.h"

#include <gtest/gtest.h>

#include <random>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "base/uuid.h"
#include "checks/paths/network.h"
#include "checks/probes/probe.h"
#include "model/traffic.h"
#include "ovsdb/value.h"

namespace kiln::checks {
namespace {

Network with_acl(const std::string& match) {
  ovsdb::Tables tables;
  tables["ACL"][Uuid{}] = {{"match", match}};
  return {tables, {}};
}

std::string tcp_classes(const std::string& match) {
  const Network network = with_acl(match);
  std::string text;
  for (const PortClass& ports : Distinctions({&network}).port_classes(Protocol::tcp, {{1, 65535}})) {
    for (const PortRange& range : ports.ranges) text += range.text() + ' ';
    text += "| ";
  }
  return text;
}

TEST(Classes, EachPortIsInTheClassOfItsSignature) {
  constexpr int kWidth = 8;
  for (unsigned seed = 0; seed < 300; ++seed) {
    std::mt19937 random(seed);
    Partition partition(kWidth);
    for (auto count = random() % 5; count > 0; --count) {
      const Number prefix = 0xffU << (random() % 9) & 0xffU;
      partition.add(
          std::vector<Pattern>{{random() % 256, random() % 3 == 0 ? Number{random() % 256} : prefix}});
    }
    std::set<std::vector<std::size_t>> signatures;
    std::size_t ports = 0;
    for (const PortClass& each : partition.port_classes({{3, 90}, {100, 255}})) {
      const std::vector<std::size_t> signature = partition.signature(static_cast<Number>(each.sample));
      EXPECT_TRUE(signatures.insert(signature).second) << seed;
      for (const PortRange& range : each.ranges)
        for (int port = range.first; port <= range.last; ++port, ++ports)
          ASSERT_EQ(partition.signature(static_cast<Number>(port)), signature) << seed;
    }
    EXPECT_EQ(ports, 88U + 156U) << seed;
  }
}

}  // namespace

TEST(Classes, ports_are_split_by_every_kind_of_comparison) {
  EXPECT_EQ(tcp_classes("udp.dst == 53"), "1-65535 | ");
  EXPECT_EQ(tcp_classes("tcp.dst == {80, 443}"), "1-79 81-442 444-65535 | 80 443 | ");
  EXPECT_EQ(tcp_classes("1000 <= tcp.dst <= 2000"), "1-999 | 1000-2000 | 2001-65535 | ");
  EXPECT_EQ(tcp_classes("tcp.dst > 65534 || tcp.src < 7"), "1-6 | 7-65534 | 65535 | ");
  EXPECT_EQ(tcp_classes("tcp.dst == 0x100/0xff00"), "1-255 512-65535 | 256-511 | ");
  EXPECT_EQ(tcp_classes("tcp.dst[15] == 1"), "1-32767 | 32768-65535 | ");
}

TEST(Classes, the_outside_has_an_address_for_each_network_and_for_its_holes) {
  const Network network = with_acl("ip4.src == 198.51.100.0/24 && ip4.src != 198.51.100.64/26");
  const Distinctions distinctions({&network});
  std::vector<std::string> described;
  for (const Ip& ip : distinctions.outside_addresses())
    described.push_back(distinctions.describe_outside(ip));
  EXPECT_EQ(described, (std::vector<std::string>{"outside (198.51.100.64/26)", "outside",
                                                 "outside (198.51.100.0/24)", "outside"}));
}

TEST(Classes, the_samples_include_every_class_of_masks_with_gaps) {
  for (unsigned round = 0; round < 200; ++round) {
    std::mt19937 random(round);
    Partition partition(8);
    for (unsigned set = 0; set < 1 + (round % 5); ++set) {
      const Number mask = random() & 0xffU;
      partition.add({{random() & mask, mask}});
    }
    std::set<std::vector<std::size_t>> all;
    std::set<std::vector<std::size_t>> sampled;
    for (Number value = 0; value < 256; ++value) all.insert(partition.signature(value));
    for (const Number value : partition.samples().value_or(std::vector<Number>()))
      sampled.insert(partition.signature(value));
    EXPECT_EQ(sampled, all) << round;
  }
}

TEST(Classes, source_ports_avoid_those_that_a_rule_names) {
  const Network network = with_acl("tcp.dst == 32768 || udp.src > 60000");
  const std::vector<int> ports = Distinctions({&network}).source_ports();
  EXPECT_EQ(ports.front(), 32769);
  EXPECT_EQ(ports.back(), 60000);
}

}  // namespace kiln::checks

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <vector>

#include "config/load.h"
#include "config/load_for_test.h"

namespace kiln::config::check_encap_test {
namespace {

using in_memory::findings;
using in_memory::kNode;
using in_memory::load_tables;
using in_memory::repeated;
using Findings = std::vector<std::string>;

/// n1 with these tunnel types, followed by more tables.
Findings with_types(const std::string& types, const std::string& more) {
  return findings(load_tables(kNode + ("encap.types = " + types + '\n' + more)));
}

std::string switches(std::size_t count) {
  return repeated(count, [](std::size_t n) { return fmt::format("[switches.s{}]\n", n); });
}

TEST(Vxlan, limits_switches_and_routers_together) {
  EXPECT_EQ(with_types(R"(["vxlan"])", switches(4095)), Findings{});
  const std::string too_many = switches(4095) + "[routers.r]\n";
  const Findings refused{
      "vxlan-limit: the deployment has 4096 switches and routers; with VXLAN, OVN supports at most 4095"};
  EXPECT_EQ(with_types(R"(["vxlan"])", too_many), refused);
  EXPECT_EQ(with_types(R"(["geneve", "vxlan"])", too_many), refused);
  EXPECT_EQ(with_types(R"(["geneve"])", too_many), Findings{});
}

TEST(Vxlan, limits_the_ports_of_a_switch_including_generated_ones) {
  const std::string ports = "[switches.s.ports.\"p[1-2047]\"]\n";
  EXPECT_EQ(with_types(R"(["vxlan"])", ports), Findings{});
  EXPECT_EQ(with_types(R"(["vxlan"])",
                       ports + "[routers.r.ports.p]\nnetworks = [\"10.0.0.1/24\"]\nswitch = \"s\"\n"),
            Findings{"vxlan-limit: switch `s` has 2048 ports; with VXLAN, OVN supports at most 2047"});
}

TEST(Vxlan, limits_the_vrf_where_it_is_a_tunnel_key) {
  const std::string bgp =
      "bgp = { interfaces = [\"eth2\"], daemon = \"none\", vrf = 5000 }\n[packages]\novn = ";
  EXPECT_EQ(with_types(R"(["vxlan"])", bgp + "\"25.03\"\n"),
            Findings{"vxlan-limit: before OVN 26.03 the `vrf` of node `n1` is a tunnel key; with VXLAN it "
                     "can be at most 4095"});
  EXPECT_EQ(with_types(R"(["vxlan"])", bgp + "\"26.03\"\n"), Findings{});
}

TEST(Vxlan, is_reported_as_unused_unless_a_chassis_may_need_it) {
  const std::string both = R"(["vxlan", "geneve"])";
  EXPECT_EQ(with_types(both, ""),
            Findings{"vxlan-unused: node `n1` lists `vxlan`, but every chassis has `geneve`, "
                     "which OVN prefers whatever the order"});
  EXPECT_EQ(with_types(both, "[nodes.n2]\naddress = \"192.0.2.12\"\nencap.types = [\"vxlan\"]\n"),
            Findings{});
  EXPECT_EQ(with_types(both, "[firewall]\nchassis = [\"198.51.100.0/24\"]\n"), Findings{});
  EXPECT_EQ(with_types(both, "services = [\"central\"]\n"), Findings{}) << "n1 is not a chassis";
}

TEST(DefaultEndpoint, needs_ovn_24_09) {
  const auto with_release = [](const std::string& ip, const std::string& release) {
    return findings(load_tables(
        fmt::format("{}encap = {{ {}ips = [\"10.0.1.1\", \"10.0.2.1\"] }}\n[packages]\novn = \"{}\"\n", kNode,
                    ip, release)));
  };
  EXPECT_EQ(with_release("ip = \"10.0.1.1\", ", "24.03"),
            Findings{"encap-default-unsupported: node `n1` sets `encap.ip` to choose the default among "
                     "`encap.ips`; this needs "
                     "OVN 24.09; OVN 24.03 ignores it"});
  EXPECT_EQ(with_release("ip = \"10.0.1.1\", ", "24.09"), Findings{});
  EXPECT_EQ(with_release("", "24.03"), Findings{});
}

}  // namespace
}  // namespace kiln::config::check_encap_test

#include "resources/central/firewall.h"
#include "resources/paths.h"
#include "resources/resource_for_test.h"

namespace kiln::resources::firewall_test {
namespace {

/// n1 is the central, n2 a chassis.
Bench managed() {
  Bench bench(2);
  bench.placement.services["n2"].erase("central");
  bench.placement.centrals = {"n1"};
  bench.desired.firewall.manage = "nftables";
  return bench;
}

TEST(Firewall, lets_each_to_the_ports_that_he_needs) {
  Bench bench = managed();
  bench.desired.firewall.clients = {"2001:db8::/64"};
  EXPECT_EQ(firewall_rules(admitted({bench.desired, bench.placement, bench.facts})), R"(table inet kiln
delete table inet kiln
table inet kiln {
  chain input {
    type filter hook input priority filter; policy accept;
    iifname lo accept
    udp dport 6081 ip saddr { 192.0.2.11, 192.0.2.12 } accept
    udp dport 6081 drop
    tcp dport 6641 ip saddr { 192.0.2.11 } accept
    tcp dport 6641 ip6 saddr { 2001:db8::/64 } accept
    tcp dport 6641 drop
    tcp dport 6642 ip saddr { 192.0.2.11, 192.0.2.12 } accept
    tcp dport 6642 ip6 saddr { 2001:db8::/64 } accept
    tcp dport 6642 drop
    tcp dport 6643 ip saddr { 192.0.2.11 } accept
    tcp dport 6643 drop
    tcp dport 6644 ip saddr { 192.0.2.11 } accept
    tcp dport 6644 drop
    tcp dport 16642 ip saddr { 192.0.2.11 } accept
    tcp dport 16642 ip6 saddr { 2001:db8::/64 } accept
    tcp dport 16642 drop
  }
}
)");
}

TEST(Firewall, is_not_opened_by_a_chassis_that_says_it_is_a_member) {
  Bench bench = managed();
  const Admitted before = admitted({bench.desired, bench.placement, bench.facts});
  EXPECT_EQ(admitted_in(firewall_rules(before)), before);
  bench.see("n1", FileLook{kRulesPath}, file(firewall_rules(before)));
  bench.see(
      "n2", DatabaseFileLook{Database::northbound},
      DatabaseFileSeen{
          .clustered = true, .cluster_id = "c", .server_id = "s", .local_address = "ssl:192.0.2.12:6643"});
  EXPECT_EQ(admitted({bench.desired, bench.placement, bench.facts}), before);
}

TEST(Firewall, lets_in_a_chassis_until_it_has_left) {
  Bench bench = managed();
  bench.placement.services["n2"].clear();
  EXPECT_FALSE(admits_for_now({bench.desired, bench.placement, bench.facts}));
  bench.see("n2", FileLook{controller_environment_path()}, file(""));
  EXPECT_TRUE(admits_for_now({bench.desired, bench.placement, bench.facts}));
}

}  // namespace
}  // namespace kiln::resources::firewall_test

#include "resources/relay/relay.h"
#include "resources/daemon.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "base/text.h"
#include "resources/central/admitted.h"
#include "resources/central/rbac.h"
#include "resources/paths.h"
#include "resources/relay/remotes.h"
#include "resources/relay/unit.h"
#include "resources/resource_for_test.h"

namespace kiln::resources::relay_test {
namespace {

/// n1 is the central node and n2 a chassis in zone "a". The nodes from n3 are relays in these zones.
Bench with_relays_in(const std::vector<std::string>& zones) {
  Bench bench(2 + static_cast<int>(zones.size()));
  bench.placement.centrals = {"n1"};
  bench.placement.services["n2"].erase("central");
  bench.desired.nodes.at("n2").zone = "a";
  int number = 2;
  for (const std::string& zone : zones) {
    const std::string name = "n" + std::to_string(++number);
    bench.placement.services[name] = {kRelayService};
    bench.desired.nodes.at(name).zone = zone;
  }
  return bench;
}

Context context_of(const Bench& bench) {
  return {bench.desired, bench.placement, bench.facts};
}

std::string remotes_of(const Bench& bench) {
  return to_text(counted_remotes(chassis_remotes(context_of(bench), bench.desired.nodes.at("n2")).text));
}

/// The relay on n3 runs as its unit says, and reports this.
void run_relay(Bench& bench, const std::string& report) {
  const RelayUnit unit = relay_unit(context_of(bench), bench.desired.nodes.at("n3"));
  bench.see("n3", relay_unit_look(), file(unit.text));
  bench.lack("n3", outdated_look(kRelayUnit));
  bench.see(
      "n3", UnitLook{kRelayUnit},
      running({unit.settings_argument, kRelaySourcePrefix + unrestricted_endpoints(context_of(bench))}));
  bench.see("n3", RelayLook{"192.0.2.13"}, TextSeen{report});
}

TEST(ChassisRemotes, are_the_central_nodes_without_relays) {
  EXPECT_EQ(remotes_of(with_relays_in({})), "{ssl:192.0.2.11:6642}");
}

TEST(ChassisRemotes, prefer_the_relays_of_the_zone_nine_to_one) {
  EXPECT_EQ(remotes_of(with_relays_in({"a", "b"})), "{ssl:192.0.2.13:16643 (9 times), ssl:192.0.2.14:16643}");
  EXPECT_EQ(remotes_of(with_relays_in({"a", "a", "b"})),
            "{ssl:192.0.2.13:16643 (5 times), ssl:192.0.2.14:16643 (5 times), ssl:192.0.2.15:16643}");
}

TEST(ChassisRemotes, are_all_relays_if_the_zone_has_none_or_all) {
  for (const char* zone : {"a", "b"})
    EXPECT_EQ(remotes_of(with_relays_in({zone, zone})), "{ssl:192.0.2.13:16643, ssl:192.0.2.14:16643}");
}

TEST(ChassisRemotes, fall_back_to_a_central_node_if_there_is_one_relay) {
  EXPECT_EQ(remotes_of(with_relays_in({"b"})), "{ssl:192.0.2.11:6642, ssl:192.0.2.13:16643 (9 times)}");
}

TEST(ChassisRemotes, spread_the_fallbacks_of_a_zone_over_the_other_relays) {
  const Bench bench = with_relays_in({"a", "b", "b", "c", "d"});
  const Context context = context_of(bench);
  NodeSpec chassis = bench.desired.nodes.at("n2");
  std::map<std::string, int> users;
  for (int number = 0; number < 400; ++number) {
    chassis.name = "host" + std::to_string(number);
    const std::vector<std::string> entries = split(chassis_remotes(context, chassis).text, ',');
    ASSERT_EQ(entries.size(), 20U);
    ASSERT_EQ(std::ranges::count(entries, "ssl:192.0.2.13:16643"), 18);
    for (const std::string& entry : {entries[18], entries[19]}) ++users[entry];
  }
  EXPECT_EQ(users.size(), 4U);
  for (const auto& [relay, count] : users) EXPECT_NEAR(count, 200, 40) << relay;
}

TEST(Relay, has_the_chassis_role_and_uses_the_unrestricted_port_with_rbac) {
  Bench bench = with_relays_in({"a"});
  const auto text = [&] { return relay_unit(context_of(bench), bench.desired.nodes.at("n3")).text; };
  EXPECT_TRUE(text().contains(R"("role":"")"));
  EXPECT_TRUE(text().contains(" relay:OVN_Southbound:ssl:192.0.2.11:6642\n"));
  bench.desired.central.rbac = true;
  EXPECT_TRUE(text().contains(R"("role":"ovn-controller")"));
  EXPECT_TRUE(text().contains(" relay:OVN_Southbound:ssl:192.0.2.11:16642\n"));
  EXPECT_TRUE(bench.needs({"rbac", "sb"}).contains("relay/n3"));
}

TEST(Relay, is_up_to_date_only_while_it_works) {
  Bench bench = with_relays_in({"a"});
  bench.desired.central.rbac = true;
  const std::map<std::string, std::string> verdicts = {
      {"serving refused", "as wanted"},
      {"serving taken", "process: does not enforce RBAC -> serves the database\n"},
      {"disconnected", "process: is not connected to the database -> serves the database\n"},
      {"not listening", "process: does not accept connections on port 16643 -> serves the database\n"},
      {"no answer", "process: does not respond -> serves the database\n"}};
  for (const auto& [report, verdict] : verdicts) {
    run_relay(bench, report);
    EXPECT_EQ(bench.verdict(relay_id("n3")), verdict);
  }
  bench.expect_unknown_for_each_probe(relay_id("n3"));
}

TEST(Relay, is_restarted_if_a_run_was_killed_after_writing_its_unit) {
  Bench bench = with_relays_in({"a"});
  run_relay(bench, "serving taken");
  bench.desired.central.inactivity_probe_ms = 180000;
  bench.put_files(relay_id("n3"));
  EXPECT_EQ(bench.verdict(relay_id("n3")), "process: runs with older settings -> serves the database\n");
}

TEST(Relay, keeps_the_unrestricted_port_open_until_it_has_left_it) {
  Bench bench = with_relays_in({"a"});
  bench.desired.central.rbac = true;
  run_relay(bench, "serving refused");
  bench.desired.central.rbac = false;
  EXPECT_TRUE(keeps_unrestricted(context_of(bench)));
  run_relay(bench, "serving taken");
  EXPECT_FALSE(keeps_unrestricted(context_of(bench)));
}

TEST(Relay, admits_the_chassis_and_reaches_only_the_southbound_ports) {
  Bench bench = with_relays_in({"a"});
  bench.desired.firewall.manage = "nftables";
  const auto ports_of = [&](const HostName& node) {
    return admitted_to(context_of(bench), node, admitted(context_of(bench)));
  };
  EXPECT_EQ(ports_of("n3"), (Admitted{{kRelayPort, {"192.0.2.11", "192.0.2.12", "192.0.2.13"}}}));
  for (const auto& [port, peers] : ports_of("n1"))
    EXPECT_EQ(peers.contains("192.0.2.13"), port == 6642 || port == kUnrestrictedPort) << port;
  EXPECT_FALSE(admits_for_now(context_of(bench)));

  run_relay(bench, "serving taken");
  bench.placement.services["n3"].clear();
  EXPECT_TRUE(ports_of("n3").contains(kRelayPort));
  EXPECT_TRUE(ports_of("n1").at(6642).contains("192.0.2.13"));
  EXPECT_TRUE(admits_for_now(context_of(bench)));
  bench.lack("n3", relay_unit_look());
  EXPECT_TRUE(ports_of("n3").empty());
}

}  // namespace
}  // namespace kiln::resources::relay_test

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "base/seams.h"
#include "catalog/catalog.h"
#include "catalog/rows_for_test.h"
#include "fault/story.h"
#include "model/database.h"
#include "model/plan.h"
#include "model/run_input.h"
#include "model/spec.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "planner/reboot.h"
#include "support/fake_cluster.h"
#include "support/fake_ovsdb.h"
#include "support/fake_systemd.h"
#include "support/faults.h"
#include "support/lab.h"

// Bridge mappings, bonds, the types of workloads, and moves that are interrupted.

namespace kiln::test::host_network_test {
namespace {

using ::testing::IsEmpty;
using ::testing::Not;

Lab converged(const RunInput& desired) {
  Lab lab(desired);
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  lab.cluster.settle();
  return lab;
}

FakeDatabase& switch_rows(Lab& lab, const std::string& node) {
  return lab.cluster.host(node).switch_database.value();
}

std::string switch_key(Lab& lab, const std::string& key) {
  return column(switch_rows(lab, "n2").table("Open_vSwitch").begin()->second, "external_ids")
      .at(key)
      .value_or("");
}

void set_by_hand(Lab& lab, const std::string& key, const std::string& value) {
  const ovsdb::Mutate mutate{"Open_vSwitch",
                             {},
                             {{"external_ids", "delete", ovsdb::Value(key)},
                              {"external_ids", "insert", ovsdb::Value::string_map({{key, value}})}}};
  ASSERT_TRUE(switch_rows(lab, "n2").transact({mutate}, lab.cluster.random()));
}

BridgeSpec& provider_bridge(RunInput& desired, const std::string& name = "br-ex") {
  BridgeSpec& bridge = desired.nodes.at("n2").bridges[name];
  bridge.name = name;
  return bridge;
}

TEST(ChassisOptions, only_managed_mappings_and_keys_are_changed) {
  Lab lab = converged(deployment(3));
  set_by_hand(lab, "ovn-bridge-mappings", "old:br-old");
  set_by_hand(lab, "ovn-cms-options", "availability-zones=a");
  set_by_hand(lab, "ovn-encap-tos", "inherit");
  provider_bridge(lab.desired).physnet = "public";
  lab.desired.nodes.at("n2").controller_options = {{"ovn-cms-options", "enable-chassis-as-gw"},
                                                   {"ovn-monitor-all", "true"}};
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(switch_key(lab, "ovn-bridge-mappings"), "old:br-old,public:br-ex");
  EXPECT_EQ(switch_key(lab, "ovn-cms-options"), "availability-zones=a,enable-chassis-as-gw");

  set_by_hand(lab, "ovn-bridge-mappings", "old:br-old,late:br-late");
  set_by_hand(lab, "ovn-monitor-all", "false");
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(switch_key(lab, "ovn-bridge-mappings"), "old:br-old,late:br-late,public:br-ex");
  EXPECT_EQ(switch_key(lab, "ovn-monitor-all"), "true");

  lab.desired = deployment(3);
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(switch_key(lab, "ovn-bridge-mappings"), "old:br-old,late:br-late");
  EXPECT_EQ(switch_key(lab, "ovn-cms-options"), "availability-zones=a");
  EXPECT_EQ(switch_key(lab, "ovn-encap-tos"), "inherit");
  EXPECT_EQ(switch_key(lab, "ovn-monitor-all"), "");
}

TEST(ChassisOptions, an_unmanaged_mapping_of_the_same_physnet_stays) {
  Lab lab = converged(deployment(3));
  set_by_hand(lab, "ovn-bridge-mappings", "public:br-old");
  provider_bridge(lab.desired).physnet = "public";
  lab.apply();
  EXPECT_EQ(switch_key(lab, "ovn-bridge-mappings"), "public:br-old");
  EXPECT_THAT(lab.remaining(), Not(IsEmpty()));
}

TEST(Bond, replaces_a_port_changes_and_moves_to_another_bridge) {
  RunInput desired = deployment(3);
  provider_bridge(desired).port = "eth7";
  provider_bridge(desired).mtu = 9000;
  provider_bridge(desired).physnet = "public";
  Lab lab = converged(desired);
  for (const char* name : {"eth8", "eth9"}) lab.cluster.host("n2").links[name].seen.name = name;
  const auto has = [&](const char* table, const char* name) {
    return switch_rows(lab, "n2").find(table, "name", name);
  };

  provider_bridge(lab.desired).port = "";
  provider_bridge(lab.desired).bond.interfaces = {"eth7", "eth8"};
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_FALSE(has("Port", "eth7"));

  provider_bridge(lab.desired).bond = {
      .interfaces = {"eth9", "eth8"}, .mode = "balance-tcp", .lacp = "active"};
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_FALSE(has("Interface", "eth7"));
  ASSERT_TRUE(has("Port", "bond-br-ex") && has("Interface", "eth9"));
  EXPECT_EQ(column(*has("Port", "bond-br-ex"), "lacp").as_string(), "active");
  EXPECT_EQ(column(*has("Interface", "eth9"), "mtu_request").as_integer(), 9000);

  provider_bridge(lab.desired, "br-new") = provider_bridge(lab.desired);
  provider_bridge(lab.desired, "br-new").name = "br-new";
  lab.desired.nodes.at("n2").bridges.erase("br-ex");
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(switch_key(lab, "ovn-bridge-mappings"), "public:br-new");

  provider_bridge(lab.desired, "br-new").bond = {};
  provider_bridge(lab.desired, "br-new").port = "eth8";
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_TRUE(has("Port", "eth8") && !has("Port", "bond-br-new") && !has("Interface", "eth9"));
}

TEST(AttachedWorkload, waits_for_its_interface_and_never_deletes_it) {
  RunInput desired = deployment(3);
  desired.checks.clear();
  Lab lab = converged(desired);
  for (const char* unusable : {"tap0", "eth0"}) {
    lab.desired.workloads.at("vm2").attach = unusable;
    lab.apply();
    EXPECT_FALSE(switch_rows(lab, "n2").find("Interface", "name", unusable));
    EXPECT_TRUE(lab.cluster.host("n2").namespaces.contains("vm2"));
  }
  lab.desired.workloads.at("vm2").attach = "tap0";
  lab.cluster.host("n2").links["tap0"].seen.name = "tap0";
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_TRUE(switch_rows(lab, "n2").find("Interface", "name", "tap0"));
  EXPECT_FALSE(lab.cluster.host("n2").namespaces.contains("vm2"));

  auto renamed = lab.desired.workloads.extract("vm2");
  renamed.key() = renamed.mapped().name = "guest";
  lab.desired.workloads.insert(std::move(renamed));
  EXPECT_EQ(lab.plan().plan.deferred(), 0U);
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_TRUE(switch_rows(lab, "n2").find("Interface", "name", "tap0"));

  lab.desired.workloads.erase("guest");
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_FALSE(switch_rows(lab, "n2").find("Interface", "name", "tap0"));
  EXPECT_TRUE(lab.cluster.host("n2").links.contains("tap0"));
}

TEST(WorkloadWithIfaceId, waits_for_its_port_and_leaves_that_unchanged) {
  Lab lab = converged(deployment(3));
  lab.desired.workloads["guest"] = {.name = "guest",
                                    .node = "n2",
                                    .port = "",
                                    .ip = "10.9.0.7/24",
                                    .iface_id = "theirs",
                                    .mac = "02:00:00:00:09:07",
                                    .places = {}};
  lab.apply();
  EXPECT_FALSE(lab.cluster.host("n2").namespaces.contains("guest"));
  FakeDatabase& rows = lab.cluster.rows(Database::northbound);
  ASSERT_TRUE(rows.transact(
      {ovsdb::Insert{"Logical_Switch_Port", {{"name", "theirs"}}, {}, "port"},
       ovsdb::Insert{
           "Logical_Switch", {{"name", "other"}, {"ports", ovsdb::Value(ovsdb::NamedUuid{"port"})}}, {}, {}}},
      lab.cluster.random()));
  EXPECT_THAT(run_again(lab), IsEmpty());
  lab.desired.workloads.at("guest").node = "n3";
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(lab.cluster.host("n3").namespaces.at("guest").at("eth0").seen.mac, "02:00:00:00:09:07");
  const ovsdb::Row& port = *rows.find("Logical_Switch_Port", "name", "theirs");
  EXPECT_EQ(column(port, "up").as_bool(), true);
  EXPECT_TRUE(column(port, "external_ids").empty());
}

TEST(InternalPort, comes_back_with_open_vswitch_in_the_same_namespace) {
  RunInput desired = deployment(3);
  desired.workloads.at("vm2").type = "internal";
  Lab lab = converged(desired);
  stop_unit(lab.cluster.host("n2"), "ovs-vswitchd.service");
  EXPECT_TRUE(lab.cluster.host("n2").namespaces.contains("vm2"));
  ASSERT_TRUE(start_unit(lab.cluster.host("n2"), "openvswitch-switch.service", lab.cluster.random()));
  lab.cluster.settle();
  EXPECT_THAT(lab.remaining(), IsEmpty());
}

/// vm3 gets its address by DHCP, and moves from n3 to n2.
Story dhcp_workload_moves() {
  Story story{.name = "a workload moves", .first = deployment(3), .then = {}};
  story.first.row(catalog::dhcp_options(), "office")["cidr"] = "172.16.255.0/24";
  port_of(story.first, "ls1/vm3")["dhcpv4-options"] = "office";
  story.first.workloads.at("vm3").dhcp = true;
  story.then = story.first;
  story.then->workloads.at("vm3").node = "n2";
  return story;
}

TEST(DhcpWorkload, a_reboot_waits_for_its_lease) {
  Lab lab(dhcp_workload_moves().first);
  ASSERT_THAT(apply_in_rounds(lab), IsEmpty());
  const engine::Planned planned = lab.plan();
  std::vector<std::string> waits;
  const planner::RollingReboot reboot = planner::plan_reboot(lab.desired, planned.facts, planned.plan, {});
  for (const Step& step : reboot.plan.steps)
    for (const Gate& gate : step.gates)
      if (const auto* lease = std::get_if<AddressLeased>(&gate.condition))
        waits.push_back(step.id + ' ' + gate.host + ' ' + describe(Condition(*lease)));
  EXPECT_THAT(waits, ::testing::ElementsAre(::testing::StartsWith("reboot/n3:reboot n3 ")));
  EXPECT_EQ(lab.reboot(), "");
  EXPECT_THAT(lab.remaining(), IsEmpty());
}

/// The port is bound on a host whose namespace has the address.
bool is_served(const FakeCluster& left) {
  FakeCluster cluster(left);
  const FakeDatabase& rows = cluster.rows(Database::southbound);
  const ovsdb::Row& binding = *rows.find("Port_Binding", "logical_port", "ls1-vm3");
  for (const char* name : {"chassis", "additional_chassis"})
    for (const auto& chassis : column(binding, name).as_uuids()) {
      const auto& spaces =
          cluster.host(column(rows.table("Chassis").at(chassis), "name").as_string().value_or("")).namespaces;
      if (spaces.contains("vm3") && spaces.at("vm3").contains("eth0") &&
          !spaces.at("vm3").at("eth0").seen.addresses.empty())
        return true;
    }
  return false;
}

TEST(PortMove, keeps_the_port_bound_wherever_kiln_is_killed_and_while_it_continues) {
  const Story story = dhcp_workload_moves();
  const std::string end = end_of(story);
  std::size_t kills = 0;
  for_each_kill(story, {FaultKind::kill_after},
                [&](const FakeCluster& left, FaultKind, const std::string& place) {
                  ++kills;
                  Lab lab(story.wanted(), left);
                  lab.cluster.settle();
                  EXPECT_TRUE(is_served(lab.cluster)) << place;
                  lab.cluster.on_moment = [&](const FakeCluster& now, FaultKind) {
                    EXPECT_TRUE(is_served(now)) << place;
                  };
                  EXPECT_THAT(run_again(lab, end), IsEmpty()) << place;
                });
  EXPECT_GE(kills, 12U);
}

TEST(PortMove, leaves_no_request_whatever_the_configuration_says_after_a_kill) {
  const Story story = dhcp_workload_moves();
  std::vector<RunInput> later(3, story.first);
  later[1].workloads.at("vm3").node = "n1";
  later[2].workloads.erase("vm3");
  later[2].checks.clear();
  const auto request = [](FakeCluster& cluster) {
    return column(*cluster.rows(Database::northbound).find("Logical_Switch_Port", "name", "ls1-vm3"),
                  "options");
  };
  std::size_t unfinished = 0;
  for_each_kill(story, {FaultKind::kill_after},
                [&](const FakeCluster& left, FaultKind, const std::string& place) {
                  if (FakeCluster copy(left); request(copy).empty()) return;
                  ++unfinished;
                  for (const RunInput& desired : later) {
                    Lab lab(desired, left);
                    EXPECT_THAT(run_again(lab), IsEmpty()) << place;
                    EXPECT_TRUE(request(lab.cluster).empty()) << place;
                  }
                });
  EXPECT_GE(unfinished, 6U);
}

}  // namespace
}  // namespace kiln::test::host_network_test

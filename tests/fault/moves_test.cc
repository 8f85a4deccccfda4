#include <gmock/gmock.h>

#include <set>

#include "fault/story.h"
#include "support/fake_systemd.h"

// What the file has elsewhere moves whole: at no moment is it nowhere, or in two places.

namespace kiln::test::moves_test {
namespace {

using ::testing::IsEmpty;
using ::testing::Not;

Lab deployed(int nodes) {
  Lab lab(deployment(nodes));
  lab.apply();
  lab.cluster.settle();
  return lab;
}

std::set<Uuid> ports_of(const FakeCluster& cluster) {
  FakeCluster copy(cluster);
  std::set<Uuid> uuids;
  for (const auto& [uuid, row] : copy.rows(Database::northbound).table("Logical_Switch_Port"))
    uuids.insert(uuid);
  return uuids;
}

/// Applies what the file says now, and expects that all rows of ports are there at every moment.
void expect_rows_stay(Lab& lab) {
  const std::set<Uuid> before = ports_of(lab.cluster);
  std::size_t moments = 0;
  std::vector<std::string> wrong;
  lab.cluster.on_moment = [&](const FakeCluster& left, FaultKind) {
    ++moments;
    if (ports_of(left) != before) wrong.push_back(left.sent().back());
  };
  EXPECT_THAT(steps_with(lab.apply(), StepStatus::failed), IsEmpty());
  lab.cluster.on_moment = nullptr;
  EXPECT_GT(moments, 0U);
  EXPECT_THAT(wrong, IsEmpty());
  EXPECT_THAT(lab.remaining(), IsEmpty());
  EXPECT_THAT(lab.cluster.oracle().violations(), IsEmpty());
}

TEST(Moves, APortKeepsItsRowOnAnotherSwitch) {
  Lab lab = deployed(2);
  lab.desired = with_a_moved_port(lab.desired);
  expect_rows_stay(lab);
}

TEST(Moves, PortsKeepTheirRowsThoughTheirSwitchIsAnother) {
  Lab lab = deployed(2);
  lab.desired = with_a_renamed_switch(lab.desired);
  expect_rows_stay(lab);
}

/// Somebody deletes the new switch after the look: nobody would refer to the port any more.
TEST(Moves, APortStaysWhereItsNewSwitchIsGone) {
  Lab lab = deployed(2);
  lab.desired = with_a_moved_port(lab.desired);
  const Plan plan = lab.plan().plan;
  FakeDatabase& rows = lab.cluster.rows(Database::northbound);
  SystemRandom random;
  const std::optional<Uuid> gone = rows.uuid_of("Logical_Switch", "name", "ls2");
  ASSERT_TRUE(gone && rows.transact({ovsdb::Delete{"Logical_Switch", ovsdb::by_uuid(*gone)}}, random));
  const std::set<Uuid> left = ports_of(lab.cluster);
  EXPECT_THAT(steps_with(lab.execute(plan), StepStatus::failed), Not(IsEmpty()));
  EXPECT_EQ(ports_of(lab.cluster), left);
}

/// Two ports exchange their switches, by the same keys of the file.
TEST(Moves, PortsThatExchangeTheirPlacesKeepTheirRows) {
  Lab lab = deployed(2);
  move_port(lab.desired, "ls1/vm2", "ls2/for-now")["name"] = "ls1-vm2";
  move_port(lab.desired, "ls2/idle", "ls1/vm2")["name"] = "ls2-idle";
  move_port(lab.desired, "ls2/for-now", "ls2/idle");
  lab.desired.workloads.at("vm2").port = "ls2/idle";
  expect_rows_stay(lab);
}

/// It has the key, in the file, of one that has moved: and another row.
TEST(Moves, ANewPortComesWhereOneHasLeft) {
  Lab lab = deployed(2);
  lab.desired = with_a_moved_port(lab.desired);
  lab.apply();
  port_of(lab.desired, "ls1/vm2")["name"] = "new";
  EXPECT_THAT(steps_with(lab.apply(), StepStatus::failed), IsEmpty());
  EXPECT_THAT(lab.remaining(), IsEmpty());
  EXPECT_EQ(ports_of(lab.cluster).size(), 4U);
}

/// Somebody's machine has its way out by the bridge that is to be renamed.
TEST(Moves, ABridgeThatSomebodyUsesKeepsItsPort) {
  RunInput desired = deployment(2);
  add_userspace_bridge(desired);
  Lab lab(desired);
  lab.apply();
  lab.cluster.settle();
  FakeDatabase& rows = *lab.cluster.host("n2").switch_database;
  SystemRandom random;
  const ovsdb::Value interface(random.uuid());
  const ovsdb::Value port(random.uuid());
  ASSERT_TRUE(rows.transact(
      {ovsdb::Insert{"Interface", {{"name", "vnet0"}}, interface.as_uuids().front(), {}},
       ovsdb::Insert{"Port", {{"name", "vnet0"}, {"interfaces", interface}}, port.as_uuids().front(), {}},
       ovsdb::Mutate{"Bridge", {{"name", "==", "br-phys"}}, {{"ports", "insert", port}}}},
      random));
  const ovsdb::Tables before = rows.tables();
  lab.desired = with_a_renamed_bridge(desired);
  EXPECT_THAT(steps_with(lab.apply(), StepStatus::failed), IsEmpty());
  EXPECT_EQ(lab.cluster.host("n2").switch_database->tables(), before);
  EXPECT_THAT(lab.remaining(), Not(IsEmpty()));
}

TEST(Moves, AWorkloadIsMadeOnItsNewHostBeforeTheOldOneLetsItGo) {
  Lab lab = deployed(3);
  lab.desired.workloads.at("vm3").node = "n2";
  std::vector<std::string> nowhere;
  lab.cluster.on_moment = [&](const FakeCluster& left, FaultKind) {
    const auto runs_on = [&](const char* host) { return left.hosts().at(host).namespaces.contains("vm3"); };
    if (!runs_on("n2") && !runs_on("n3")) nowhere.push_back(left.sent().back());
  };
  EXPECT_THAT(steps_with(lab.apply(), StepStatus::failed), IsEmpty());
  lab.cluster.on_moment = nullptr;
  EXPECT_THAT(nowhere, IsEmpty());
  EXPECT_FALSE(lab.cluster.host("n3").namespaces.contains("vm3"));
  EXPECT_THAT(lab.remaining(), IsEmpty());
}

TEST(Moves, AWorkloadStaysWhileItsNewHostDoesNotAnswer) {
  Lab lab = deployed(3);
  lab.desired.workloads.at("vm1").node = "n3";
  lab.cluster.power_off("n3");
  lab.cluster.settle();
  lab.apply();
  EXPECT_TRUE(lab.cluster.host("n1").namespaces.contains("vm1"));
  lab.cluster.power_on("n3");
  lab.cluster.settle();
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_FALSE(lab.cluster.host("n1").namespaces.contains("vm1"));
}

TEST(Moves, AWorkloadMovesBetweenTwoHostsThoughAThirdDoesNotAnswer) {
  Lab lab = deployed(3);
  lab.desired.workloads.at("vm1").node = "n2";
  lab.cluster.power_off("n3");
  lab.cluster.settle();
  lab.apply();
  EXPECT_TRUE(lab.cluster.host("n2").namespaces.contains("vm1"));
  EXPECT_FALSE(lab.cluster.host("n1").namespaces.contains("vm1"));
}

/// Open vSwitch is stopped on the node, so a plan cannot read its bridges and ports.
void stop_switch(Lab& lab, const std::string& node) {
  stop_unit(lab.cluster.host(node), "ovsdb-server.service");
  lab.cluster.settle();
}

TEST(Moves, AWorkloadGetsAnotherPortWhileItsOpenVSwitchIsStopped) {
  Lab lab = deployed(3);
  stop_switch(lab, "n2");
  move_port(lab.desired, "ls1/vm2", "ls2/vm2");
  lab.desired.workloads.at("vm2").port = "ls2/vm2";
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  EXPECT_THAT(lab.remaining(), IsEmpty());
}

TEST(Moves, AWorkloadIsProtectedWhileItsOpenVSwitchIsStopped) {
  Lab lab = deployed(3);
  stop_switch(lab, "n2");
  lab.desired.workloads.at("vm2").protect = true;
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  EXPECT_THAT(lab.remaining(), IsEmpty());
}

TEST(Moves, ABridgeChangesWhileItsOpenVSwitchIsStopped) {
  RunInput desired = deployment(3);
  add_userspace_bridge(desired);
  Lab first(desired);
  first.apply();
  for (const bool port_changes : {false, true}) {
    Lab lab(desired, first.cluster);
    stop_switch(lab, "n2");
    BridgeSpec& bridge = lab.desired.nodes.at("n2").bridges.at("br-phys");
    if (port_changes)
      bridge.port = "";
    else
      bridge.datapath = "system";
    EXPECT_THAT(apply_in_rounds(lab), IsEmpty()) << port_changes;
    EXPECT_THAT(lab.remaining(), IsEmpty()) << port_changes;
  }
}

TEST(Moves, NoMemberLeavesWhileTheEndpointListsCannotBeUpdated) {
  Lab lab = deployed(3);
  // The client of n1 needs a new certificate before it gets the new list, and the local CA is the wrong one.
  lab.cluster.replace_authority(1);
  lab.desired.nodes.at("n1").client = "operator";
  set_centrals(lab.desired, {"n1"});
  std::size_t databases = 0;
  for (const Change& change : lab.plan().plan.changes) {
    if (change.id.kind != "database" || change.host == "n1") continue;
    ++databases;
    EXPECT_EQ(change.verb, Verb::defer) << change.id.text();
  }
  EXPECT_EQ(databases, 4U);
}

TEST(Moves, OpenVSwitchIsRemovedAfterItsBridgesWereDeletedWhileTheDaemonWasStopped) {
  RunInput desired = deployment(3);
  desired.workloads.clear();
  desired.checks.clear();
  Lab lab(desired);
  lab.apply();
  stop_unit(lab.cluster.host("n2"), "ovs-vswitchd.service");
  lab.cluster.edit(Database::open_vswitch, {ovsdb::Update{"Open_vSwitch", {}, {{"bridges", ovsdb::Value()}}}},
                   "n2");
  set_centrals(lab.desired, {"n1", "n2", "n3"});
  lab.desired.nodes.at("n2").services = {"central"};
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  EXPECT_THAT(lab.remaining(), IsEmpty());
}

}  // namespace
}  // namespace kiln::test::moves_test

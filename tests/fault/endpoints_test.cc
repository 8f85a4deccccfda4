#include <gmock/gmock.h>

#include <set>
#include <utility>

#include "fault/story.h"

// A central moves, and something keeps the new one from joining: nobody is told of it (the oracle looks at
// every endpoint that is written), and the old one stays until it can be replaced.

namespace kiln::test::endpoints_test {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

constexpr const char* kNew = "192.0.2.14:";

/// n4 is to take the place of n3; n5 is a chassis.
Lab moving() {
  RunInput desired = deployment(5);
  set_centrals(desired, {"n1", "n2", "n3"});
  Lab lab(desired);
  lab.apply();
  lab.cluster.settle();
  set_centrals(lab.desired, {"n1", "n2", "n4"});
  return lab;
}

/// Nodes that name n4 to their ovn-controller, ovn-northd or ovn-nbctl.
std::vector<std::string> who_knows_the_new_one(Lab& lab) {
  std::vector<std::string> nodes;
  for (const auto& [name, host] : lab.cluster.hosts()) {
    if (!host.switch_database) continue;
    const ovsdb::Row& row = host.switch_database->table("Open_vSwitch").begin()->second;
    const std::string told = column(row, "external_ids").at("ovn-remote").value_or("") +
                             host.content("/etc/kiln/ovn-northd.env") + host.content("/etc/kiln/ovn.env");
    if (told.find(kNew) != std::string::npos) nodes.push_back(name);
  }
  return nodes;
}

std::set<HostName> members(Lab& lab) {
  const std::vector<HostName> holders = lab.cluster.raft(Database::southbound).holders();
  return {holders.begin(), holders.end()};
}

/// Nothing failed, nobody knows n4, and the members are those before.
void expect_put_off(Lab& lab) {
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  EXPECT_THAT(who_knows_the_new_one(lab), IsEmpty());
  EXPECT_EQ(members(lab), (std::set<HostName>{"n1", "n2", "n3"}));
  for (const char* file : {"/usr/local/bin/ovn-nbctl", "/etc/kiln/pki/ovn-client/cert.pem"})
    EXPECT_TRUE(lab.cluster.host("n3").files.contains(file))
        << "whoever works there finds the databases: " << file;
  EXPECT_THAT(lab.cluster.oracle().violations(), IsEmpty());
}

/// The whole move.
void expect_moved(Lab& lab) {
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(who_knows_the_new_one(lab).size(), 5U);
  EXPECT_EQ(members(lab), (std::set<HostName>{"n1", "n2", "n4"}));
  EXPECT_FALSE(lab.cluster.host("n3").files.contains("/usr/local/bin/ovn-nbctl"));
}

TEST(Endpoints, AreNotToldOfACentralWhoseJoinIsPutOff) {
  Lab lab = moving();
  lab.cluster.host("n2").reachable = false;
  // What has drifted is mended all the same.
  lab.cluster.host("n1").files.erase("/etc/kiln/ovn.env");
  expect_put_off(lab);
  EXPECT_TRUE(lab.cluster.host("n1").files.contains("/etc/kiln/ovn.env"));
  lab.cluster.host("n2").reachable = true;
  expect_moved(lab);
}

TEST(Endpoints, AreNotToldOfACentralThatIsLeftOut) {
  Lab lab = moving();
  lab.desired.options.scope.but = {"n4"};
  expect_put_off(lab);
  lab.desired.options.scope = {};
  expect_moved(lab);
}

/// One that is no central would know none of those that stay once n3 has left.
TEST(Endpoints, OfOneThatLeavesStayWhileSomebodyIsLeftOut) {
  Lab lab = moving();
  lab.desired.options.scope.but = {"n5"};
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  EXPECT_EQ(members(lab), (std::set<HostName>{"n1", "n2", "n3", "n4"}));
  EXPECT_THAT(who_knows_the_new_one(lab), Not(Contains("n5")));
  EXPECT_THAT(lab.cluster.oracle().violations(), IsEmpty());
  lab.desired.options.scope = {};
  expect_moved(lab);
}

TEST(Endpoints, OfWhoLeavesAloneAreTakenFromEverybody) {
  Lab lab = moving();
  lab.desired.options.scope.only = {"n3"};
  expect_moved(lab);
}

/// What keeps it from leaving is no host that does not answer: a program of somebody's in the place of one of
/// kiln's, on a node that has to be told first.
TEST(Endpoints, OfOneWhoseLeaveIsPutOffStay) {
  Lab lab = moving();
  std::string& program = lab.cluster.host("n2").files.at("/usr/local/bin/ovn-nbctl").content;
  const std::string own = std::exchange(program, "#!/bin/sh\nexec /usr/bin/ovn-nbctl \"$@\"\n");
  const std::string old = "ssl:" + lab.desired.nodes.at("n3").address + ':';
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  EXPECT_EQ(members(lab), (std::set<HostName>{"n1", "n2", "n3", "n4"}));
  for (const char* node : {"n1", "n2", "n4"})
    EXPECT_THAT(lab.cluster.host(node).content("/etc/kiln/ovn-northd.env"), HasSubstr(old)) << node;
  const Plan plan = lab.plan().plan;
  EXPECT_THAT(plan.steps, IsEmpty());
  EXPECT_THAT(lab.recheck(plan).stale, IsEmpty());
  lab.cluster.host("n2").files.at("/usr/local/bin/ovn-nbctl").content = own;
  expect_moved(lab);
}

/// A new central that does not answer is no member: those that are there are a deployment without it.
TEST(Endpoints, NameNoneThatHasYetToAnswer) {
  Lab lab(deployment(3));
  lab.desired.nodes.erase("n3");
  lab.desired.workloads.erase("vm3");
  lab.desired.checks.clear();
  lab.apply();
  lab.desired = deployment(3);
  lab.cluster.host("n3").reachable = false;
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  EXPECT_THAT(lab.cluster.oracle().violations(), IsEmpty());
  lab.cluster.host("n3").reachable = true;
  EXPECT_THAT(run_again(lab), IsEmpty());
}

/// The scope decides what the lists name: a saved plan of a part rests on them.
TEST(Endpoints, OfAPartAreNotStaleAtOnce) {
  Lab lab = moving();
  lab.desired.options.scope.but = {"n4"};
  lab.desired.central.inactivity_probe_ms = 30000;
  const Plan plan = lab.plan().plan;
  ASSERT_FALSE(plan.steps.empty());
  EXPECT_THAT(lab.recheck(plan).stale, IsEmpty());
}

/// ovn-northd writes to the leader alone: one that knows only those that stay has to find it among them.
TEST(Endpoints, ALeaderThatLeavesHandsOverBeforeAnyNorthdForgetsIt) {
  Lab lab(deployment(4));
  set_centrals(lab.desired, {"n1", "n2", "n3", "n4"});
  lab.apply();
  lab.cluster.settle();
  set_centrals(lab.desired, {"n2", "n3", "n4"});
  lab.desired.central.election_timer_ms = 8000;  // which is the leader's to change, and comes first
  std::vector<std::string> lost;
  std::size_t restarts = 0;
  lab.cluster.on_moment = [&](const FakeCluster& moment, FaultKind) {
    FakeCluster left(moment);
    const std::string& last = left.sent().back();
    if (!last.ends_with("restart ovn-northd.service")) return;
    ++restarts;
    for (const Database database : {Database::northbound, Database::southbound})
      if (left.raft(database).clusters().begin()->second.leader == "n1") lost.push_back(last);
  };
  EXPECT_THAT(steps_with(lab.apply(), StepStatus::failed), IsEmpty());
  lab.cluster.on_moment = nullptr;
  EXPECT_THAT(lost, IsEmpty());
  EXPECT_GT(restarts, 0U);
  EXPECT_THAT(run_again(lab), IsEmpty());
}

}  // namespace
}  // namespace kiln::test::endpoints_test

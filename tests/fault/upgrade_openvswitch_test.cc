#include <gmock/gmock.h>

#include <algorithm>

#include "fault/story.h"

// Open vSwitch is upgraded by itself, after OVN.

namespace kiln::test::upgrade_openvswitch_test {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

/// Three centrals and a chassis, with Open vSwitch 3.5.0.
RunInput four_nodes(const std::string& ovn, const std::string& ovs) {
  RunInput desired = deployment(4);
  set_centrals(desired, {"n1", "n2", "n3"});
  desired.packages.ovn = ovn;
  desired.packages.ovs = ovs;
  return desired;
}

std::string version(Lab& lab, const std::string& node) {
  return lab.cluster.host(node).packages.at("openvswitch-common");
}

TEST(UpgradeOpenVswitch, RunsOnTheCanariesForAWhileFirst) {
  Lab lab = Story{.name = "", .first = four_nodes("25.03", ""), .then = four_nodes("25.03", "4.0")}.begin();
  lab.desired.rollout.canary = {"n4"};
  lab.desired.rollout.soak = "10m";
  lab.cluster.host("n4").files["/proc/uptime"].content = "100.25 1.5\n";
  lab.apply();
  lab.apply();
  EXPECT_TRUE(version(lab, "n4").starts_with("4.0"));
  EXPECT_TRUE(version(lab, "n2").starts_with("3.5"));
  lab.cluster.host("n4").files["/proc/uptime"].content = "600.25 1.5\n";
  lab.apply();
  EXPECT_TRUE(version(lab, "n2").starts_with("4.0"));
}

TEST(UpgradeOpenVswitch, ComesToTheSameEndWhereverItIsKilled) {
  const KilledEverywhere run = kill_everywhere({.name = "an upgrade of Open vSwitch",
                                                .first = four_nodes("25.03", ""),
                                                .then = four_nodes("25.03", "4.0"),
                                                .seed = 1});
  EXPECT_GT(run.kills, 30u);
  EXPECT_THAT(run.wrong, IsEmpty());
}

TEST(UpgradeOpenVswitch, GoesChassisFirstLeaderLastAndOneServerAtATime) {
  Lab lab = Story{.name = "", .first = four_nodes("25.03", ""), .then = four_nodes("25.03", "4.0")}.begin();
  std::vector<std::string> steps;
  for (const Step& step : lab.plan().plan.steps) steps.push_back(step.id.substr(step.id.find('/') + 1));
  EXPECT_THAT(
      steps, ElementsAre("n4:upgrade", "n4:reload", "n2:upgrade", "n2:reload", "n2:nb", "n2:sb", "n3:upgrade",
                         "n3:reload", "n3:nb", "n3:sb", "n1:upgrade", "n1:reload", "n1:nb", "n1:sb"));
}

TEST(UpgradeOpenVswitch, WaitsUntilTheDatabasesAreConverted) {
  Lab lab = Story{.name = "", .first = four_nodes("25.03", ""), .then = four_nodes("26.03", "4.0")}.begin();
  lab.cluster.power_off("n4");
  lab.cluster.settle();
  apply_in_rounds(lab);
  EXPECT_EQ(lab.cluster.host("n1").packages.at("ovn-central"), "26.03.0-1");
  EXPECT_EQ(version(lab, "n1"), "3.5.0-1");
  lab.cluster.power_on("n4");
  lab.cluster.settle();
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(version(lab, "n1"), "4.0.0-1");
}

/// The conversion would wait for a server of before 3.5 beside later ones.
TEST(UpgradeOpenVswitch, GoesFirstWhereTheServersDiffer) {
  Lab lab = Story{.name = "", .first = four_nodes("25.03", ""), .then = four_nodes("26.03", "3.5")}.begin();
  FakeHost& old = lab.cluster.host("n2");
  for (const char* package : {"openvswitch-common", "openvswitch-switch"}) old.packages[package] = "3.1.0-1";
  for (auto& [name, unit] : old.units)
    if (unit.program == "3.5.0-1") unit.program = "3.1.0-1";
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(version(lab, "n2"), "3.5.0-1");
  EXPECT_EQ(lab.cluster.raft(Database::southbound).schema, "21.8.0");
}

}  // namespace
}  // namespace kiln::test::upgrade_openvswitch_test

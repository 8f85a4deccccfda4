#include <gmock/gmock.h>

#include <algorithm>
#include <cstdio>

#include "engine/safety/safeguards.h"
#include "engine/safety/unattended.h"
#include "fault/story.h"
#include "resources/host/apt.h"

// A deployment goes from one release of OVN to the next. Killed before, in the middle of and after every
// single action, kiln goes on to the same end.

namespace kiln::test::upgrade_test {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

RunInput upgraded(RunInput desired) {
  desired.packages.ovn = "26.03";
  return desired;
}

/// Three centrals and a chassis.
RunInput four_nodes() {
  RunInput desired = deployment(4);
  set_centrals(desired, {"n1", "n2", "n3"});
  return desired;
}

std::string schema(const Lab& lab, Database database) {
  return lab.cluster.raft(database).schema;
}

TEST(Upgrade, ComesToTheSameEndWhereverItIsKilled) {
  const KilledEverywhere run = kill_everywhere(
      {.name = "an upgrade", .first = four_nodes(), .then = upgraded(four_nodes()), .seed = 1});
  EXPECT_GT(run.kills, 30u);
  EXPECT_THAT(run.wrong, IsEmpty());
}

TEST(Upgrade, WaitsForAChassisThatMatchesTheVersionOfNorthd) {
  RunInput matching = four_nodes();
  matching.nodes.at("n4").controller_options["ovn-match-northd-version"] = "true";
  Lab lab = Story{.name = "", .first = matching, .then = upgraded(matching)}.begin();
  apply_in_rounds(lab);
  EXPECT_THAT(lab.remaining(),
              Contains(AllOf(HasSubstr("packages/n4 defer"), HasSubstr("ovn-match-northd-version"))));
  lab.cluster.host("n4").packages["ovn-host"] = "26.03.0-1";
  EXPECT_THAT(
      lab.plan().plan.troubles,
      Contains(testing::Field(&Finding::evidence, HasSubstr("ovn-controller 26.03.0 ignores all changes"))));
  lab.cluster.host("n4").packages["ovn-host"] = "25.03.0-1";
  lab.desired.nodes.at("n4").controller_options["ovn-match-northd-version"] = "false";
  apply_in_rounds(lab);
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(schema(lab, Database::northbound), "7.18.0");
}

TEST(Upgrade, DoesNotWaitForAMatchingChassisBesideTheOnlyNorthd) {
  RunInput alone = deployment(1);
  alone.nodes.at("n1").controller_options["ovn-match-northd-version"] = "true";
  Lab lab = Story{.name = "", .first = alone, .then = upgraded(alone)}.begin();
  EXPECT_EQ(lab.plan().plan.find_change({"packages", "n1"})->verb, Verb::update);
}

TEST(Upgrade, ConvertsOnlyWhatEveryMemberUnderstands) {
  Lab lab = Story{.name = "", .first = four_nodes(), .then = upgraded(four_nodes())}.begin();
  lab.cluster.power_off("n4");
  lab.cluster.settle();
  apply_in_rounds(lab);
  EXPECT_EQ(schema(lab, Database::northbound), "7.11.0");
  // n3 is the last whose ovn-northd can write, also after a reboot.
  EXPECT_EQ(lab.cluster.host("n2").packages.at("ovn-central"), "26.03.0-1");
  EXPECT_EQ(lab.cluster.host("n3").packages.at("ovn-central"), "25.03.0-1");
  EXPECT_THAT(lab.remaining(), Contains(AllOf(HasSubstr("schema/nb defer"), HasSubstr("n3"))));
  for (const char* node : {"n1", "n2", "n3"}) {
    lab.cluster.power_off(node);
    lab.cluster.settle();
    lab.cluster.power_on(node);
    lab.cluster.settle();
  }
  EXPECT_TRUE(lab.cluster.host("n3").running("ovn-northd.service"));
  EXPECT_FALSE(lab.cluster.host("n1").running("ovn-northd.service"));

  lab.cluster.power_on("n4");
  lab.cluster.settle();
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(schema(lab, Database::northbound), "7.18.0");
  EXPECT_EQ(schema(lab, Database::southbound), "21.8.0");
}

/// Only that central would be left with packages whose ovn-northd can write.
TEST(Upgrade, AChassisThatAptRefusesKeepsTheLastCentralAsItIs) {
  Lab lab = Story{.name = "", .first = four_nodes(), .then = upgraded(four_nodes())}.begin();
  lab.cluster.faults().hide({"n4", resources::ovn_upgrade_look(lab.desired.packages)});
  const Report report = lab.apply();
  EXPECT_THAT(steps_with(report, StepStatus::failed), IsEmpty());
  EXPECT_EQ(lab.cluster.host("n2").packages.at("ovn-central"), "26.03.0-1");
  EXPECT_EQ(lab.cluster.host("n3").packages.at("ovn-central"), "25.03.0-1");
  lab.cluster.faults().clear();
  EXPECT_THAT(run_again(lab), IsEmpty());
}

TEST(Upgrade, WhateverKeepsACanaryFromItKeepsTheOthers) {
  Lab lab = Story{.name = "", .first = four_nodes(), .then = upgraded(four_nodes())}.begin();
  lab.desired.rollout.canary = {"n4"};
  lab.cluster.power_off("n4");
  lab.cluster.settle();
  apply_in_rounds(lab);
  EXPECT_EQ(lab.cluster.host("n1").packages.at("ovn-central"), "25.03.0-1");
  EXPECT_THAT(lab.remaining(),
              Contains(AllOf(HasSubstr("packages/n1 defer"),
                             HasSubstr("the `canary` nodes in [rollout] are upgraded first, and n4"))));
  lab.cluster.power_on("n4");
  lab.cluster.settle();
  EXPECT_THAT(run_again(lab), IsEmpty());
}

TEST(Upgrade, OneNodeIsUpgradedAlone) {
  Lab lab = Story{.name = "", .first = four_nodes(), .then = upgraded(four_nodes())}.begin();
  lab.desired.options.scope.only = {"n1"};
  apply_in_rounds(lab);
  EXPECT_EQ(lab.cluster.host("n1").packages.at("ovn-central"), "26.03.0-1");
  EXPECT_EQ(lab.cluster.host("n2").packages.at("ovn-central"), "25.03.0-1");
  EXPECT_EQ(schema(lab, Database::southbound), "20.41.0");
  lab.desired.options.scope = {};
  EXPECT_THAT(run_again(lab), IsEmpty());
}

TEST(Upgrade, OfAChassisAloneTellsWhoIsMissing) {
  Lab lab = Story{.name = "", .first = four_nodes(), .then = upgraded(four_nodes())}.begin();
  lab.desired.options.scope.only = {"n4"};
  apply_in_rounds(lab);
  lab.cluster.power_off("n3");
  lab.cluster.settle();
  const Plan plan = lab.plan().plan;
  EXPECT_TRUE(engine::waits_for_members(plan));
  EXPECT_EQ(plan.readiness, (std::vector<Readiness>{
                                {"n1", "25.03.0", "7.11.0", "20.41.0", "lacks OVN 26.03", "run `kiln apply`"},
                                {"n2", "25.03.0", "7.11.0", "20.41.0", "lacks OVN 26.03", "run `kiln apply`"},
                                {"n3", "", "", "", "unreachable",
                                 "make the node reachable, or run `kiln apply --convert-without n3`"},
                                {"n4", "26.03.0", "", "21.8.0", "", ""}}));
}

/// What the plan rests on is looked at again once somebody has said yes to it.
void expect_fresh(Lab& lab) {
  for (const planner::Stale& stale : lab.recheck(lab.plan().plan).stale)
    ADD_FAILURE() << stale.resource.text() << ": " << stale.fact << ": " << stale.now;
}

TEST(Upgrade, IsStillWhatItWasOnceSomebodyHasSaidYes) {
  Lab lab = Story{.name = "", .first = four_nodes(), .then = upgraded(four_nodes())}.begin();
  lab.desired.options.scope.only = {"n1"};
  expect_fresh(lab);
  lab.apply();
  lab.desired.packages.ovn = "25.03";
  expect_fresh(lab);
  lab.desired = upgraded(four_nodes());
  for (int round = 0; round < 3; ++round) {
    expect_fresh(lab);
    lab.apply();
  }
  EXPECT_THAT(lab.remaining(), IsEmpty());
}

std::string ovn_on(Lab& lab, const std::string& node) {
  return lab.cluster.host(node).packages.at("ovn-common").substr(0, 5);
}

TEST(Upgrade, WarnsOfACanaryThatIsACentral) {
  Lab lab = Story{.name = "", .first = deployment(3), .then = upgraded(deployment(3))}.begin();
  lab.desired.rollout.canary = {"n1"};
  EXPECT_THAT(lab.plan().plan.warnings,
              Contains(HasSubstr("n1 is a `canary` in [rollout] but is not upgraded first")));
}

TEST(Upgrade, HasToRunWellForAWhileBeforeMoreRestsOnIt) {
  RunInput five = deployment(5);
  set_centrals(five, {"n1", "n2", "n3"});
  Lab lab = Story{.name = "", .first = five, .then = upgraded(five)}.begin();
  lab.desired.rollout.canary = {"n5"};
  lab.desired.rollout.soak = "10m";
  const auto let_run = [&](const std::string& seconds) {
    for (const auto& [name, node] : lab.desired.nodes)
      lab.cluster.host(name).files["/proc/uptime"].content = seconds + ".25 1.5\n";
  };
  let_run("100");
  apply_in_rounds(lab);
  EXPECT_EQ(ovn_on(lab, "n5"), "26.03");
  EXPECT_EQ(ovn_on(lab, "n4"), "25.03");
  EXPECT_THAT(
      lab.remaining(),
      Contains(
          AllOf(HasSubstr("packages/n4 defer"),
                HasSubstr("n5 has run the new release for only 100s of 10m: run `kiln apply` again in 9m"))));
  EXPECT_TRUE(engine::waits_for_members(lab.plan().plan));
  let_run("600");
  lab.apply();
  // The last central has an ovn-northd that can write until all others have shown that the release is well.
  let_run("100");
  apply_in_rounds(lab);
  EXPECT_EQ(ovn_on(lab, "n4"), "26.03");
  EXPECT_EQ(ovn_on(lab, "n2"), "26.03");
  EXPECT_EQ(ovn_on(lab, "n3"), "25.03");
  EXPECT_EQ(schema(lab, Database::southbound), "20.41.0");
  let_run("600");
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(schema(lab, Database::southbound), "21.8.0");
}

TEST(Upgrade, ANodeThatFailsOrIsSilentKeepsItsPlaceInTheBatch) {
  RunInput eight = deployment(8);
  set_centrals(eight, {"n1", "n2", "n3"});
  Lab lab = Story{.name = "", .first = eight, .then = upgraded(eight)}.begin();
  lab.desired.rollout.batch = 2;
  lab.cluster.faults().fill_disk("n4");
  const Report report = lab.apply();
  EXPECT_THAT(steps_with(report, StepStatus::failed), Contains(HasSubstr("packages/n4:upgrade")));
  std::vector<std::string> done = steps_with(report, StepStatus::done);
  std::erase_if(done, [](const std::string& step) { return !step.starts_with("packages/"); });
  EXPECT_THAT(done, ::testing::UnorderedElementsAre("packages/n5:upgrade", "packages/n7:upgrade"));

  lab.cluster.faults().clear();
  lab.cluster.power_off("n4");
  lab.cluster.settle();
  const Plan plan = lab.plan().plan;
  const auto last = std::ranges::find(plan.steps, "packages/n8:upgrade", &Step::id);
  ASSERT_NE(last, plan.steps.end());
  EXPECT_THAT(last->needs, Contains(::testing::Field(&StepNeed::step, "packages/n6:upgrade")));
}

/// Which of five chassis are begun, one at a time, while these fail once they have the packages.
std::vector<std::string> upgraded_beside(const std::vector<std::string>& full, int max_failed) {
  RunInput eight = deployment(8);
  set_centrals(eight, {"n1", "n2", "n3"});
  Lab lab = Story{.name = "", .first = eight, .then = upgraded(eight)}.begin();
  lab.desired.rollout.max_failed = max_failed;
  lab.desired.rollout.max_unavailable = 5;
  for (const std::string& node : full) lab.cluster.faults().fill_disk(node);
  lab.apply();
  std::vector<std::string> nodes;
  for (const auto& [name, node] : eight.nodes)
    if (ovn_on(lab, name) == "26.03") nodes.push_back(name);
  return nodes;
}

TEST(Upgrade, EndsOnceMoreHaveFailedThanMay) {
  using ::testing::ElementsAre;
  EXPECT_THAT(upgraded_beside({"n5"}, 0), ElementsAre("n4", "n5"));
  EXPECT_THAT(upgraded_beside({"n5", "n7"}, 1), ElementsAre("n4", "n5", "n6", "n7"));
}

TEST(Upgrade, WaitsWhileAsManyAreSilentAsMayBeUnavailable) {
  Lab lab = Story{.name = "", .first = four_nodes(), .then = upgraded(four_nodes())}.begin();
  lab.desired.rollout.max_unavailable = 1;
  lab.cluster.power_off("n4");
  lab.cluster.settle();
  EXPECT_THAT(lab.plan().plan.steps, IsEmpty());
  EXPECT_THAT(lab.remaining(),
              Contains(HasSubstr(
                  "`max-unavailable` in [rollout] is 1, and these nodes are already unavailable: n4")));
}

/// The last central that has the packages of before dies, and then the others reboot.
TEST(Upgrade, OffersTwoWaysOnceNobodyIsLeftWhoCanWrite) {
  Lab lab = Story{.name = "", .first = four_nodes(), .then = upgraded(four_nodes())}.begin();
  lab.cluster.power_off("n4");
  lab.cluster.settle();
  apply_in_rounds(lab);
  lab.cluster.power_on("n4");
  lab.cluster.power_off("n3");
  for (const char* node : {"n1", "n2"}) {
    lab.cluster.power_off(node);
    lab.cluster.settle();
    lab.cluster.power_on(node);
    lab.cluster.settle();
  }
  apply_in_rounds(lab);
  EXPECT_FALSE(lab.cluster.host("n1").running("ovn-northd.service"));
  EXPECT_THAT(lab.plan().plan.troubles,
              Contains(::testing::Field(&Finding::fix, AllOf(HasSubstr("`kiln apply --convert-without n3`"),
                                                             HasSubstr("`kiln apply --node n1`")))));

  Lab converted(lab.desired, lab.cluster);
  converted.desired.options.convert_without = {"n3"};
  apply_in_rounds(converted);
  EXPECT_EQ(schema(converted, Database::southbound), "21.8.0");
  EXPECT_TRUE(converted.cluster.host("n1").running("ovn-northd.service"));

  Lab back(four_nodes(), lab.cluster);
  back.desired.options.scope.only = {"n1"};
  back.apply();
  EXPECT_EQ(ovn_on(back, "n1"), "25.03");
  EXPECT_TRUE(back.cluster.host("n1").running("ovn-northd.service"));
  EXPECT_THAT(back.plan().plan.troubles, IsEmpty());
}

TEST(Upgrade, GoesBackBeforeTheConversionAndNotAfter) {
  Lab lab = Story{.name = "", .first = four_nodes(), .then = upgraded(four_nodes())}.begin();
  lab.desired.options.scope.only = {"n1"};
  apply_in_rounds(lab);
  lab.desired = four_nodes();
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(lab.cluster.host("n1").packages.at("ovn-central"), "25.03.0-1");

  lab.desired = upgraded(four_nodes());
  EXPECT_THAT(run_again(lab), IsEmpty());
  lab.desired = four_nodes();
  EXPECT_THAT(lab.plan().plan.steps, IsEmpty());
  apply_in_rounds(lab);
  EXPECT_EQ(lab.cluster.host("n1").packages.at("ovn-central"), "26.03.0-1");
  EXPECT_THAT(lab.remaining(),
              Contains(AllOf(HasSubstr("packages/n1 defer"), HasSubstr("cannot be converted back"),
                             HasSubstr("`kiln restore`"))));
}

/// A version of the same release: the databases keep their schemas.
Lab with_updates() {
  Lab lab = Story{.name = "", .first = four_nodes(), .then = four_nodes()}.begin();
  for (const char* node : {"n1", "n2", "n3", "n4"}) {
    FakeHost& host = lab.cluster.host(node);
    for (auto& [name, version] : host.packages)
      if (version == "25.03.0-1") version = "25.03.0-0";
    for (auto& [name, unit] : host.units)
      if (unit.program == "25.03.0-1") unit.program = "25.03.0-0";
  }
  return lab;
}

TEST(Upgrade, AWatcherMendsAtOnceAndUpdatesInItsHours) {
  Lab lab = with_updates();
  lab.desired.packages.updates = "latest";
  lab.desired.watch.hours = "02:00-03:00";
  const auto pass = [&](int hour, std::vector<std::string> classes) {
    lab.desired.watch.apply = std::move(classes);
    engine::WatchMemory memory;
    memory.settled = true;
    const auto judged = engine::judge_unattended(lab.plan().plan, lab.desired, {}, memory,
                                                 TimePoint(std::chrono::hours(hour)));
    const RunInput whole = std::exchange(lab.desired, engine::narrowed(lab.desired, judged));
    EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
    lab.desired = whole;
    lab.cluster.settle();
  };
  lab.cluster.by_hand("n2", {"ovn-northd.service", UnitVerb::stop});
  pass(1, {"drift", "updates"});
  EXPECT_EQ(lab.cluster.host("n2").packages.at("ovn-central"), "25.03.0-0");
  pass(2, {"updates"});
  EXPECT_EQ(lab.cluster.host("n2").units.at("ovn-northd.service").program, "25.03.0-1");
  EXPECT_THAT(lab.remaining(), IsEmpty());
}

TEST(Upgrade, WithinTheReleaseIfTheFileLetsIt) {
  Lab lab = with_updates();
  EXPECT_THAT(lab.remaining(), IsEmpty());
  lab.desired.packages.updates = "latest";
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(lab.cluster.host("n1").packages.at("ovn-central"), "25.03.0-1");
  EXPECT_EQ(lab.cluster.host("n1").units.at("ovn-northd.service").program, "25.03.0-1");
}

class LeftBehind : public ::testing::TestWithParam<std::string> {};

TEST_P(LeftBehind, KeepsNobodyFromTheConversion) {
  const std::string& node = GetParam();
  Lab lab = Story{.name = "", .first = four_nodes(), .then = upgraded(four_nodes())}.begin();
  lab.cluster.power_off(node);
  lab.cluster.settle();
  lab.desired.options.convert_without = {node};
  apply_in_rounds(lab);
  EXPECT_EQ(schema(lab, Database::southbound), "21.8.0");
  lab.cluster.power_on(node);
  lab.cluster.settle();
  apply_in_rounds(lab);
  EXPECT_EQ(lab.cluster.host(node).packages.at("ovn-host"), "25.03.0-1") << "the run leaves it behind";
  lab.desired.options.convert_without = {};
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(lab.cluster.host(node).packages.at("ovn-host"), "26.03.0-1");
}
INSTANTIATE_TEST_SUITE_P(Nodes, LeftBehind, ::testing::Values("n2", "n4"));

/// As a run leaves it that was killed there: the next one looks again at what its plan rests on.
TEST(Upgrade, GoesOnAfterTheConversions) {
  Lab lab = Story{.name = "", .first = deployment(3), .then = upgraded(deployment(3))}.begin();
  lab.desired.options.scope.only = {"n1", "n2", "n3"};
  apply_in_rounds(lab);
  for (const auto& [database, schema] :
       {std::pair{Database::northbound, "7.18.0"}, {Database::southbound, "21.8.0"}})
    ASSERT_TRUE(lab.cluster.act("n1", ConvertDatabase{database, schema}, Duration{1000}));
  lab.cluster.power_off("n1");
  lab.cluster.settle();
  lab.cluster.power_on("n1");
  lab.cluster.settle();
  lab.desired.options.scope = {};
  const Plan plan = lab.plan().plan;
  EXPECT_FALSE(plan.steps.empty());
  for (const planner::Stale& stale : lab.recheck(plan).stale)
    ADD_FAILURE() << stale.resource.text() << ' ' << stale.fact << ": " << stale.planned << " -> "
                  << stale.now;
  apply_in_rounds(lab);
  EXPECT_THAT(lab.remaining(), IsEmpty());
}

/// It comes with the new release, and writes nothing before the databases are converted.
TEST(Upgrade, ACentralThatComesBetweenWaits) {
  RunInput more = deployment(5);
  set_centrals(more, {"n1", "n2", "n3", "n5"});
  RunInput before = more;
  before.nodes.erase("n5");
  before.workloads.erase("vm5");
  std::erase_if(before.checks, [](const CheckSpec& check) { return check.to == "vm5"; });
  Lab lab = Story{.name = "", .first = before, .then = upgraded(more)}.begin();
  lab.cluster.power_off("n4");
  lab.cluster.settle();
  apply_in_rounds(lab);
  EXPECT_EQ(schema(lab, Database::southbound), "20.41.0");
  EXPECT_TRUE(lab.cluster.raft(Database::southbound).connected("n5"));
  EXPECT_FALSE(lab.cluster.host("n5").running("ovn-northd.service"));
  lab.cluster.power_on("n4");
  lab.cluster.settle();
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_TRUE(lab.cluster.host("n5").running("ovn-northd.service"));
}

/// Packages that were there before the deployment.
TEST(Upgrade, OfHostsWithoutDatabasesAsksNobody) {
  Lab lab(upgraded(deployment(3)));
  for (const char* node : {"n1", "n2", "n3"}) {
    FakeHost& host = lab.cluster.host(node);
    for (const char* package : {"ovn-central", "ovn-host"}) {
      host.masked_runtime = {"ovn-central.service", "ovn-host.service", "openvswitch-switch.service"};
      ASSERT_TRUE(install(host, package, lab.cluster.random()));
    }
    host.masked_runtime.clear();
  }
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(lab.cluster.host("n1").packages.at("ovn-central"), "26.03.0-1");
}

/// As somebody does it by hand: the maintainer scripts start what came.
void install_by_hand(Lab& lab, const std::string& node) {
  FakeHost& host = lab.cluster.host(node);
  for (const char* package : {"ovn-common", "ovn-host", "ovn-central"})
    if (host.packages.contains(package)) {
      ASSERT_TRUE(install(host, std::string(package) + "=26.03.*", lab.cluster.random()));
    }
  lab.cluster.settle();
}

TEST(Upgrade, GoesOnWhereSomebodyInstallsPackages) {
  Lab lab(four_nodes());
  lab.desired.packages.ovn = "";
  EXPECT_THAT(run_again(lab), IsEmpty());
  lab.desired.packages.source = "none";
  install_by_hand(lab, "n1");
  apply_in_rounds(lab);
  // It would hold the lock, and could write nothing.
  EXPECT_FALSE(lab.cluster.host("n1").running("ovn-northd.service"));
  EXPECT_EQ(schema(lab, Database::northbound), "7.11.0");
  for (const char* node : {"n2", "n3", "n4"}) install_by_hand(lab, node);
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(schema(lab, Database::northbound), "7.18.0");
  EXPECT_TRUE(lab.cluster.host("n1").running("ovn-northd.service"));
}

/// Its schemas say what its ovn-controller understands; a central's say what its ovn-northd does, too.
TEST(Upgrade, AsksAChassisThatHasThePackagesOfACentral) {
  Lab lab(four_nodes());
  lab.desired.packages.ovn = "";
  EXPECT_THAT(run_again(lab), IsEmpty());
  FakeHost& chassis = lab.cluster.host("n4");
  chassis.packages["ovn-central"] = chassis.packages.at("ovn-host");
  for (const char* node : {"n1", "n2", "n3"}) install_by_hand(lab, node);
  apply_in_rounds(lab);
  EXPECT_EQ(schema(lab, Database::southbound), "20.41.0");
  EXPECT_THAT(lab.remaining(),
              Contains(AllOf(HasSubstr("schema/sb defer"), HasSubstr("n4 expects 20.41.0"))));
}

}  // namespace
}  // namespace kiln::test::upgrade_test

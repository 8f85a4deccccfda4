#include <gmock/gmock.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "fault/story.h"
#include "model/run_record.h"
#include "planner/planner.h"
#include "planner/rolled_out.h"
#include "planner/whole_plan_for_test.h"
#include "resources/daemon_status.h"

// Risky changes to several chassis, with and without [rollout].

namespace kiln::test::chassis_rollout_test {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

/// n1 is the central node; n2 to n7 are chassis whose inactivity probe is about to change.
Lab about_to_change(RolloutSpec rollout, bool is_configured = true) {
  RunInput desired = deployment(7);
  set_centrals(desired, {"n1"});
  desired.nodes.at("n1").services = {"central"};
  desired.workloads.clear();
  desired.checks.clear();
  Lab lab(desired);
  lab.apply();
  lab.desired.central.inactivity_probe_ms = 180000;
  if (is_configured) rollout.places.self.line = 1;
  lab.desired.rollout = rollout;
  return lab;
}

RolloutSpec rollout_of(std::vector<std::string> canary, int batch, std::optional<int> max_failed = {}) {
  RolloutSpec rollout;
  rollout.canary = std::move(canary);
  rollout.batch = batch;
  rollout.max_failed = max_failed;
  return rollout;
}

/// "HOST after HOST" for each wait of one chassis for another.
std::vector<std::string> turns(const Plan& plan) {
  std::vector<std::string> all;
  for (const Step& step : plan.steps)
    for (const StepNeed& need : step.needs)
      if (need.reason.contains("[rollout]"))
        all.push_back(step.host + " after " + std::ranges::find(plan.steps, need.step, &Step::id)->host);
  std::ranges::sort(all);
  return all;
}

std::vector<HostName> changed(Lab& lab) {
  std::vector<HostName> hosts;
  for (const auto& [name, host] : lab.cluster.hosts())
    if (host.switch_database &&
        column(host.switch_database->table("Open_vSwitch").begin()->second, "external_ids")
                .at("ovn-remote-probe-interval") == "180000")
      hosts.push_back(name);
  return hosts;
}

/// Applies a plan during which these hosts are unreachable.
Report apply_without(Lab& lab, const std::vector<HostName>& hosts) {
  const Plan plan = lab.plan().plan;
  for (const HostName& host : hosts) lab.cluster.host(host).reachable = false;
  return lab.execute(plan);
}

TEST(ChassisRollout, ChangesAllChassisAtOnceWithoutTheTable) {
  Lab lab = about_to_change({}, false);
  const Plan plan = lab.plan().plan;
  EXPECT_THAT(turns(plan), IsEmpty());
  EXPECT_EQ(std::ranges::count(plan.steps, kChassisRolloutPool, &Step::pool), 0);
}

TEST(ChassisRollout, ChangesCanariesOneAtATimeAndThenBatches) {
  Lab lab = about_to_change(rollout_of({"n5", "n7"}, 2));
  const Plan plan = lab.plan().plan;
  EXPECT_THAT(turns(plan),
              ElementsAre("n2 after n7", "n3 after n7", "n4 after n2", "n6 after n3", "n7 after n5"));
  EXPECT_THAT(lab.recheck(plan).stale, IsEmpty());
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_THAT(changed(lab), SizeIs(6));
}

TEST(ChassisRollout, StopsWhenACanaryFailsAndStaysStoppedInTheNextRun) {
  Lab lab = about_to_change(rollout_of({"n5"}, 3, 2));
  apply_without(lab, {"n5"});
  EXPECT_THAT(changed(lab), IsEmpty());
  apply_in_rounds(lab);
  EXPECT_THAT(changed(lab), IsEmpty());
  EXPECT_THAT(lab.remaining(),
              Contains(HasSubstr("must be healthy before other chassis change, but n5 is unreachable")));
  lab.cluster.host("n5").reachable = true;
  EXPECT_THAT(run_again(lab), IsEmpty());
}

TEST(ChassisRollout, IsDeferredWhileAChangedCanaryIsDisconnected) {
  Lab lab = about_to_change(rollout_of({"n5"}, 3));
  lab.desired.options.scope.only = {"n5"};
  lab.apply();
  lab.desired.options.scope = {};
  engine::Planned planned = lab.plan();
  planned.facts.set({"n5", resources::connection_status_look()}, Seen(TextSeen{"not connected"}));
  const Result<Plan> plan = planner::make_plan(planned.desired, planned.facts, lab.cluster.random());
  ASSERT_TRUE(plan);
  EXPECT_EQ(plan->deferred(), 5U);
  EXPECT_THAT(changes_of(*plan), Contains(HasSubstr("ovn-controller on n5 is not connected")));
}

TEST(ChassisRollout, TheLastChassisWaitsForTheCanaryUnlessItIsNamed) {
  Lab lab = about_to_change(rollout_of({"n5"}, 3));
  lab.desired.options.scope.but = {"n7"};
  lab.apply();
  lab.desired.options.scope = {};
  lab.cluster.host("n5").reachable = false;
  EXPECT_THAT(changes_of(lab.plan().plan), Contains(HasSubstr("run `kiln apply --node n7`")));
  lab.desired.options.scope.only = {"n7"};
  lab.execute(lab.plan().plan);
  EXPECT_THAT(changed(lab), Contains("n7"));
}

TEST(ChassisRollout, AStoppedControllerIsUnavailableUntilItIsRepaired) {
  Lab lab = about_to_change(rollout_of({}, 1));
  lab.desired.rollout.max_unavailable = 1;
  lab.cluster.by_hand("n7", {"ovn-controller.service", UnitVerb::stop});
  lab.execute(lab.plan().plan);
  EXPECT_THAT(changed(lab), ElementsAre("n7"));
  EXPECT_THAT(run_again(lab), IsEmpty());
}

TEST(ChassisRollout, IsDeferredUntilAStoppedCanaryIsRepaired) {
  Lab lab = about_to_change(rollout_of({"n5"}, 3));
  lab.cluster.by_hand("n5", {"ovn-controller.service", UnitVerb::stop});
  lab.execute(lab.plan().plan);
  EXPECT_THAT(changed(lab), ElementsAre("n5"));
  EXPECT_THAT(run_again(lab), IsEmpty());
}

TEST(ChassisRollout, ContinuesWithinTheFailureBudget) {
  Lab lab = about_to_change(rollout_of({}, 1, 1));
  EXPECT_THAT(steps_with(apply_without(lab, {"n2"}), StepStatus::failed), SizeIs(1));
  EXPECT_THAT(changed(lab), ElementsAre("n3", "n5", "n7"));
}

TEST(ChassisRollout, StartsNoChassisOnceTheFailureBudgetIsExceeded) {
  Lab lab = about_to_change(rollout_of({}, 1, 1));
  lab.desired.rollout.max_unavailable = 6;
  const Report report = apply_without(lab, {"n3", "n4"});
  EXPECT_THAT(steps_with(report, StepStatus::failed), SizeIs(2));
  EXPECT_THAT(steps_with(report, StepStatus::not_started), IsEmpty());
  EXPECT_THAT(changed(lab), ElementsAre("n2"));
}

TEST(ChassisRollout, IsDeferredWhileTooManyChassisAreUnavailable) {
  Lab lab = about_to_change(rollout_of({}, 2));
  lab.desired.rollout.max_unavailable = 2;
  lab.cluster.host("n2").reachable = false;
  EXPECT_THAT(turns(lab.plan().plan),
              ElementsAre("n4 after n3", "n5 after n4", "n6 after n5", "n7 after n6"));
  lab.cluster.host("n3").reachable = false;
  apply_in_rounds(lab);
  EXPECT_THAT(changed(lab), IsEmpty());
  EXPECT_THAT(lab.remaining(), Contains(HasSubstr("`max-unavailable` in [rollout] is 2")));
}

TEST(ChassisRollout, RepairsAStoppedControllerAtOnce) {
  Lab lab = about_to_change(rollout_of({}, 1));
  lab.cluster.by_hand("n7", {"ovn-controller.service", UnitVerb::stop});
  EXPECT_THAT(turns(lab.plan().plan),
              ElementsAre("n3 after n2", "n4 after n3", "n5 after n4", "n6 after n5"));
}

TEST(ChassisRollout, CoversBridgesAndOptionsAndChecksEachChassis) {
  Lab lab = about_to_change(rollout_of({"n3"}, 1));
  const auto configure = [&](const std::string& network, const char* monitor_all) {
    for (const char* name : {"n2", "n3"}) {
      NodeSpec& node = lab.desired.nodes.at(name);
      node.controller_options = {{"ovn-monitor-all", monitor_all}};
      node.bridges["br-more"] = {.name = "br-more",
                                 .datapath = "netdev",
                                 .port = "",
                                 .address = network + name[1] + "/24",
                                 .places = {}};
    }
  };
  configure("10.0.8.", "false");
  ASSERT_THAT(run_again(lab), IsEmpty());
  configure("10.0.9.", "true");
  const Plan plan = lab.plan().plan;
  std::string hosts;
  for (const Step& step : plan.steps) {
    EXPECT_EQ(step.pool, kChassisRolloutPool) << step.id;
    if (!hosts.ends_with(step.host)) hosts += step.host;
  }
  EXPECT_EQ(hosts, "n3n2");
  EXPECT_EQ(plan.steps.back().gates, (std::vector<Gate>{{"n2", ControllerConnected{}, Duration{90000}}}));
  EXPECT_THAT(lab.recheck(plan).stale, IsEmpty());
  EXPECT_THAT(run_again(lab), IsEmpty());
}

/// Three nodes whose canary, n3, is unreachable.
class RepairWithoutCanary : public testing::Test {
 protected:
  RepairWithoutCanary() : lab_(deployment(3)) {
    lab_.apply();
    lab_.desired.rollout = rollout_of({"n3"}, 1);
    lab_.desired.rollout.places.self.line = 1;
    lab_.desired.chassis_digest = "now";
    lab_.cluster.host("n3").reachable = false;
  }
  static ovsdb::Transaction set_id(const char* table, const std::string& key, const std::string& value) {
    return {ovsdb::Mutate{table,
                          {},
                          {{"external_ids", "delete", ovsdb::Value(key)},
                           {"external_ids", "insert", ovsdb::Value::string_map({{key, value}})}}}};
  }
  void drift(const char* key, const char* value) {
    for (const char* host : {"n1", "n2"})
      lab_.cluster.edit(Database::open_vswitch, set_id("Open_vSwitch", key, value), host);
  }
  void record(const char* key, const std::string& value) {
    lab_.cluster.edit(Database::northbound, set_id("NB_Global", key, value));
  }
  static std::string run_line(const char* result, const char* commit = "") {
    return RunRecord{"2026-11-21T07:25:55Z", "apply", "ann@laptop", "0.1.0", "4f1c2a9be07d", commit, result}
               .text() +
           '\n';
  }
  std::vector<HostName> repaired() {
    std::vector<HostName> hosts;
    const Plan plan = lab_.plan().plan;
    for (const Change& change : plan.changes)
      if (change.id.kind == kChassisKind && change.verb == Verb::update) hosts.push_back(change.host);
    return hosts;
  }

  Lab lab_;
};

TEST_F(RepairWithoutCanary, RestoresSettingsThatWereRolledOut) {
  drift("ovn-encap-type", "vxlan");
  record("kiln-rolled-out", "1 before");
  EXPECT_THAT(repaired(), IsEmpty());
  record("kiln-rolled-out", "1 now");
  lab_.desired.rollout.max_unavailable = 1;
  EXPECT_THAT(repaired(), ElementsAre("n1", "n2"));
  EXPECT_THAT(turns(lab_.plan().plan), ElementsAre("n2 after n1"));
  EXPECT_THAT(steps_with(lab_.apply(), StepStatus::done), Contains(HasSubstr("chassis/n2")));
}

TEST_F(RepairWithoutCanary, RestoresANodeWhileAnotherHasNewSettings) {
  drift("ovn-encap-type", "vxlan");
  lab_.desired.node_digests = {{"n1", "aaaa"}, {"n2", "bbbb"}, {"n3", "cccc"}};
  record("kiln-rolled-out", planner::rolled_out_record(lab_.desired));
  lab_.desired.chassis_digest = "edited";
  lab_.desired.node_digests["n1"] = "dddd";
  EXPECT_THAT(repaired(), ElementsAre("n2"));
  drift("ovn-remote", "ssl:192.0.2.11:6642");
  EXPECT_THAT(repaired(), IsEmpty()) << "the edit may have changed the addresses of the databases";
}

TEST_F(RepairWithoutCanary, DoesNotCountCanariesThatMaxUnavailableHoldsAsRolledOut) {
  lab_.desired.rollout.canary = {"n1", "n2", "n3"};
  EXPECT_TRUE(planner::completes_rollout(lab_.plan().plan, lab_.desired));
  lab_.desired.rollout.max_unavailable = 1;
  lab_.desired.central.inactivity_probe_ms = 180000;
  EXPECT_FALSE(planner::completes_rollout(lab_.plan().plan, lab_.desired));
}

TEST_F(RepairWithoutCanary, ReconnectsChassisWithoutAnyRecord) {
  drift("ovn-remote", "ssl:192.0.2.99:6642");
  engine::Planned planned = lab_.plan();
  for (const char* host : {"n1", "n2"})
    planned.facts.set({host, resources::connection_status_look()}, Seen(TextSeen{"not connected"}));
  const Plan plan = planner::make_plan(planned.desired, planned.facts, lab_.cluster.random()).value();
  EXPECT_THAT(turns(plan), ElementsAre("n2 after n1"));
}

TEST_F(RepairWithoutCanary, RestoresACommitThatAnEarlierReleaseCompleted) {
  drift("ovn-encap-type", "vxlan");
  lab_.desired.revision = "aaaaaaaaaaaa";
  record(kRunsKey, run_line("partial", "aaaaaaaaaaaa") + run_line("complete", "bbbbbbbbbbbb"));
  EXPECT_THAT(repaired(), IsEmpty());
  record(kRunsKey, run_line("partial", "aaaaaaaaaaaa") + run_line("complete", "aaaaaaaaaaaa"));
  EXPECT_THAT(repaired(), ElementsAre("n1", "n2"));
}

TEST_F(RepairWithoutCanary, RestoresTheProbeIntervalOfAnEarlierReleaseOutsideGit) {
  drift("ovn-remote-probe-interval", "7000");
  record(kRunsKey, run_line("complete"));
  EXPECT_THAT(repaired(), ElementsAre("n1", "n2"));
  lab_.desired.central.inactivity_probe_ms = 180000;
  EXPECT_THAT(repaired(), IsEmpty());
  lab_.apply();
  record(kRunsKey, run_line("partial") + run_line("complete"));
  EXPECT_THAT(repaired(), IsEmpty());
}

}  // namespace
}  // namespace kiln::test::chassis_rollout_test

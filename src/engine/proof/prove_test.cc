#include "engine/proof/prove.h"
#include "engine/proof/checks.h"

#include <gtest/gtest.h>

#include "catalog/rows_for_test.h"
#include "engine/fakes_for_test.h"

namespace kiln::engine {
namespace {

TEST(Prove, names_what_remains_by_id_and_attribute) {
  Plan plan;
  plan.changes = {{.id = {"chassis", "n2"},
                   .host = "n2",
                   .verb = Verb::update,
                   .attributes = {{"mtu", std::int64_t{1400}, std::int64_t{1500}, {}},
                                  {"mac", std::nullopt, std::string("a"), {}}},
                   .why = {},
                   .span = {}},
                  {.id = {"trust", "n3"},
                   .host = "n3",
                   .verb = Verb::defer,
                   .attributes = {},
                   .why = "no answer",
                   .span = {}}};
  EXPECT_EQ(remaining_of(plan),
            (std::vector<std::string>{"chassis/n2 on n2: mtu: 1400 -> 1500; mac: absent -> a",
                                      "trust/n3 on n3: no answer"}));
  plan.troubles.push_back({{"northd", "n1"}, "n1", "it is paused", "resume it", Passing::by_hand});
  Report report;
  set_remaining(plan, report);
  EXPECT_EQ(report.remaining, remaining_of(plan)) << "a line for each change, then for each trouble";
  EXPECT_EQ(report.changes, plan.changes);
  EXPECT_EQ(report.troubles, plan.troubles);
  EXPECT_EQ(report.by_hand, 1U);
  Planned planned;
  planned.desired = centrals(3);
  planned.plan = plan;
  for (const char* node : {"n1", "n2"}) planned.facts.set({node, HostLook{}}, Seen{HostSeen{}});
  planned.facts.set({"n3", HostLook{}}, Unknown{"no answer"});
  set_put_off(planned, report);
  EXPECT_EQ(report.remaining, std::vector<std::string>{"trust/n3 on n3: no answer"});
  EXPECT_EQ(report.changes.size(), 1U);
  EXPECT_TRUE(report.troubles.empty());
  EXPECT_EQ(report.silent, std::vector<HostName>{"n3"});
}

TEST(Prove, waits_for_what_may_pass_and_for_nothing_else) {
  RunInput desired = centrals(2);
  desired.central.election_timer_ms = 16000;
  const auto waits = [&](Passing passing, const ResourceId& resource, const std::vector<StepReport>& steps) {
    Plan plan;
    plan.troubles = {{resource, "n1", "it is not well", "mend it", Passing::by_hand},
                     {resource, "n1", "nor is it", "mend it", passing}};
    return patience(plan, desired, steps).count();
  };
  const auto step_on = [](const HostName& host) {
    return std::vector<StepReport>{{.step = "a", .host = host, .title = {}, .text = {}}};
  };
  const ResourceId chassis{"chassis", "n1"};
  EXPECT_EQ(waits(Passing::by_hand, chassis, step_on("n1")), 0);
  EXPECT_EQ(waits(Passing::after_steps, chassis, {}), 0);
  EXPECT_EQ(waits(Passing::after_steps, chassis, step_on("n2")), 0);
  EXPECT_EQ(waits(Passing::after_steps, chassis, step_on("n1")), 60000);
  EXPECT_EQ(waits(Passing::after_steps, chassis, step_on(kCluster)), 60000) << "rows are taken up everywhere";
  EXPECT_EQ(waits(Passing::soon, chassis, {}), 15000);
  EXPECT_EQ(waits(Passing::soon, {"northd", "n1"}, {}), 15000 + 2 * 16000) << "somebody is elected first";
  EXPECT_EQ(waits(Passing::soon, chassis, step_on("n2")), 60000);
}

std::int64_t seconds_waited(RecoveryTimer& timer, const char* unhealthy_kind, int now_s) {
  Plan plan;
  plan.troubles = {{{unhealthy_kind, "n1"}, "n1", "it is unhealthy", "wait", Passing::soon}};
  return timer.elapsed(plan, std::chrono::seconds(now_s)) / std::chrono::seconds(1);
}

TEST(RecoveryTimer, gives_clients_their_whole_wait_after_an_election) {
  for (const char* client : {"northd", "chassis"}) {
    RecoveryTimer timer(std::chrono::seconds(100));
    EXPECT_EQ(seconds_waited(timer, "database", 101), 1);
    EXPECT_EQ(seconds_waited(timer, "database", 116), 16);
    EXPECT_EQ(seconds_waited(timer, client, 120), 0) << client;
    EXPECT_EQ(seconds_waited(timer, client, 133), 13) << client;
  }
}

TEST(RecoveryTimer, keeps_running_without_an_election) {
  RecoveryTimer timer(Duration{0});
  EXPECT_EQ(seconds_waited(timer, "chassis", 5), 5);
  EXPECT_EQ(seconds_waited(timer, "northd", 20), 20);
}

TEST(RecoveryTimer, restarts_only_once_for_a_flapping_cluster) {
  RecoveryTimer timer(Duration{0});
  EXPECT_EQ(seconds_waited(timer, "database", 2), 2);
  EXPECT_EQ(seconds_waited(timer, "northd", 10), 0);
  EXPECT_EQ(seconds_waited(timer, "database", 15), 5);
  EXPECT_EQ(seconds_waited(timer, "northd", 30), 20);
}

RunInput with_checks() {
  RunInput desired = centrals(2);
  desired.workloads["vm1"] = {
      .name = "vm1", .node = "n1", .port = "ls1/vm1", .ip = "172.16.255.11/24", .places = {}};
  desired.workloads["vm2"] = {
      .name = "vm2", .node = "n2", .port = "ls1/vm2", .ip = "172.16.255.12/24", .places = {}};
  for (const char* port : {"ls1/vm1", "ls1/vm2"}) port_of(desired, port);
  desired.checks = {{"vm1", "vm2", 0, {}}, {"vm2", "vm1", 1, {}}};
  return desired;
}

TEST(Verify, pings_from_each_namespace_to_the_other_workload_within_the_deadline) {
  Bench bench;
  bench.transport.answers[{"n1", PingLook{"vm1", "172.16.255.12", 1}}] = Seen{PingSeen{1, 1}};
  bench.transport.answers[{"n2", PingLook{"vm2", "172.16.255.11", 1}}] = Seen{PingSeen{1, 0}};
  ShuffledRunner runner(1);
  const std::vector<StepReport> checks =
      verify_with(with_checks(), bench.seams, bench.limits, runner, bench.time, kCheckDeadline);
  ASSERT_EQ(checks.size(), 2U);
  EXPECT_EQ(checks[0].step, "check/1");
  EXPECT_EQ(checks[0].title, "ping vm1 to vm2");
  EXPECT_EQ(checks[0].host, "n1");
  EXPECT_EQ(checks[0].status, StepStatus::done);
  EXPECT_EQ(checks[1].status, StepStatus::failed);
  EXPECT_EQ(
      checks[1].text,
      "ping from vm2 to 172.16.255.11 answered: timed out after 30 s, last seen: 0 of 1 pings answered");
}

/// Nothing is waited for: the real clock would take 30 s.
TEST(Verify, fails_at_once_where_a_host_is_silent) {
  Bench bench;
  bench.transport.answers[{"n1", HostLook{}}] = Seen{HostSeen{}};
  const std::vector<StepReport> checks = verify(with_checks(), bench.seams, bench.limits);
  ASSERT_EQ(checks.size(), 2U);
  for (const StepReport& check : checks) {
    EXPECT_EQ(check.status, StepStatus::failed);
    EXPECT_EQ(check.text.find("n2 cannot be inspected: does not answer"), 0U) << check.text;
  }
}

TEST(Prove, a_run_whose_hosts_do_not_answer_is_not_proven) {
  Bench bench;
  Report report;
  prove(centrals(1), bench.seams, bench.limits, report);
  EXPECT_FALSE(report.remaining.empty());
  EXPECT_FALSE(report.succeeded());
}

}  // namespace
}  // namespace kiln::engine

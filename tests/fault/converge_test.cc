#include "engine/converge.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "catalog/catalog.h"
#include "config/leaving.h"
#include "fault/session_fixture.h"
#include "model/run_record.h"
#include "resources/nb/roster.h"
#include "support/lab.h"

// Callers of converge() that have no terminal, on the fake cluster.

namespace kiln::test::converge_test {
namespace {

using engine::Ending;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class ConvergeTest : public SessionTest {
 protected:
  using SessionTest::SessionTest;

  engine::Converged run(const engine::Policy& policy, engine::Observer& observer) {
    return engine::converge(lab_.desired, *open_session(), policy, observer);
  }
};

TEST_F(ConvergeTest, takes_a_policy_and_nobody_who_watches) {
  engine::Observer nobody;
  const engine::Converged first = run({.approved = true}, nobody);
  EXPECT_EQ(first.ending, Ending::done);
  ASSERT_TRUE(first.report);
  EXPECT_THAT(first.report->remaining, IsEmpty());
  before_ = lab_.cluster.sent().size();
  EXPECT_EQ(run({}, nobody).ending, Ending::done) << "there is nothing to ask";
  EXPECT_EQ(changes(), 0U);
}

TEST_F(ConvergeTest, counts_the_time_of_a_verification_without_steps_once) {
  RowSpec& unmapped = lab_.desired.row(catalog::logical_switch_port(), "ls1/outside");
  unmapped["type"] = "localnet";
  unmapped["options"] = TextMap{{"network_name", "public"}};
  deploy();
  engine::Observer nobody;
  const Report report = run({}, nobody).report.value_or(Report{});
  ASSERT_THAT(report.steps, IsEmpty());
  EXPECT_GT(report.took.count(), 0);
  EXPECT_EQ(report.took.count(), report.waited_for_hosts.count());
}

TEST_F(ConvergeTest, does_nothing_that_nobody_has_agreed_to) {
  engine::Observer nobody;
  const engine::Converged run = this->run({}, nobody);
  EXPECT_EQ(run.ending, Ending::refused);
  EXPECT_FALSE(run.report);
  EXPECT_EQ(changes(), 0U);
}

// The rows of a database that does not run are not known before it does.
TEST_F(ConvergeTest, asks_once_where_one_round_leads_to_the_next) {
  deploy();
  add_workload(lab_.desired, "vm9", "n1");
  lab_.cluster.by_hand("n1", {"ovn-ovsdb-server-nb.service", UnitVerb::stop});
  Witness witness;
  EXPECT_EQ(run({}, witness).ending, Ending::done);
  ASSERT_EQ(witness.heard.size(), 6U) << ::testing::PrintToString(witness.heard);
  EXPECT_THAT(witness.heard[3], HasSubstr("deferred until now; planning again"));
  witness.heard.erase(witness.heard.begin() + 3);
  EXPECT_THAT(witness.heard, ElementsAre("a plan", "may it?", "it begins", "a plan", "it begins"));
}

TEST_F(ConvergeTest, looks_again_at_what_changed_while_somebody_was_asked) {
  deploy();
  add_workload(lab_.desired, "vm9", "n1");
  Witness witness;
  witness.on_question = [&] { lab_.cluster.power_off("n1"); };
  const engine::Converged run = this->run({}, witness);
  EXPECT_NE(run.ending, Ending::done);
  EXPECT_FALSE(run.report);
  EXPECT_EQ(changes(), 0U);
  EXPECT_THAT(witness.heard, ElementsAre("a plan", "may it?"));
}

TEST_F(ConvergeTest, deletes_no_more_than_the_policy_says) {
  for (int number = 1; number <= 9; ++number)
    add_workload(lab_.desired, "vm1" + std::to_string(number), "n1");
  deploy();
  lab_.desired.workloads.clear();
  ports_of(lab_.desired).clear();
  Witness witness;
  witness.agrees = false;
  const engine::Converged refused = run({}, witness);
  EXPECT_EQ(refused.ending, Ending::refused);
  ASSERT_TRUE(refused.refusal);
  EXPECT_THAT(witness.heard, ElementsAre("a plan")) << "nobody is asked";
  run({.allow_delete = refused.refusal->deletions}, witness);
  EXPECT_THAT(witness.heard, ElementsAre("a plan", "a plan", "may it?"));
  EXPECT_EQ(changes(), 0U);
}

// The first plan of an upgrade converts nothing yet, and says so.
TEST_F(ConvergeTest, asks_again_before_what_cannot_be_undone) {
  deploy();
  lab_.desired.packages.ovn = "26.03";
  Witness witness;
  const engine::Converged run = this->run({}, witness);
  EXPECT_EQ(std::ranges::count(witness.heard, "may it?"), 2) << ::testing::PrintToString(witness.heard);
  ASSERT_TRUE(run.refusal);
  EXPECT_THAT(run.refusal->text, HasSubstr("the backup failed: ")) << "the fake makes no copies";
}

TEST_F(ConvergeTest, waits_for_other_members_only_where_no_step_has_failed) {
  deploy();
  lab_.desired.packages.ovn = "26.03";
  lab_.desired.options.scope.only = {"n1"};
  engine::Observer nobody;
  lab_.cluster.faults().fill_disk("n1");
  EXPECT_EQ(run({.approved = true}, nobody).ending, Ending::partly);
  lab_.cluster.faults().clear();
  EXPECT_EQ(run({.approved = true}, nobody).ending, Ending::waits);
}

// The fake makes no copies.
TEST_F(ConvergeTest, loses_no_database_that_it_cannot_copy_first) {
  deploy();
  lab_.desired.configuration() = config::taken_out(lab_.desired);
  Witness witness;
  const engine::Converged run = this->run({.command = "destroy", .everything_goes = true}, witness);
  EXPECT_EQ(run.ending, Ending::failed);
  ASSERT_TRUE(run.refusal);
  EXPECT_THAT(run.refusal->text, HasSubstr("the backup failed: "));
  EXPECT_EQ(changes(), 0U);
  EXPECT_THAT(witness.heard, ElementsAre("a plan", "may it be lost?"));
}

TEST_F(ConvergeTest, begins_nothing_once_it_was_asked_to_stop) {
  interrupted_ = true;
  engine::Observer nobody;
  const engine::Converged run = this->run({.approved = true}, nobody);
  ASSERT_TRUE(run.refusal);
  EXPECT_TRUE(run.refusal->stopped);
  EXPECT_EQ(changes(), 0U);
}

TEST_F(ConvergeTest, waits_for_its_turn_as_long_as_the_policy_says) {
  engine::LeaseSelf other;
  other.run = other.lease.user = other.lease.host = "other";
  other.lease.kiln = "1";
  engine::HeldLease lease(other, lab_.desired, {lab_.cluster, lab_.cluster.time(), lab_.cluster.time(), 1});
  const std::atomic<bool> never = false;
  ASSERT_FALSE(lease.take(Duration{0}, never));
  engine::Observer nobody;
  const engine::Converged run = this->run({.approved = true}, nobody);
  EXPECT_EQ(run.ending, Ending::held);
  ASSERT_TRUE(run.refusal);
  EXPECT_THAT(run.refusal->text, HasSubstr("another run holds the lock: "));
  EXPECT_EQ(changes(), 0U);
}

TEST_F(ConvergeTest, leaves_networks_alone_that_could_not_be_loaded) {
  lab_.desired.global.options = {{"use_logical_dp_groups", "true"}};
  deploy();
  const RunInput whole = lab_.desired;
  lab_.desired.rows.clear();
  lab_.desired.workloads.clear();
  lab_.desired.checks.clear();
  lab_.desired.global = {};
  lab_.desired.network_errors.emplace_back();
  EXPECT_THAT(lab_.remaining(), IsEmpty());
  engine::Observer nobody;
  lab_.desired.central.inactivity_probe_ms = 180000;
  EXPECT_EQ(run({.approved = true}, nobody).ending, Ending::done);
  const Facts facts = lab_.plan().facts;
  EXPECT_THAT(resources::global_ids(facts)->at(kRunsKey).value_or(""), HasSubstr("partial"))
      << "or a watcher would take the commit as applied";
  lab_.desired = whole;
  lab_.desired.central.inactivity_probe_ms = 180000;
  EXPECT_THAT(lab_.remaining(), IsEmpty());
}

TEST_F(ConvergeTest, a_renewal_is_not_refused_for_a_row_that_it_does_not_write) {
  deploy();
  lab_.desired.safety.strict = true;
  RowSpec& port = lab_.desired.row(catalog::logical_switch_port(), "ls1/up");
  port["type"] = "router";
  port["options"] = TextMap{{"router-port", "missing"}};
  engine::Observer nobody;
  EXPECT_EQ(run({.approved = true}, nobody).ending, Ending::invalid);
  lab_.desired.options.scope.renewals = true;
  EXPECT_EQ(run({.approved = true}, nobody).ending, Ending::done);
  EXPECT_EQ(changes(), 0U);
}

TEST_F(ConvergeTest, only_a_complete_run_records_its_settings_as_rolled_out) {
  deploy();
  lab_.desired.rollout.places.self.line = 1;
  lab_.desired.chassis_digest = "abc";
  lab_.desired.central.inactivity_probe_ms = 180000;
  const auto record_after_run = [&] {
    engine::Observer nobody;
    run({.approved = true}, nobody);
    const Facts facts = lab_.plan().facts;
    return resources::global_ids(facts)->at("kiln-rolled-out").value_or("");
  };
  lab_.desired.options.scope.but = {"chassis/n1"};
  EXPECT_EQ(record_after_run(), "");
  lab_.desired.options.scope = {};
  EXPECT_EQ(record_after_run(), "2 abc");
}

class ConvergeThreeNodes : public ConvergeTest {
 protected:
  ConvergeThreeNodes() : ConvergeTest(3) {}
};

TEST_F(ConvergeThreeNodes, a_run_that_misses_only_a_canary_records_its_settings_as_rolled_out) {
  deploy();
  lab_.desired.checks.clear();
  lab_.desired.rollout.places.self.line = 1;
  lab_.desired.chassis_digest = "abc";
  lab_.cluster.host("n3").reachable = false;
  const auto record_after_run = [&](const char* canary) {
    lab_.desired.rollout.canary = {canary};
    lab_.cluster.edit(Database::northbound,
                      {ovsdb::Update{"Logical_Switch_Port", {}, {{"addresses", ovsdb::Value("unknown")}}}});
    engine::Observer nobody;
    run({.approved = true}, nobody);
    const Facts facts = lab_.plan().facts;
    return resources::global_ids(facts)->at("kiln-rolled-out").value_or("");
  };
  EXPECT_EQ(record_after_run("n1"), "") << "n3 may not have the settings";
  lab_.desired.central.inactivity_probe_ms += 1000;
  EXPECT_EQ(record_after_run("n3"), "") << "the other chassis wait for the canary";
  lab_.desired.central.inactivity_probe_ms -= 1000;
  EXPECT_EQ(record_after_run("n3"), "2 abc");
}

TEST_F(ConvergeTest, a_saved_plan_creates_a_workload_with_or_without_default_addresses) {
  lab_.desired.checks.clear();
  const WorkloadSpec addressed = std::exchange(lab_.desired.workloads, {}).begin()->second;
  deploy();
  WorkloadSpec& workload = lab_.desired.workloads[addressed.name] = addressed;
  workload.ip.clear();
  // Plans the unit as the release before default addresses wrote it.
  lab_.desired.planning.workload_units[ResourceId{"workload", addressed.name}] =
      "ExecStart=/usr/sbin/ip -n vm1 link set dev eth0 address 02:ac:10:ff:00:11\n";
  const Plan without_addresses = lab_.plan().plan;
  lab_.desired.planning = {};
  workload.ip = addressed.ip;
  workload.has_default_ips = true;
  const Plan with_addresses = lab_.plan().plan;
  EXPECT_NE(with_addresses.id, without_addresses.id);
  EXPECT_THAT(lab_.recheck(with_addresses).stale, IsEmpty());
  EXPECT_THAT(lab_.recheck(without_addresses).stale, IsEmpty());
  lab_.execute(without_addresses);
  EXPECT_THAT(lab_.remaining(), IsEmpty());
}

}  // namespace
}  // namespace kiln::test::converge_test

#include <gtest/gtest.h>

#include "base/time_span.h"
#include "engine/history/remembered.h"
#include "engine/safety/unattended.h"
#include "model/run_record.h"

namespace kiln::engine {
namespace {

class Unattended : public testing::Test {
 protected:
  Unattended() {
    desired_.watch.apply = {"drift", "renew", "updates"};
    desired_.watch.hours = "22:00-04:00";
    desired_.packages.ovn = "25.03";
    memory_.settled = true;
  }

  static Change differs(const char* kind, const char* path, const char* to, Verb verb = Verb::update) {
    return {.id = {kind, "n1"},
            .host = "n1",
            .verb = verb,
            .attributes = {{path, std::string("old"), std::string(to), {}}},
            .why = {},
            .span = {}};
  }

  /// Its class, and "held" unless it is mended.
  std::string pass(const Change& change, const std::string& time = "23:00") {
    Plan plan;
    plan.changes = {change};
    const TimePoint now = read_utc("2026-11-21T" + time + ":00Z").value();
    const Judged judged = judge_unattended(plan, desired_, runs_, memory_, now).at(0);
    if (judged.why_not.empty()) memory_.note_mended(change, now);
    EXPECT_EQ(WatchMemory::read(memory_.text()), memory_);
    return std::string(to_string(judged.of)) + (judged.why_not.empty() ? "" : " held");
  }

  RunInput desired_;
  WatchMemory memory_;
  std::vector<RunRecord> runs_;
  const Change drift_ = differs("chassis", "external_ids:ovn-remote", "x");
};

TEST_F(Unattended, updates_come_in_their_hours_and_a_release_never) {
  const Change update = differs("packages", "package ovn-host", "25.03.2-1");
  EXPECT_EQ(pass(update, "03:59"), "updates");
  EXPECT_EQ(pass(update, "04:00"), "updates held");
  EXPECT_EQ(pass(update, "22:00"), "updates");
  EXPECT_EQ(pass(differs("packages", "package ovn-host", "25.03")), "other held");
}

TEST_F(Unattended, after_a_failure_no_other_node_is_updated_until_a_person_has_applied) {
  const Change update = differs("packages", "package ovn-host", "25.03.2-1");
  runs_ = {{"", "watch", "", "", "", "", "partial"}, {"", "watch", "", "", "", "", "failed"}};
  EXPECT_EQ(pass(update), "updates held");
  EXPECT_EQ(pass(drift_), "drift");
  runs_[0].command = "apply";
  EXPECT_EQ(pass(update), "updates");
}

TEST_F(Unattended, nothing_is_removed_and_no_member_made) {
  EXPECT_EQ(pass(differs("chassis", "a", "b", Verb::remove)), "other held");
  EXPECT_EQ(pass(differs("database", "a", "b", Verb::create)), "other held");
  desired_.watch.apply = {"everything"};
  EXPECT_EQ(pass(differs("database", "a", "b", Verb::create)), "other");
}

TEST_F(Unattended, the_rest_of_a_partial_apply_is_no_drift) {
  memory_.turn_to("9c0ffee");
  EXPECT_EQ(pass(drift_), "other held");
  EXPECT_EQ(pass(differs("certificate", kRenewal, "not due")), "renew");
}

TEST_F(Unattended, the_third_time_in_an_hour_is_not_fought_until_somebody_has_mended_it) {
  for (const char* time : {"10:00", "10:40", "11:20"}) EXPECT_EQ(pass(drift_, time), "drift");
  for (const char* time : {"11:30", "15:00"}) EXPECT_EQ(pass(drift_, time), "drift held");
  judge_unattended({}, desired_, runs_, memory_, {});
  EXPECT_EQ(pass(drift_, "16:00"), "drift");
}

TEST(RunRecords, are_fifty_at_most_and_fit_to_be_shown) {
  std::string text = "junk\n\n";
  for (int at = 0; at < 60; ++at)
    text += RunRecord{"2026-11-21T10:00:00Z", "ca rotate", "a\n\x1b", "1", "p", "", "complete"}.text() + '\n';
  EXPECT_EQ(read_run_records(text),
            std::vector(50, RunRecord{"2026-11-21T10:00:00Z", "ca_rotate", "a__", "1", "p", "", "complete"}));
}

TEST(RememberedTime, is_of_the_same_steps_on_whichever_node) {
  PastRuns past;
  PastRun& run = past.runs.emplace_back();
  run.steps.emplace_back().step = "chassis/n1:run";
  run.steps[0].actions.emplace_back();
  run.steps_in_plan = run.end.emplace().done = 1;
  run.end->took = Duration{7000};
  Plan plan;
  plan.steps.emplace_back().id = "chassis/n2:run";
  plan.steps[0].actions = {DaemonReload{}};
  EXPECT_EQ(remembered_time(past, plan), Duration{7000});
  plan.steps[0].id = "packages/n2:upgrade";
  EXPECT_EQ(remembered_time(past, plan), std::nullopt);
}

}  // namespace
}  // namespace kiln::engine

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "render/golden_for_test.h"
#include "render/history_text.h"
#include "render/report_json.h"
#include "render/report_text.h"
#include "render/samples_for_test.h"

namespace kiln::render {

const Style kStyle{false, true, 80};

TEST(ReportText, success) {
  expect_golden("apply/success/report.txt", report_text(samples::succeeded(), kStyle, false));
}

TEST(ReportText, success_with_every_step) {
  expect_golden("apply/success/verbose.txt", report_text(samples::succeeded(), kStyle, true));
}

TEST(ReportText, failure_in_the_middle) {
  expect_golden("apply/failure/report.txt", report_text(samples::failed(), kStyle, false));
  expect_golden("apply/failure/report.json", json_text(report_json(samples::failed(), Duration{120})));
}

TEST(ReportText, something_still_differs) {
  Report report = samples::succeeded();
  report.checks.clear();
  report.changes = {{.id = {"chassis", "n1"},
                     .host = "n1",
                     .verb = Verb::update,
                     .attributes = {{"external_ids:ovn-encap-ip", std::string("192.0.2.1"),
                                     std::string("10.0.1.11"), Span{"kiln.toml", 14, 1, 14, 9}}},
                     .why = {},
                     .span = {"kiln.toml", 12, 1, 12, 9}}};
  report.troubles.push_back({{"northd", "n1"},
                             "n1",
                             "ovn-northd is paused",
                             "run `ovn-appctl -t ovn-northd resume` on n1",
                             Passing::by_hand});
  report.remaining = {"chassis/n1 on n1: …", "northd/n1 on n1: …", "n2 is behind nb_cfg 7"};
  report.by_hand = 1;
  // The words of a plan, not others for the same.
  expect_golden("apply/remaining/report.txt", report_text(report, kStyle, false));
  EXPECT_EQ(report_text(report, kStyle, false, report.troubles).find("paused"), std::string::npos);
}

TEST(LastSentence, counts_what_remains_by_what_it_is) {
  Report report;
  Change change;
  change.verb = Verb::update;
  report.changes = {change, change};
  change.verb = Verb::defer;
  report.changes.push_back(change);
  report.troubles.resize(2);
  report.remaining.resize(6);
  EXPECT_EQ(last_sentence(report),
            "nothing was changed; 2 resources still differ, 1 change is deferred, 2 health problems remain, "
            "1 other problem remains");
}

TEST(ReportText, has_the_same_counts_and_time_as_the_history) {
  const Style wide{false, true, 200};
  engine::PastRun run = samples::history().runs.front();
  run.steps_in_plan = 2;
  run.end = {.at = run.at, .done = 2, .mutations = 5, .took = Duration{13200}};
  const std::string figures = "2 steps: 2 done; 5 actions sent to hosts; took 13.2 s\n";
  EXPECT_THAT(run_text(run, wide), ::testing::HasSubstr(figures));
  EXPECT_THAT(report_text(samples::succeeded(), wide, false),
              ::testing::StartsWith(figures + "verification took 1.7 s more"));
}

TEST(ReportText, shows_each_round_as_the_history_does) {
  Report report = samples::succeeded();
  report.rounds = {{"aaa", 1, 1, 2, Duration{12400}}, {"bbb", 1, 1, 3, Duration{800}}};
  EXPECT_THAT(report_text(report, {false, true, 200}, false),
              ::testing::StartsWith("2 steps: 2 done; 5 actions sent to hosts; took 13.2 s\n"
                                    "in 2 rounds, which `kiln history` lists as separate runs:\n"
                                    "  plan aaa  1 step: 1 done; 2 actions sent to hosts; took 12.4 s\n"
                                    "  plan bbb  1 step: 1 done; 3 actions sent to hosts; took 800 ms\n"));
  EXPECT_EQ(report_json(report, {}).at("rounds").at(1).at("took_ms"), 800);
}

TEST(ReportText, lists_deferred_changes_only_if_steps_ran_since_the_plan) {
  Report report = samples::succeeded();
  report.changes = {{{"chassis", "n1"}, "n1", Verb::defer, {}, "no leader", {}}};
  report.remaining = {"chassis/n1 on n1: no leader"};
  EXPECT_THAT(report_text(report, kStyle, false), ::testing::HasSubstr("deferred: no leader"));
  EXPECT_EQ(last_sentence(report),
            "all 2 steps done, but 1 change is deferred; resolve the cause shown above, then run the same "
            "command again");
  report.steps.clear();
  report.checks.clear();
  EXPECT_EQ(report_text(report, kStyle, false), "nothing was changed; 1 change is deferred\n");
}

TEST(ReportText, verify) {
  expect_golden("apply/verify/passed.txt", checks_text(samples::succeeded().checks, kStyle));
  std::vector<StepReport> checks = samples::succeeded().checks;
  checks[0].status = StepStatus::failed;
  checks[0].text = "0 of 3 pings were answered";
  expect_golden("apply/verify/failed.txt", checks_text(checks, kStyle));
  EXPECT_EQ(checks_text({}, kStyle), "the configuration has no [[checks]], so nothing was verified\n");
}

TEST(LastSentence, says_the_state_that_things_are_in) {
  EXPECT_EQ(last_sentence(samples::succeeded()), "all 2 steps done, no differences remain, 1 check passed");
  EXPECT_EQ(last_sentence(samples::failed()),
            "steps 1-2 of 5 are done; run the same command again to resume");
  EXPECT_EQ(last_sentence(Report{}), "there was nothing to do, no differences remain");
  Report put_off;
  put_off.remaining = {"database/n3/nb: n3 is unreachable"};
  EXPECT_EQ(last_sentence(put_off), "nothing was changed; 1 problem remains");
}

TEST(LastSentence, nothing_was_changed_when_the_first_step_could_not_begin) {
  Report report = samples::failed();
  for (StepReport& step : report.steps) step.status = StepStatus::not_started;
  report.mutations = 0;
  EXPECT_EQ(last_sentence(report), "nothing was changed");
  EXPECT_EQ(result_of(report), RunResult::unchanged);
}

TEST(LastSentence, steps_out_of_order_are_counted) {
  Report report = samples::failed();
  report.steps[0].status = StepStatus::skipped;
  report.steps[4].status = StepStatus::done;
  EXPECT_EQ(last_sentence(report), "2 of 5 steps are done; run the same command again to resume");
}

TEST(LastSentence, a_failed_check_is_not_success) {
  Report report = samples::succeeded();
  report.checks[0].status = StepStatus::failed;
  EXPECT_EQ(last_sentence(report), "all 2 steps done, no differences remain, but 1 of 1 check failed");
  EXPECT_EQ(result_of(report), RunResult::check_failed);
}

TEST(LastSentence, says_run_it_again_only_where_that_ends_something) {
  Report report = samples::succeeded();
  report.remaining = {"chassis/n1 on n1: one", "chassis/n2 on n2: two"};
  report.by_hand = 1;
  EXPECT_EQ(last_sentence(report),
            "all 2 steps done, but 2 problems remain; run the same command again to resume");
  report.by_hand = 2;
  EXPECT_EQ(last_sentence(report),
            "all 2 steps done, but 2 problems remain; this needs a manual fix, see above");
}

TEST(LastSentence, interrupted_before_the_proof) {
  Report report = samples::succeeded();
  report.checks.clear();
  report.interrupted = true;
  EXPECT_EQ(last_sentence(report),
            "all 2 steps done, but the result was not verified; run the same command again to resume");
  EXPECT_EQ(result_of(report), RunResult::partly);
}

}  // namespace kiln::render

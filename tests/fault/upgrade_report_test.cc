#include <gmock/gmock.h>

#include <cstddef>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "doctor/checks.h"
#include "engine/observation/pending.h"
#include "fault/story.h"
#include "health/works.h"
#include "planfile/plan_json.h"
#include "planner/forecast.h"
#include "planner/planner.h"
#include "planner/whole_plan_for_test.h"
#include "render/html.h"
#include "render/plan/plan_text.h"
#include "render/plan/words.h"
#include "render/plan_markdown.h"
#include "resources/daemon_status.h"

// What plan and doctor report before and during an upgrade.

namespace kiln::test::upgrade_report_test {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

/// Three central nodes and a chassis at OVN 25.03, with a configuration that asks for 26.03.
Lab before_upgrade() {
  RunInput desired = deployment(4);
  set_centrals(desired, {"n1", "n2", "n3"});
  Lab lab = Story{.name = "", .first = desired, .then = desired}.begin();
  lab.desired.packages.ovn = "26.03";
  return lab;
}

/// Applies in rounds, as `kiln apply` does, and compares the steps that ran with the first plan's forecast.
void expect_exact_forecast(Lab& lab, std::size_t irreversible) {
  const Plan first = lab.plan().plan;
  std::vector<std::string> predicted;
  for (const Step& step : first.later.steps) predicted.push_back(step.id);
  std::vector<std::string> later;
  for (int round = 1; round <= planner::kMostRounds; ++round) {
    const engine::Planned planned = lab.plan();
    ASSERT_THAT(steps_with(lab.execute(planned.plan), StepStatus::failed), IsEmpty());
    if (round > 1)
      for (const Step& step : planned.plan.steps) later.push_back(step.id);
    if (!planner::has_next_round(planned.plan, planned.desired, planned.facts)) break;
  }
  EXPECT_THAT(predicted, ::testing::UnorderedElementsAreArray(later));
  EXPECT_FALSE(first.later.incomplete);
  EXPECT_EQ(summarize(first).irreversible, irreversible);
}

TEST(UpgradeTotals, count_the_conversions_and_restarts_in_every_format) {
  Lab lab = before_upgrade();
  const Plan plan = lab.plan().plan;
  const Answers answers{.total = 4, .silent = {}};
  const std::string totals = "9 steps, 3 restarts, 2 irreversible.";
  for (const std::string& text :
       {render::plan_text(plan, answers, {.color = false, .utf8 = true, .width = 200}, false, false),
        render::plan_markdown(plan, answers, 60000),
        render::plan_html(plan, answers, lab.desired, nullptr, "")}) {
    EXPECT_THAT(text, HasSubstr(totals));
    EXPECT_THAT(text, HasSubstr("Northbound to the schema of OVN 26.03"));
  }
  const nlohmann::json json = planfile::plan_json(plan, answers);
  EXPECT_EQ(json["summary"]["steps"], 9);
  EXPECT_EQ(json["summary"]["restarts"], 3);
  EXPECT_EQ(json["summary"]["irreversible"], 2);
  EXPECT_EQ(json["later_steps"].size(), 5U);
  EXPECT_EQ(render::approval_question(plan),
            "Apply these 9 steps (2 irreversible) to " + plan.cluster + "? [y/N] ");
  expect_exact_forecast(lab, 2);
}

TEST(UpgradeTotals, count_open_vswitch_which_follows_the_conversions) {
  Lab lab = before_upgrade();
  lab.desired.packages.ovs = "4.0";
  expect_exact_forecast(lab, 2);
}

TEST(UpgradeTotals, count_the_conversions_when_the_last_nodes_are_upgraded) {
  Lab lab = before_upgrade();
  lab.desired.options.scope.only = {"n1", "n4"};
  expect_exact_forecast(lab, 0);
  lab.desired.options.scope = {};
  expect_exact_forecast(lab, 2);
}

TEST(UpgradeTotals, count_the_conversions_only_if_an_unreachable_node_is_left_behind) {
  Lab lab = before_upgrade();
  lab.cluster.power_off("n4");
  lab.cluster.settle();
  EXPECT_EQ(lab.plan().plan.later, LaterRounds{});
  lab.desired.options.convert_without = {"n4"};
  EXPECT_EQ(summarize(lab.plan().plan).irreversible, 2U);
}

TEST(UpgradeTotals, count_nothing_that_waits_for_a_canary_to_soak) {
  Lab lab = before_upgrade();
  lab.desired.rollout.canary = {"n4"};
  lab.desired.rollout.soak = "10m";
  lab.cluster.host("n4").files["/proc/uptime"].content = "100.25 1.5\n";
  expect_exact_forecast(lab, 0);
}

TEST(PlanTotals, are_called_a_minimum_if_the_next_round_cannot_be_predicted) {
  Lab lab = Story{.name = "", .first = deployment(1), .then = deployment(1)}.begin();
  lab.cluster.by_hand("n1", {"ovn-ovsdb-server-nb.service", UnitVerb::stop});
  const Plan plan = lab.plan().plan;
  EXPECT_THAT(render::plan_markdown(plan, {}, 60000), HasSubstr("The totals are a minimum"));
  EXPECT_EQ(planfile::plan_json(plan, {})["totals_incomplete"], true);
  EXPECT_THAT(render::approval_question(plan), HasSubstr("and possibly more"));
}

/// The plan that restarts each ovn-northd, where these nodes report an active one.
Plan plan_with_active_northd(Lab& lab, const std::vector<HostName>& active) {
  lab.apply();
  engine::Planned planned = lab.plan();
  for (const HostName& node : active)
    planned.facts.set({node, resources::northd_status_look()}, Seen(TextSeen{"Status: active\n"}));
  return planner::make_plan(planned.desired, planned.facts, lab.cluster.random()).value();
}

TEST(UpgradeOrder, is_planned_while_several_northd_report_active) {
  Lab lab = before_upgrade();
  const Plan plan = plan_with_active_northd(lab, {"n1", "n2"});
  EXPECT_EQ(plan.deferred(), 0U) << ::testing::PrintToString(changes_of(plan));
  EXPECT_THAT(plan.steps, Contains(::testing::Field(&Step::id, "northd/n2:run")));
}

TEST(UpgradeOrder, is_planned_while_a_central_node_is_in_maintenance) {
  Lab lab = before_upgrade();
  lab.desired.nodes.at("n3").state = "maintenance";
  EXPECT_THAT(changes_of(plan_with_active_northd(lab, {"n1"})), Not(Contains(HasSubstr("no safe order"))));
}

doctor::Examination plan_check(Lab& lab) {
  const engine::Planned planned = lab.plan();
  return doctor::judge_plan(engine::pending(planned.desired, planned.facts, lab.cluster.random()));
}

TEST(PausedUpgrade, is_reported_by_doctor_with_what_it_waits_for) {
  Lab lab = before_upgrade();
  lab.desired.options.scope.only = {"n1", "n4"};
  apply_in_rounds(lab);
  lab.desired.options.scope = {};
  for (const std::string source : {"apt", "none"}) {
    lab.desired.packages.source = source;
    const doctor::Examination check = plan_check(lab);
    // With apt, kiln itself can upgrade n2 and n3, so those changes are pending.
    EXPECT_EQ(check.verdict(), source == "apt" ? Health::warn : Health::pass) << source;
    EXPECT_THAT(check.notes, Contains(HasSubstr("OVN 26.03 must first be installed on n2, n3"))) << source;
  }
}

TEST(PausedUpgrade, does_not_hide_a_node_whose_schema_files_cannot_be_read) {
  Lab lab = before_upgrade();
  lab.apply();
  lab.cluster.faults().hide({"n2", ReleaseLook{}});
  EXPECT_EQ(plan_check(lab).verdict(), Health::unknown);
  const Plan plan = lab.plan().plan;
  EXPECT_EQ(summarize(plan).irreversible, 0U);
  ASSERT_EQ(plan.readiness.size(), 4U);
  EXPECT_EQ(plan.readiness[1].why_not, "not ready");
  EXPECT_THAT(plan.readiness[1].next, HasSubstr("exit code 1")) << "the reason that the host gave";
}

}  // namespace
}  // namespace kiln::test::upgrade_report_test

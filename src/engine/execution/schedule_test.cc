#include "engine/execution/schedule.h"

#include <gtest/gtest.h>

namespace kiln::engine {
namespace {

Plan diamond(const std::string& pool) {
  Plan plan;
  for (const char* id : {"a", "b", "c", "d"}) {
    Step step;
    step.id = id;
    plan.steps.push_back(step);
  }
  plan.steps[1].needs = plan.steps[2].needs = {{"a", "x"}};
  plan.steps[1].pool = plan.steps[2].pool = pool;
  plan.steps[3].needs = {{"b", "x"}, {"c", "x"}};
  return plan;
}

TEST(Schedule, starts_what_has_all_it_needs_in_the_order_of_the_plan) {
  const Plan plan = diamond("");
  Schedule schedule(plan);
  EXPECT_EQ(schedule.next(), 0U);
  EXPECT_EQ(schedule.next(), std::nullopt);
  schedule.end(0, true);
  EXPECT_EQ(schedule.next(), 1U);
  EXPECT_EQ(schedule.next(), 2U);
  schedule.end(2, true);
  EXPECT_EQ(schedule.next(), std::nullopt);
  schedule.end(1, true);
  EXPECT_EQ(schedule.next(), 3U);
}

TEST(Schedule, a_pool_runs_one_at_a_time) {
  const Plan plan = diamond("raft/nb");
  Schedule schedule(plan);
  schedule.next();
  schedule.end(0, true);
  EXPECT_EQ(schedule.next(), 1U);
  EXPECT_EQ(schedule.next(), std::nullopt);
  schedule.end(1, false);
  EXPECT_EQ(schedule.next(), 2U);
}

/// Hosts a, b and c have two steps each: 0 and 3, 1 and 4, 2 and 5.
Plan three_chassis(const PoolLimits& limits) {
  Plan plan;
  for (const std::string id : {"a1", "b1", "c1", "a2", "b2", "c2"}) {
    Step& step = plan.steps.emplace_back();
    step.id = id;
    step.host = id.substr(0, 1);
    step.pool = kChassisRolloutPool;
    step.pool_limits = limits;
    if (id.ends_with('2')) step.needs = {{step.host + '1', "x"}};
  }
  return plan;
}

TEST(Schedule, a_chassis_keeps_its_place_in_a_rollout_until_its_last_step) {
  const Plan plan = three_chassis({.depth = 1});
  Schedule schedule(plan);
  for (const std::size_t step : {0U, 3U, 1U, 4U, 2U, 5U}) {
    EXPECT_EQ(schedule.next(), step);
    EXPECT_EQ(schedule.next(), std::nullopt);
    schedule.end(step, true);
  }
}

TEST(Schedule, a_chassis_that_has_begun_finishes_after_a_rollout_stops) {
  const Plan plan = three_chassis({.depth = 2, .max_failed = 0});
  Schedule schedule(plan);
  EXPECT_EQ(schedule.next(), 0U);
  EXPECT_EQ(schedule.next(), 1U);
  EXPECT_EQ(schedule.next(), std::nullopt);
  EXPECT_EQ(schedule.end(0, false).size(), 3U);
  schedule.end(1, true);
  EXPECT_EQ(schedule.next(), 4U);
  EXPECT_EQ(schedule.next(), std::nullopt);
}

TEST(Schedule, names_the_step_that_failed_for_all_that_can_no_longer_run) {
  const Plan plan = diamond("");
  Schedule schedule(plan);
  schedule.next();
  const auto skipped = schedule.end(0, false);
  ASSERT_EQ(skipped.size(), 3U);
  for (const Schedule::Skipped& one : skipped) EXPECT_EQ(one.because, 0U);
  EXPECT_EQ(schedule.next(), std::nullopt);
}

TEST(Schedule, a_pool_runs_as_many_as_it_is_deep_until_too_many_have_failed) {
  Plan plan;
  for (const char* id : {"a", "b", "c", "d", "e"}) {
    Step& step = plan.steps.emplace_back();
    step.id = id;
    step.pool = "rollout";
    step.pool_limits = {.depth = 2, .max_failed = 1};
  }
  Schedule schedule(plan);
  EXPECT_EQ(schedule.next(), 0U);
  EXPECT_EQ(schedule.next(), 1U);
  EXPECT_EQ(schedule.next(), std::nullopt);
  EXPECT_TRUE(schedule.end(0, false).empty());
  EXPECT_EQ(schedule.next(), 2U);
  const auto skipped = schedule.end(2, false);
  ASSERT_EQ(skipped.size(), 2U) << "what runs comes to its end";
  EXPECT_EQ(skipped.front().step, 3U);
  schedule.end(1, true);
  EXPECT_EQ(schedule.next(), std::nullopt);
}

}  // namespace
}  // namespace kiln::engine

#include "checks/placement/seating_plan.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <optional>
#include <vector>

namespace kiln::checks::seating_plan_test {
namespace {

using Chosen = std::vector<std::size_t>;

Chosen names_of(const std::optional<SeatingPlan::Seated>& seated) {
  return seated ? seated->names : Chosen();
}
SeatingPlan::Choices one_node() {
  return {{0, 1}};
}
SeatingPlan::Choices two_nodes() {
  return {{0, 1}, {0, 1}};
}

TEST(SeatingPlan, TheSameEndsCannotBeTogetherAndApart) {
  const Seats current;
  SeatingPlan plan(current, true);
  EXPECT_TRUE(plan.add({{{"a"}, 0}, {{"b"}, 1}}, two_nodes()));
  EXPECT_EQ(plan.seats(), (Seats{{"a", 0}, {"b", 1}}));
  EXPECT_FALSE(plan.add({{{"a"}, 0}, {{"b"}, 0}}, one_node()));
  EXPECT_EQ(names_of(plan.add({{{"a"}, 0}, {{"b", "c"}, 0}}, one_node())), (Chosen{0, 1}));
  EXPECT_EQ(plan.seats(), (Seats{{"a", 0}, {"b", 1}, {"c", 0}}));
}

TEST(SeatingPlan, APortMovesOnlyIfItMayAndNoOtherCanStandIn) {
  const Seats current{{"a", 0}, {"b", 0}};
  EXPECT_FALSE(SeatingPlan(current, false).add({{{"a"}, 0}, {{"b"}, 1}}, two_nodes()));
  EXPECT_TRUE(SeatingPlan(current, true).add({{{"a"}, 0}, {{"b"}, 1}}, two_nodes()));
  EXPECT_EQ(names_of(SeatingPlan(current, true).add({{{"a"}, 0}, {{"b", "c"}, 1}}, two_nodes())),
            (Chosen{0, 1}));
}

TEST(SeatingPlan, OnePortIsNotBothEnds) {
  const Seats current;
  EXPECT_EQ(names_of(SeatingPlan(current, true).add({{{"a", "b"}, 0}, {{"a", "b"}, 0}}, one_node())),
            (Chosen{0, 1}));
}

TEST(SeatingPlan, AStandInLeavesAPortToTheNeedThatHasNoOther) {
  const Seats current{{"a", 1}, {"b", 0}};
  EXPECT_EQ(names_of(SeatingPlan(current, true).add({{{"a", "b"}, 0}, {{"b"}, 0}}, {{0}})), (Chosen{0, 0}));
}

TEST(SeatingPlan, AGatewayStaysWhereItIs) {
  const Seats current{{"a", 1}, {"gateway", 1}};
  SeatingPlan plan(current, true);
  EXPECT_TRUE(plan.add({{{"a"}, 1}, {{"gateway"}, 0, true}}, two_nodes()));
  EXPECT_EQ(plan.seats(), (Seats{{"a", 0}, {"gateway", 1}}));
}

TEST(SeatingPlan, ANodeWithoutPortsGetsAChassisOfItsOwn) {
  const Seats current{{"a", 0}};
  const auto seated = SeatingPlan(current, false).add({{{"a"}, 1}}, two_nodes());
  EXPECT_EQ(seated.value_or(SeatingPlan::Seated{}).chassis, (Chosen{1, 0}));
}

}  // namespace
}  // namespace kiln::checks::seating_plan_test

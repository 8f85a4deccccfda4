#include "planner/order.h"

#include <gtest/gtest.h>

#include "planner/compose.h"
#include "planner/resource_for_test.h"

namespace kiln::planner::order_test {
namespace {

/// "id < need (reason), need (reason)" for each step in the order of the plan.
std::string shape(const std::vector<Step>& steps) {
  std::string text;
  for (const Step& step : steps) {
    text += step.id;
    std::string between = " < ";
    for (const StepNeed& need : step.needs) {
      text += between + need.step + " (" + need.reason + ')';
      between = ", ";
    }
    text += '\n';
  }
  return text;
}

std::string plan_of(const resources::Resources& resources) {
  FixedRandom random;
  const auto plan = compose_graph(make_graph(resources), {}, random);
  return plan ? shape(plan->steps) : plan.error().text();
}

TEST(Order, steps_of_a_resource_are_a_chain_and_who_needs_it_waits_for_the_last) {
  resources::Resources resources;
  FakeResource& member = add(resources, "database", "n1");
  member.stated_steps = {member.step("create"), member.step("start")};
  add(resources, "listener", "nb").stated_needs = {{member.id(), "all members are there"}};
  EXPECT_EQ(plan_of(resources),
            "database/n1:create\n"
            "database/n1:start < database/n1:create (the steps of one resource run in order)\n"
            "listener/nb:do < database/n1:start (all members are there)\n");
}

// All listen, then each tries all others: no order of the resources would do.
TEST(Order, two_may_each_wait_for_a_step_of_the_other) {
  resources::Resources resources;
  for (const char* name : {"a", "b"}) {
    FakeResource& one = add(resources, "k", name);
    one.stated_steps = {one.step("listen"), one.step("try")};
    for (const char* other : {"a", "b", "none"})
      if (std::string_view(other) != name)
        one.stated_needs.push_back({.resource = {"k", other},
                                    .reason = "it listens",
                                    .step = "try",
                                    .until = "listen",
                                    .mutual = true});
  }
  EXPECT_EQ(plan_of(resources),
            "k/a:listen\n"
            "k/b:listen\n"
            "k/a:try < k/a:listen (the steps of one resource run in order), k/b:listen (it listens)\n"
            "k/b:try < k/a:listen (it listens), k/b:listen (the steps of one resource run in order)\n");
}

TEST(Order, waits_through_resources_that_do_not_change) {
  resources::Resources resources;
  add(resources, "k", "a");
  FakeResource& unchanged = add(resources, "k", "b");
  unchanged.observation = *unchanged.wanted_state;
  unchanged.stated_needs = {{{"k", "a"}, "a before b"}};
  FakeResource& as_well = add(resources, "k", "c");
  as_well.observation = *as_well.wanted_state;
  as_well.stated_needs = {{{"k", "b"}, "b before c"}};
  add(resources, "k", "d").stated_needs = {{{"k", "c"}, "c before d"}};
  EXPECT_EQ(plan_of(resources), "k/a:do\nk/d:do < k/a:do (c before d (through k/c))\n");
}

TEST(Order, leaves_out_what_another_edge_implies) {
  resources::Resources resources;
  add(resources, "database", "n1");
  add(resources, "database", "n2").stated_needs = {{{"database", "n1"}, "one at a time"}};
  add(resources, "database", "n3").stated_needs = {{{"database", "n2"}, "one at a time"}};
  add(resources, "northd", "n1").stated_needs = {{{"database", "n1"}, "all members"},
                                                 {{"database", "n2"}, "all members"},
                                                 {{"database", "n3"}, "all members"}};
  EXPECT_EQ(plan_of(resources),
            "database/n1:do\n"
            "database/n2:do < database/n1:do (one at a time)\n"
            "database/n3:do < database/n2:do (one at a time)\n"
            "northd/n1:do < database/n3:do (all members)\n");
}

/// A thing that moves: made in its new place, then taken from the old one, then put to work.
struct Moving {
  resources::Resources resources;
  FakeResource& comes = add(resources, "k", "comes");
  FakeResource& goes = add(resources, "k", "goes");

  Moving() {
    comes.stated_steps = {comes.step("make"), comes.step("start")};
    comes.stated_needs = {
        {.resource = goes.id(), .reason = "one at a time", .step = "start", .until = "stop"}};
    goes.stated_steps = {goes.step("stop"), goes.step("clear")};
    goes.stated_needs = {{.resource = comes.id(),
                          .reason = "its new place is ready",
                          .step = "stop",
                          .until = "make",
                          .mutual = true}};
  }
};

TEST(Order, two_that_need_each_other_do_so_by_their_steps) {
  EXPECT_EQ(plan_of(Moving().resources),
            "k/comes:make\n"
            "k/goes:stop < k/comes:make (its new place is ready)\n"
            "k/comes:start < k/comes:make (the steps of one resource run in order), k/goes:stop (one at a "
            "time)\n"
            "k/goes:clear < k/goes:stop (the steps of one resource run in order)\n");
}

TEST(Order, of_two_that_need_each_other_the_weaker_need_gives_way_to_a_circle) {
  Moving moving;
  // What comes waits for something that waits for what goes.
  add(moving.resources, "k", "between").stated_needs = {{{"k", "goes"}, "after it"}};
  moving.comes.stated_needs.push_back({{"k", "between"}, "after that"});
  EXPECT_EQ(plan_of(moving.resources),
            "k/goes:stop\n"
            "k/goes:clear < k/goes:stop (the steps of one resource run in order)\n"
            "k/between:do < k/goes:clear (after it)\n"
            "k/comes:make < k/between:do (after that)\n"
            "k/comes:start < k/comes:make (the steps of one resource run in order)\n");
}

TEST(Order, a_need_of_a_step_that_is_not_there_is_one_of_the_whole) {
  resources::Resources resources;
  FakeResource& first = add(resources, "k", "a");
  first.stated_steps = {first.step("one"), first.step("two")};
  add(resources, "k", "b").stated_needs = {
      {.resource = {"k", "a"}, .reason = "after it", .step = "port", .until = "release"}};
  EXPECT_EQ(plan_of(resources),
            "k/a:one\n"
            "k/a:two < k/a:one (the steps of one resource run in order)\n"
            "k/b:do < k/a:two (after it)\n");
}

TEST(Order, of_two_that_need_each_other_none_is_done_alone) {
  Moving without_place;
  without_place.comes.refuses = "not now";
  EXPECT_EQ(plan_of(without_place.resources), "");
  Moving held;
  held.goes.refuses = "not now";
  EXPECT_EQ(plan_of(held.resources), "");
}

TEST(Order, removals_order_by_their_own_needs) {
  resources::Resources resources;
  FakeResource& lost = add(resources, "chassis", "gone");
  lost.wanted_state = std::nullopt;
  lost.observation = State{{"name", std::string("gone")}};
  lost.stated_needs = {{{"workload", "w"}, "its workload has moved"}};
  add(resources, "workload", "w");
  EXPECT_EQ(plan_of(resources), "workload/w:do\nchassis/gone:do < workload/w:do (its workload has moved)\n");
}

TEST(Order, is_by_depth_then_id_however_resources_come) {
  resources::Resources resources;
  add(resources, "k", "d").stated_needs = {{{"k", "z"}, "z"}};
  add(resources, "k", "z");
  add(resources, "k", "a");
  EXPECT_EQ(plan_of(resources), "k/a:do\nk/z:do\nk/d:do < k/z:do (z)\n");
}

TEST(Order, numbers_in_ids_count_as_numbers) {
  resources::Resources resources;
  for (const char* name : {"n10", "n2", "n1", "n", "m3", "n2/a"}) add(resources, "k", name);
  EXPECT_EQ(plan_of(resources), "k/m3:do\nk/n1:do\nk/n2/a:do\nk/n2:do\nk/n10:do\nk/n:do\n");
}

}  // namespace
}  // namespace kiln::planner::order_test

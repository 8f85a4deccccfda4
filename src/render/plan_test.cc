#include <gmock/gmock.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "base/text.h"
#include "planfile/plan_json.h"
#include "render/document/draw.h"
#include "render/golden_for_test.h"
#include "render/line.h"
#include "render/plan/notices.h"
#include "render/plan/plan_text.h"
#include "render/put_off.h"
#include "render/samples_for_test.h"
#include "render/schema_for_test.h"

namespace kiln::render {
namespace {

Style utf8(std::size_t width) {
  return {false, true, width};
}

std::size_t widest_line(const std::string& text) {
  std::size_t widest = 0;
  for (const std::string& line : split(text, '\n')) widest = std::max(widest, width_of(line));
  return widest;
}

}  // namespace

TEST(PlanText, bring_up_of_three_nodes_on_80_columns) {
  expect_golden("plan/bring-up/80.txt", plan_text(samples::bring_up(), samples::all_of(3), utf8(80), false));
}

TEST(PlanText, bring_up_of_three_nodes_on_200_columns) {
  expect_golden("plan/bring-up/200.txt",
                plan_text(samples::bring_up(), samples::all_of(3), utf8(200), false));
}

TEST(PlanText, verbose_shows_every_step_and_action) {
  expect_golden("plan/bring-up/verbose.txt",
                plan_text(samples::bring_up(), samples::all_of(3), utf8(80), true));
}

TEST(PlanText, drift_with_deferrals_a_removal_and_long_values) {
  expect_golden("plan/drift/80.txt", plan_text(samples::drift(), {3, {"n3"}}, utf8(80), false));
  expect_golden("plan/drift/verbose-ascii.txt", plan_text(samples::drift(), {3, {"n3"}}, {}, true));
}

TEST(PlanText, colours_add_nothing_to_the_words) {
  Style colored = utf8(80);
  colored.color = true;
  const std::string text = plan_text(samples::drift(), {3, {"n3"}}, colored, false);
  expect_golden("plan/drift/color.txt", text);
}

TEST(PlanText, one_host_one_step) {
  expect_golden("plan/one-host/80.txt", plan_text(samples::one_host(), samples::all_of(1), utf8(80), false));
}

TEST(PlanText, shows_of_many_alike_the_first_by_number_and_all_where_that_is_asked_for) {
  Plan plan;
  for (const int number : {1, 10, 11, 12, 2, 3, 4, 5, 6, 7, 8, 9}) {
    Change change;
    change.id = {"logical-switch-port", "ls1/vm" + std::to_string(number)};
    change.host = kCluster;
    change.verb = Verb::create;
    change.attributes.push_back(
        {"addresses", std::nullopt, std::set<std::string>{"02:ac:10:ff:00:11 172.16.255.11"}, {}});
    change.span = {"kiln.toml", 10 + number, 1, 10, 2};
    plan.changes.push_back(change);
  }
  const std::string line = "02:ac:10:ff:00:11 172.16.255.11\n";
  const std::string in_short = plan_text(plan, samples::all_of(3), utf8(80), false);
  EXPECT_THAT(in_short, ::testing::HasSubstr("  + cluster  12 logical-switch-port resources:\n"
                                             "               ls1/vm1   kiln.toml:11  " +
                                             line + "               ls1/vm2   kiln.toml:12  " + line));
  EXPECT_THAT(in_short, ::testing::HasSubstr("ls1/vm10  kiln.toml:20  " + line +
                                             "               and 2 more (--full or -v lists them)\n"));
  const std::string full = plan_text(plan, samples::all_of(3), utf8(80), false, true);
  EXPECT_THAT(full, ::testing::HasSubstr("ls1/vm12  kiln.toml:22  " + line + "\n"));
  EXPECT_THAT(full, ::testing::Not(::testing::HasSubstr("more")));
}

TEST(PlanText, steps_with_the_same_reasons_are_told_together_whatever_the_order) {
  Plan plan = samples::one_host();
  const auto add = [&plan](const char* id, const char* host, std::vector<StepNeed> needs) {
    Step step = plan.steps.front();
    step.id = id;
    step.host = host;
    step.title = "start ovn-controller";
    step.needs = std::move(needs);
    plan.steps.push_back(step);
  };
  const std::string first = plan.steps.front().id;
  add("b1", "n1", {{first, "the bridge is there"}, {first, "its packages are there"}});
  add("b2", "n2", {{first, "its packages are there"}, {first, "the bridge is there"}});
  EXPECT_THAT(plan_text(plan, samples::all_of(3), utf8(80), false),
              ::testing::HasSubstr("after 1, because the bridge is there; its packages are there:\n"
                                   "         n1, n2  start ovn-controller\n"));
}

TEST(PlanText, what_puts_off_several_hosts_is_told_once_below_them) {
  Plan plan;
  const auto put_off = [&plan](const char* kind, const char* host, const char* why) {
    Change change;
    change.id = {kind, host};
    change.host = host;
    change.verb = Verb::defer;
    change.why = why;
    plan.changes.push_back(std::move(change));
  };
  put_off("chassis", "n1", "no leader");
  put_off("chassis", "n2", "no leader");
  const auto shown = [&] { return plan_text(plan, samples::all_of(2), utf8(80), false); };
  EXPECT_THAT(shown(),
              ::testing::HasSubstr("  ! n1  chassis/n1\n  ! n2  chassis/n2\n      deferred: no leader\n"));
  put_off("client", "n1", "no leader");
  put_off("client", "n2", "no leader");
  put_off("mark", "n2", "no room");
  EXPECT_THAT(shown(),
              ::testing::HasSubstr("  ! n1 and n2: 4 resources (-v lists them)\n      deferred: no leader\n"
                                   "  ! n2  mark/n2\n      deferred: no room\n"));
}

TEST(PutOffText, tells_of_each_host_the_cause_and_not_what_waits_for_it) {
  Plan plan;
  for (const auto& [kind, why] : {std::pair{"northd", "waits for schema/nb: n2 comes first"},
                                  {"packages", "n4 has run it for 5s of 10m: apply again in 10m"}}) {
    Change change;
    change.id = {kind, "n1"};
    change.host = "n1";
    change.verb = Verb::defer;
    change.why = why;
    change.waits = change.id.kind == kNorthdKind;
    plan.changes.push_back(std::move(change));
  }
  EXPECT_EQ(put_off_text(plan, utf8(120)),
            "2 changes were deferred:\n"
            "  ! n1: packages/n1 and 1 more: n4 has run it for 5s of 10m: apply again in 10m\n");
}

TEST(PlanText, explains_the_tags_that_occur) {
  Plan plan = samples::one_host();
  const auto shown = [&](bool verbose = false) {
    return plan_text(plan, samples::all_of(1), utf8(80), verbose);
  };
  EXPECT_THAT(shown(), ::testing::Not(::testing::HasSubstr("[")));
  plan.steps[0].risk = Risk::data_plane;
  EXPECT_THAT(shown(), ::testing::HasSubstr("\n  May interrupt traffic [data-plane]:\n"));
  EXPECT_THAT(shown(true),
              ::testing::HasSubstr("\n\n  [data-plane]    workloads on this host may lose packets"));
  EXPECT_THAT(shown(true), ::testing::Not(::testing::HasSubstr("[quorum]")));
  plan.steps[0].irreversible = true;
  EXPECT_THAT(shown(), ::testing::HasSubstr(" and cannot be undone [data-plane, irreversible]:\n"));
  EXPECT_THAT(shown(true), ::testing::HasSubstr("\n  [irreversible]  "));
}

TEST(PlanText, counts_what_others_have_and_names_what_is_on_kilns_own) {
  const std::vector<Beside> beside{{"ACL", "of ls1: drop", true},
                                   {"ACL", "of theirs: drop", false},
                                   {"logical switch", "theirs", false},
                                   {"logical switch", "more\x1b[2J", false}};
  EXPECT_EQ(
      draw_text(beside_section(beside, false), utf8(80)),
      "unmanaged: 2 ACLs, 2 logical switches (-v lists them)\n  on a managed object: ACL of ls1: drop\n");
  EXPECT_EQ(draw_text(beside_section(beside, true), utf8(80)),
            "unmanaged: 2 ACLs, 2 logical switches\n  on a managed object: ACL of ls1: drop\n"
            "  ACL of theirs: drop\n  logical switch theirs\n  logical switch more\\x1b[2J\n");
  EXPECT_EQ(draw_text(beside_section({}, true), utf8(80)), "");
  const std::vector<Beside> many(10, {"ACL", "of ls1", true});
  EXPECT_NE(draw_text(beside_section(many, false), utf8(80)).find("and 2 more on managed objects\n"),
            std::string::npos);
}

TEST(PlanText, names_the_release_notes_that_touch_the_deployment) {
  const std::vector<ReleaseNote> notes{
      {"OVN 24.09", "removed", "`a` is ignored", "NEWS", {"a of n1", "a of n2", "a of n3", "a of n4"}},
      {"OVN 25.03", "changed", "it is otherwise", "NEWS", {}}};
  EXPECT_EQ(draw_text(release_notes_section(notes, false), utf8(100)),
            "release notes: 1 of 2 affects this deployment (-v lists the others)\n"
            "  ! OVN 24.09, removed: `a` is ignored (affects: a of n1, a of n2, a of n3, 1 more)\n");
  EXPECT_EQ(draw_text(release_notes_section(notes, true), utf8(100)),
            "release notes: 1 of 2 affects this deployment\n"
            "  ! OVN 24.09, removed: `a` is ignored (affects: a of n1, a of n2, a of n3, a of n4)\n"
            "  OVN 25.03, changed: it is otherwise\n");
  EXPECT_EQ(draw_text(release_notes_section({}, true), utf8(100)), "");
}

TEST(PlanText, says_when_there_is_nothing_to_do) {
  EXPECT_EQ(plan_text(samples::nothing(), samples::all_of(3), utf8(80), false),
            "no changes: 83 resources are up to date, 3 of 3 hosts reachable\n");
}

TEST(PlanText, a_set_that_no_line_holds_is_shown_by_what_goes_and_what_comes) {
  Plan plan = samples::one_host();
  plan.changes.resize(1);
  plan.changes[0].verb = Verb::update;
  plan.changes[0].attributes = {
      {.path = "ovn-remote",
       .from = std::set<std::string>{"ssl:10.252.0.11:6642", "ssl:10.252.0.12:6642", "ssl:10.252.0.13:6642"},
       .to = std::set<std::string>{"ssl:10.252.0.12:6642", "ssl:10.252.0.13:6642", "ssl:10.252.0.14:6642"},
       .span = {}}};
  EXPECT_THAT(plan_text(plan, samples::all_of(1), utf8(80), false),
              ::testing::HasSubstr("      ovn-remote\n"
                                   "        - ssl:10.252.0.11:6642\n"
                                   "        + ssl:10.252.0.14:6642\n"));
}

TEST(PlanText, of_a_list_in_an_argument_it_shows_what_goes_and_what_comes) {
  Plan plan = samples::one_host();
  plan.changes.resize(1);
  plan.changes[0].verb = Verb::update;
  const std::string before = "ovn-northd --ovnnb-db=ssl:10.252.0.11:6641,ssl:10.252.0.12:6641 -vfile:off";
  const std::string after = "ovn-northd --ovnnb-db=ssl:10.252.0.11:6641,ssl:10.252.0.13:6641 -vfile:off";
  plan.changes[0].attributes = {{.path = "arguments", .from = before, .to = after, .span = {}}};
  EXPECT_THAT(plan_text(plan, samples::all_of(1), utf8(80), false),
              ::testing::HasSubstr("      arguments\n"
                                   "        - ssl:10.252.0.12:6641\n"
                                   "        + ssl:10.252.0.13:6641\n"));
  // Words are not a list.
  plan.changes[0].attributes[0].from = std::string(90, 'a') + ", which is there";
  plan.changes[0].attributes[0].to = std::string(90, 'b') + ", which is there";
  EXPECT_THAT(plan_text(plan, samples::all_of(1), utf8(80), false),
              ::testing::Not(::testing::HasSubstr("        - a")));
  plan.changes[0].attributes[0].from = before;
  // Only the order differs.
  plan.changes[0].attributes[0].to =
      "ovn-northd -vfile:off --ovnnb-db=ssl:10.252.0.11:6641,ssl:10.252.0.12:6641";
  EXPECT_THAT(plan_text(plan, samples::all_of(1), utf8(80), false),
              ::testing::HasSubstr("→ ovn-northd -vfile"));
}

TEST(PlanText, no_line_is_wider_than_the_terminal) {
  for (const std::size_t width : {60U, 80U, 132U})
    for (const bool verbose : {false, true})
      for (const Plan& plan : {samples::bring_up(), samples::drift()})
        EXPECT_LE(widest_line(plan_text(plan, {3, {"n3"}}, utf8(width), verbose)), width);
}

TEST(PlanSummary, waves_follow_the_longest_path) {
  Plan plan;
  plan.steps.resize(3);
  plan.steps[0].id = "a";
  plan.steps[1].id = "b";
  plan.steps[1].needs = {{"a", ""}};
  plan.steps[2].id = "c";
  plan.steps[2].needs = {{"a", ""}, {"b", ""}, {"not-in-the-plan", ""}};
  EXPECT_EQ(waves(plan), (std::vector<std::size_t>{0, 1, 2}));
}

TEST(PlanJson, drift_whole) {
  expect_golden("plan/drift/plan.json", json_text(planfile::plan_json(samples::drift(), {3, {"n3"}})));
}

TEST(PlanJson, every_sample_fits_the_published_schema) {
  for (const Plan& plan : {samples::bring_up(), samples::drift(), samples::one_host(), samples::nothing()})
    EXPECT_EQ(schema_problems("schemas/plan.schema.json", planfile::plan_json(plan, {3, {"n3"}})), "");
}

TEST(PlanJson, the_schema_refuses_what_it_should) {
  nlohmann::json plan = planfile::plan_json(samples::one_host(), {1, {}});
  plan["steps"][0]["risk"] = "some";
  EXPECT_NE(schema_problems("schemas/plan.schema.json", plan), "");
}

}  // namespace kiln::render

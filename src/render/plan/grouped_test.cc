#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "planfile/plan_json.h"
#include "planner/chain_reason.h"
#include "planner/since.h"
#include "render/golden_for_test.h"
#include "render/line.h"
#include "render/plan/plan_text.h"
#include "render/plan_markdown.h"
#include "render/samples_for_test.h"

namespace kiln::render::plan_grouped_test {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

/// Adds a change and a step for it.
Step& add(Plan& plan, const HostName& host, const ResourceId& id, Verb verb, const std::string& title,
          std::vector<AttributeChange> attributes = {}) {
  plan.changes.push_back({id, host, verb, std::move(attributes), "", {"kiln.toml", 7, 1, 7, 2}});
  Step& step = plan.steps.emplace_back();
  step.id = id.text() + ":step";
  step.resources = {id};
  step.host = host;
  step.title = title;
  return step;
}

std::vector<HostName> numbered(int count) {
  std::vector<HostName> nodes;
  for (int number = 1; number <= count; ++number) nodes.push_back(fmt::format("n{}", number));
  return nodes;
}

/// A chassis and a workload on every node, and databases on the first three.
Plan first_plan(const std::vector<HostName>& nodes) {
  Plan plan;
  plan.cluster = "edge";
  plan.id = "3f9a12c0de77";
  for (std::size_t at = 0; at < nodes.size(); ++at) {
    const HostName& node = nodes[at];
    const std::string workload = fmt::format("vm{}", at + 1);
    add(plan, node, {"openvswitch", node}, Verb::create, "start Open vSwitch").risk = Risk::data_plane;
    add(plan, node, {"chassis", node}, Verb::create, "configure ovn-controller");
    add(plan, node, {"certificate", node + "/ovn-controller"}, Verb::create, "issue a certificate");
    add(plan, node, {"workload", workload}, Verb::create, "attach " + workload);
    add(plan, kCluster, {"logical-switch-port", "ls1/" + workload}, Verb::create, "write 1 row");
    if (at >= 3) continue;
    for (const std::string database : {"nb", "sb"}) {
      Step& step = add(plan, node, {"database", node + '/' + database}, Verb::create, "join " + database);
      step.risk = Risk::quorum;
      step.irreversible = true;
    }
  }
  return plan;
}

std::string shown(const Plan& plan, std::size_t hosts = 50, bool verbose = false, bool full = false) {
  return plan_text(plan, samples::all_of(hosts), {false, true, 100}, verbose, full);
}

AttributeChange differs(const std::string& path, const std::string& from, const std::string& to) {
  return {path, from, to, {"kiln.toml", 9, 1, 9, 2}};
}

TEST(GroupedPlan, has_one_row_for_identical_changes_on_fifty_nodes) {
  const std::string text = shown(first_plan(numbered(50)));
  expect_golden("plan/grouped/fifty.txt", text);
  EXPECT_THAT(text, HasSubstr("  n1..n50  + chassis, openvswitch\n"));
  EXPECT_THAT(text, HasSubstr("  n1..n50  + workload: vm1..vm50\n"));
  EXPECT_THAT(text, HasSubstr("  n1..n3   + database: nb, sb\n"));
  EXPECT_LE(std::ranges::count(text, '\n'), 40);
}

TEST(GroupedPlan, is_listed_in_full_on_request) {
  const Plan plan = first_plan(numbered(50));
  for (const std::string& text : {shown(plan, 50, true), shown(plan, 50, false, true)}) {
    EXPECT_THAT(text, HasSubstr("Risks:\n"));
    EXPECT_THAT(text, HasSubstr("can run in parallel"));
    EXPECT_THAT(text, HasSubstr("workload/vm37"));
    EXPECT_THAT(text, HasSubstr("attach vm37"));
  }
}

TEST(GroupedPlan, names_nodes_without_numbers_within_the_width) {
  std::vector<HostName> nodes;
  for (char letter = 'a'; letter <= 'z'; ++letter) nodes.push_back(std::string("host-") + letter);
  const Plan plan = first_plan(nodes);
  EXPECT_THAT(shown(plan, 26), HasSubstr("  all 26 nodes  + chassis, openvswitch\n"));
  const std::string text = shown(plan, 27);
  for (const HostName& node : nodes) EXPECT_THAT(text.substr(0, text.find("Changes")), HasSubstr(node));
  for (const std::string& line : split(text, '\n')) EXPECT_LE(width_of(line), 100U) << line;
}

TEST(GroupedPlan, shows_the_values_of_an_update_once_for_all_nodes_that_share_them) {
  Plan plan;
  for (const HostName& node : numbered(50))
    add(plan, node, {"chassis", node}, Verb::update, "configure ovn-controller",
        {differs("probe", node == "n7" ? "1" : "5", "60")});
  const std::string text = shown(plan);
  EXPECT_THAT(text, HasSubstr("  n1..n6, n8..n50  ~ chassis\n      probe  5 → 60  kiln.toml:9\n"
                              "  n7               ~ chassis/n7\n      probe  1 → 60  kiln.toml:9\n"));
  EXPECT_THAT(text, HasSubstr("  n1..n50  configure ovn-controller\n"));
}

TEST(GroupedPlan, groups_updates_that_differ_only_in_the_name_of_their_node) {
  Plan plan;
  for (const HostName& node : numbered(50))
    add(plan, node, {"openvswitch", node}, Verb::update, "configure",
        {differs("system-id", "old", node == "n7" ? "n8" : node)});
  EXPECT_THAT(shown(plan),
              HasSubstr("  n1..n6, n8..n50  ~ openvswitch\n      system-id  old → <node>  kiln.toml:9\n"
                        "  n7               ~ openvswitch/n7\n      system-id  old → n8  kiln.toml:9\n"));
}

TEST(GroupedPlan, names_the_updates_whose_values_it_leaves_out) {
  Plan plan;
  for (const HostName& node : numbered(50))
    add(plan, node, {"chassis", node}, Verb::update, "configure",
        {differs("hostname", "old", node + ".lan")});
  const std::string text = shown(plan);
  EXPECT_THAT(text, HasSubstr("hostname  old → n10.lan"));
  EXPECT_THAT(text, HasSubstr("  n11..n50  ~ chassis (-v shows the values)\n"));
}

TEST(GroupedPlan, gives_a_reason_for_deferring_once_if_only_the_node_differs) {
  Plan plan;
  for (const HostName& node : numbered(50))
    plan.changes.push_back({{"chassis", node}, node, Verb::defer, {}, node + " cannot reach cn1", {}});
  EXPECT_THAT(shown(plan),
              HasSubstr("Deferred:\n  n1..n50  ! chassis\n      deferred: <node> cannot reach cn1\n\n"));
}

TEST(GroupedPlan, names_the_shorthand_that_generated_the_rows) {
  Plan plan = first_plan(numbered(50));
  const auto generate = [&](const ResourceId& id, const std::string& shorthand) {
    add(plan, kCluster, id, Verb::create, "write 1 row");
    plan.changes.back().shorthand = shorthand;
  };
  generate({"acl", "db/egress.all"}, "security group db");
  generate({"acl", "db/ingress.drop"}, "security group db");
  generate({"port-group", "db"}, "security group db");
  EXPECT_THAT(shown(plan), HasSubstr("+ security group db (2 acl, 1 port-group)\n"));
  EXPECT_THAT(shown(plan, 50, false, true),
              HasSubstr("\n  security group db:\n  + cluster  acl/db/egress.all"));
  EXPECT_EQ(planfile::plan_json(plan, {}).at("changes").back().at("shorthand"), "security group db");

  for (int number = 0; number < 100; ++number)
    generate({"nat", fmt::format("edge/ip{}", number)}, fmt::format("floating IP {}", number));
  EXPECT_THAT(shown(plan), HasSubstr("+ nat: edge/ip0..edge/ip99\n"));
  EXPECT_THAT(shown(plan, 50, false, true), HasSubstr("\n  floating IP 99:\n"));
}

TEST(PlanRisks, name_every_deletion_however_many_there_are) {
  Plan plan = first_plan(numbered(50));
  for (int number = 0; number < 60; number += 2)
    add(plan, kCluster, {"acl", fmt::format("web/rule{}-x", number)}, Verb::remove, "delete 1 row");
  const std::string text = shown(plan);
  const std::string markdown = plan_markdown(plan, samples::all_of(50));
  for (int number = 0; number < 60; number += 2) {
    const std::string name = fmt::format("web/rule{}-x", number);
    EXPECT_LT(text.find(name), text.find("Changes")) << name;
    EXPECT_LT(markdown.find(name), markdown.find("<details>")) << name;
  }
}

TEST(PlanRisks, include_restarts_and_the_steps_of_later_rounds) {
  Plan plan = samples::one_host();
  EXPECT_THAT(shown(plan), Not(HasSubstr("Risks")));
  plan.steps[0].title = "configure ovn-northd";
  plan.steps[0].actions = {UnitAction{"ovn-northd.service", UnitVerb::restart}};
  Step& later = plan.later.steps.emplace_back();
  later.host = kCluster;
  later.title = "convert OVN_Northbound";
  later.irreversible = true;
  EXPECT_THAT(shown(plan), HasSubstr("Risks:\n  Cannot be undone [irreversible]:\n"
                                     "    cluster  convert OVN_Northbound (later in the same apply)\n"
                                     "  Restarts a service:\n"
                                     "    a  configure ovn-northd (restarts ovn-northd.service)\n\n"));
}

TEST(PlanRisks, do_not_say_that_a_kept_resource_is_deleted) {
  Plan plan;
  add(plan, "n2", {"bridge", "n2/br0"}, Verb::remove, "stop managing bridge br0", {});
  EXPECT_THAT(shown(plan), HasSubstr("Deletes:"));
  plan.steps[0].id = "bridge/n2/br0:keep";
  EXPECT_THAT(shown(plan), Not(HasSubstr("Deletes:")));
}

TEST(PlanRisks, and_health_problems_and_deferred_changes_come_before_the_changes) {
  Plan plan = samples::drift();
  plan.troubles = {{{"northd", "n1"}, "n1", "ovn-northd is paused", "resume it"}};
  const std::string text = shown(plan, 3);
  const std::size_t changes = text.find("\nChanges:");
  ASSERT_NE(changes, std::string::npos) << text;
  for (const char* part : {"ovn-northd is paused", "Deletes:", "Replaces:", "[data-plane]:", "Deferred:"})
    EXPECT_LT(text.find(part), changes) << part;
}

TEST(SmallPlan, shows_the_resource_its_values_its_line_and_the_step) {
  Plan plan;
  add(plan, "n2", {"chassis", "n2"}, Verb::update, "configure ovn-controller", {differs("encap", "a", "b")});
  EXPECT_THAT(shown(plan), HasSubstr("Changes:\n  ~ n2  chassis/n2  kiln.toml:7\n"
                                     "      encap  a → b  kiln.toml:9\n\n"
                                     "Steps (those with the same number can run in parallel):\n"
                                     "    1    n2  configure ovn-controller\n"));
}

TEST(SmallPlan, gives_no_reason_for_the_order_within_one_resource) {
  Plan plan = samples::one_host();
  Step second = plan.steps.front();
  second.needs = {{second.id, planner::kChainReason}};
  second.id = "second";
  second.title = "start Open vSwitch";
  plan.steps.push_back(second);
  EXPECT_THAT(shown(plan), HasSubstr("\n    2    a  start Open vSwitch\n"));
  EXPECT_THAT(shown(plan, 1, true), HasSubstr("\n       after 1\n"));
  EXPECT_THAT(shown(plan, 1, true), Not(HasSubstr(planner::kChainReason)));
}

/// One step writes three rows: one has drifted, a commit changed another, and both apply to the third.
Plan since_a_commit() {
  Plan plan;
  add(plan, kCluster, {"acl", "a"}, Verb::update, "write 3 rows", {differs("priority", "1", "2")});
  add(plan, kCluster, {"acl", "b"}, Verb::update, "",
      {differs("action", "drop", "allow"), differs("log", "0", "1")});
  add(plan, kCluster, {"acl", "c"}, Verb::create, "");
  plan.steps.resize(1);
  plan.steps[0].resources = {{"acl", "a"}, {"acl", "b"}, {"acl", "c"}};
  Plan earlier = plan;
  earlier.revision = "9c0ffee";
  earlier.changes.pop_back();
  earlier.changes.back().attributes.pop_back();
  planner::add_origins(plan, earlier);
  return plan;
}

TEST(PlanSince, marks_each_change_although_they_share_a_step) {
  const Plan plan = since_a_commit();
  const std::string text = shown(plan);
  EXPECT_THAT(text, HasSubstr("Changes from drift:\n  ~ cluster  acl/a"));
  EXPECT_THAT(text, HasSubstr("Changes from commits since 9c0ffee and from drift:\n  ~ cluster  acl/b"));
  EXPECT_THAT(text, HasSubstr("Changes from commits since 9c0ffee:\n  + cluster  acl/c"));
  EXPECT_THAT(text, Not(HasSubstr("Steps from")));
  EXPECT_THAT(plan_markdown(plan, {}),
              HasSubstr("Changes from drift</summary>\n\n```diff\n~ cluster  acl/a"));
}

TEST(PlanSince, has_the_origin_of_each_change_in_json) {
  const nlohmann::json document = planfile::plan_json(since_a_commit(), {});
  EXPECT_EQ(document.at("change_origins"),
            (nlohmann::json{{"acl/a", "drift"}, {"acl/b", "both"}, {"acl/c", "commits"}}));
}

}  // namespace
}  // namespace kiln::render::plan_grouped_test

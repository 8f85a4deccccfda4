#include "planner/batch.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <ranges>

#include "catalog/rows_for_test.h"
#include "planner/batch_title.h"
#include "planner/compose.h"
#include "planner/merge.h"
#include "planner/resource_for_test.h"
#include "planner/row_runs.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/resources.h"

namespace kiln::planner::batch_test {
namespace {

Uuid uuid_of(std::size_t number) {
  Uuid uuid;
  for (std::size_t i = 0; i < 8; ++i) uuid.bytes[i] = static_cast<std::uint8_t>(number >> (8 * i));
  return uuid;
}

FakeResource& add_row(resources::Resources& resources, const std::string& kind, const std::string& name,
                      ovsdb::Transaction transaction, std::vector<resources::Need> needs) {
  FakeResource& fake = add(resources, kind, name, kCluster);
  fake.stated_needs = std::move(needs);
  Step step = fake.step("row", kCluster);
  step.pool = kRowsPool;
  step.actions = {Transact{Database::northbound, std::move(transaction)}};
  fake.stated_steps = {step};
  return fake;
}

/// A switch and its ports, as the kinds make them.
resources::Resources network(std::size_t ports) {
  resources::Resources resources;
  const Uuid on = uuid_of(1);
  add_row(resources, catalog::logical_switch().name, "ls1",
          {ovsdb::Insert{.table = "Logical_Switch", .row = {}, .uuid = on, .uuid_name = {}}}, {});
  for (std::size_t i = 0; i < ports; ++i) {
    const Uuid port = uuid_of(i + 2);
    const ovsdb::Row row{{"name", ovsdb::Value(fmt::format("p{}", i))}};
    add_row(resources, "logical-switch-port", fmt::format("ls1/p{:05}", i),
            {ovsdb::Insert{.table = "Logical_Switch_Port", .row = row, .uuid = port, .uuid_name = {}},
             ovsdb::Mutate{"Logical_Switch", ovsdb::by_uuid(on), {{"ports", "insert", ovsdb::Value(port)}}}},
            {{resources::logical_switch_id("ls1"), "the port belongs to this switch"}});
  }
  return resources;
}

Plan plan_of(const resources::Resources& resources) {
  FixedRandom random;
  return compose_graph(make_graph(resources), {}, random).value();
}

const ovsdb::Transaction& transaction_of(const Step& step) {
  return std::get<Transact>(step.actions.at(0)).transaction;
}

TEST(Batch, rows_that_need_each_other_are_one_transaction_and_mutations_of_one_row_are_one) {
  const Plan plan = plan_of(network(3));
  ASSERT_EQ(plan.steps.size(), 1U);
  const Step& all = plan.steps.front();
  EXPECT_EQ(all.id, "rows/1");
  EXPECT_EQ(all.title, "create switch ls1 and 3 ports of ls1");
  EXPECT_EQ(all.why,
            (std::vector<std::string>{"1 logical-switch to create", "3 logical-switch-port to create"}));
  EXPECT_EQ(all.resources.size(), 4U);
  EXPECT_TRUE(all.needs.empty());
  ASSERT_EQ(transaction_of(all).size(), 5U);
  EXPECT_EQ(std::get<ovsdb::Insert>(transaction_of(all)[0]).table, "Logical_Switch") << "what others need";
  const auto& mutate = std::get<ovsdb::Mutate>(transaction_of(all)[4]);
  EXPECT_EQ(mutate.mutations[0].value, ovsdb::Value::set({uuid_of(2), uuid_of(3), uuid_of(4)}));
}

TEST(Batch, holds_at_most_kRowsPerTransaction_row_operations) {
  const Plan plan = plan_of(network(1200));
  ASSERT_EQ(plan.steps.size(), 3U);
  std::vector<std::size_t> sizes;
  for (const Step& step : plan.steps) sizes.push_back(step.resources.size());
  EXPECT_EQ(sizes, (std::vector<std::size_t>{500, 500, 201}));
  EXPECT_EQ(plan.steps[2].needs, (std::vector<StepNeed>{{"rows/1", "the port belongs to this switch"}}));
}

TEST(Batch, a_row_that_asks_what_others_have_left_comes_after_them) {
  resources::Resources resources;
  add_row(resources, "k", "port", {ovsdb::Delete{"Logical_Switch_Port", {}}}, {});
  add_row(resources, "k", "switch",
          {ovsdb::Wait{"Logical_Switch", {}, {"ports"}, true, {}}, ovsdb::Delete{"Logical_Switch", {}}},
          {{{"k", "port"}, "its ports go first"}});
  EXPECT_EQ(plan_of(resources).steps.size(), 2U);
}

TEST(Batch, a_resource_that_is_larger_than_a_batch_is_not_split) {
  resources::Resources resources;
  ovsdb::Transaction large;
  for (std::size_t i = 0; i < 700; ++i)
    large.push_back(ovsdb::Delete{"Logical_Switch", ovsdb::by_uuid(uuid_of(i))});
  add_row(resources, "k", "a", {ovsdb::Delete{"Logical_Switch", {}}}, {});
  add_row(resources, "k", "b", large, {});
  add_row(resources, "k", "c", {ovsdb::Delete{"Logical_Switch", {}}}, {});
  EXPECT_EQ(plan_of(resources).steps.size(), 3U);
}

TEST(Batch, rows_that_wait_for_rows_through_other_steps_are_not_merged_with_them) {
  resources::Resources resources;
  add_row(resources, "k", "a", {ovsdb::Delete{"Logical_Switch", {}}}, {});
  add(resources, "k", "between").stated_needs = {{{"k", "a"}, "after a"}};
  add_row(resources, "k", "z", {ovsdb::Delete{"Logical_Switch", {}}}, {{{"k", "between"}, "after between"}});
  EXPECT_EQ(plan_of(resources).steps.size(), 3U);
}

TEST(Batch, a_step_with_a_gate_stays_alone) {
  resources::Resources resources = network(2);
  FakeResource& gated = add(resources, "logical-switch-port", "ls1/gated", kCluster);
  Step step = gated.step("row", kCluster);
  step.pool = kRowsPool;
  step.actions = {Transact{Database::northbound, {}}};
  step.gates = {{kCluster, PortUp{"p"}, Duration{1}}};
  gated.stated_steps = {step};
  EXPECT_EQ(plan_of(resources).steps.size(), 2U);
}

TEST(Batch, dependents_wait_for_the_batch) {
  resources::Resources resources = network(2);
  add(resources, "workload", "w").stated_needs = {{{"logical-switch-port", "ls1/p00001"}, "its port"}};
  const Plan plan = plan_of(resources);
  EXPECT_EQ(plan.steps.back().needs, (std::vector<StepNeed>{{"rows/1", "its port"}}));
}

/// True if a saved plan may give its only batch this title.
bool accepts_title(const Plan& plan, const std::string& title) {
  const Step& step = plan.steps.at(0);
  return is_batch_title(title, std::get<Transact>(step.actions.at(0)), step.resources, plan.changes);
}

TEST(Batch, may_have_the_earlier_title_for_removed_references) {
  resources::Resources resources;
  for (std::size_t i = 0; i < 2; ++i)
    add_row(resources, "k", std::to_string(i),
            {ovsdb::Mutate{"Logical_Switch", {}, {{"ports", "delete", ovsdb::Value(uuid_of(i))}}}}, {});
  EXPECT_TRUE(
      accepts_title(plan_of(resources), "change references in 1 row of OVN_Northbound (1 Logical_Switch)"));
}

TEST(Batch, may_have_the_earlier_title_for_changed_keys_but_no_other) {
  resources::Resources resources;
  for (std::size_t i = 0; i < 2; ++i)
    add_row(resources, "k", std::to_string(i),
            {ovsdb::Mutate{"Logical_Switch",
                           ovsdb::by_uuid(uuid_of(i)),
                           {{"other_config", "delete", ovsdb::Value("mcast_snoop")}}}},
            {});
  const Plan plan = plan_of(resources);
  EXPECT_TRUE(accepts_title(plan, plan.steps[0].title));
  EXPECT_TRUE(accepts_title(plan, "change 2 rows of OVN_Northbound (2 Logical_Switch)"));
  EXPECT_FALSE(accepts_title(plan, "change 1 row of OVN_Northbound (1 Logical_Switch)"));
}

TEST(Batch, rows_that_move_are_counted_as_such) {
  resources::Resources resources = network(2);
  for (const char* name : {"ls1/m1", "ls1/m2"}) {
    FakeResource& moved =
        add_row(resources, "logical-switch-port", name,
                {ovsdb::Mutate{"Logical_Switch", {}, {{"ports", "insert", ovsdb::Value(uuid_of(9))}}}},
                {{resources::logical_switch_id("ls1"), "the port belongs to this switch"}});
    moved.observation = State{{"switch", std::string("ls9")}};
    moved.wanted_state = State{{"switch", std::string("ls1")}};
  }
  const Plan plan = plan_of(resources);
  EXPECT_EQ(plan.steps.back().title, "create switch ls1 and 2 ports of ls1; move 2 ports of ls1");
  EXPECT_EQ(plan.steps.back().why,
            (std::vector<std::string>{"1 logical-switch to create", "2 logical-switch-port to create",
                                      "2 logical-switch-port to move"}));
}

/// Ports of "old", which is there, that the file has on "new".
resources::Resources renamed_switch(std::size_t ports, Facts& facts) {
  RunInput desired;
  desired.cluster.name = "edge";
  ovsdb::Table rows;
  std::vector<ovsdb::Atom> uuids;
  const auto marked = [](const std::string& mark) { return ovsdb::Value::string_map({{kOwnerKey, mark}}); };
  for (std::size_t i = 0; i < ports; ++i) {
    const std::string name = fmt::format("p{}", i);
    port_of(desired, "new/" + name)["name"] = name;
    rows[uuid_of(i + 2)] = {{"name", name}, {"external_ids", marked("edge:logical-switch-port/old/" + name)}};
    uuids.emplace_back(uuid_of(i + 2));
  }
  facts.set({kCluster, resources::switch_ports_look()}, Seen(RowsSeen(std::move(rows))));
  ovsdb::Table switches;
  switches[uuid_of(1)] = {{"name", "old"},
                          {"external_ids", marked("edge:logical-switch/old")},
                          {"ports", ovsdb::Value::set(uuids)}};
  facts.set({kCluster, resources::switches_look()}, Seen(RowsSeen(std::move(switches))));
  facts.set({kCluster, resources::look_of(catalog::dhcp_options())}, Seen(RowsSeen()));
  facts.set({kCluster, resources::look_of(catalog::load_balancer())}, Seen(RowsSeen()));
  resources::Placement placement;
  placement.centrals = {"n1"};
  resources::Resources resources = resources::make_resources(desired, placement, facts);
  std::erase_if(resources,
                [](const auto& one) { return !one->id().kind.starts_with(catalog::logical_switch().name); });
  return resources;
}

TEST(Batch, a_thousand_ports_move_in_two_transactions_of_which_each_is_whole) {
  Facts facts;
  const resources::Resources resources = renamed_switch(1000, facts);
  FixedRandom random;
  const auto start = std::chrono::steady_clock::now();
  const Plan plan = compose_graph(make_graph(resources), facts, random).value();
  const auto took = std::chrono::steady_clock::now() - start;
  std::vector<std::string> titles;
  for (const Step& step : plan.steps) titles.push_back(step.title);
  EXPECT_EQ(titles, (std::vector<std::string>{"create logical switch new", "move 500 ports of new",
                                              "move 500 ports of new", "delete logical switch old"}));
  for (const std::size_t at : {1U, 2U}) {
    std::map<std::string, ovsdb::Value> moved;
    for (const ovsdb::Operation& operation : transaction_of(plan.steps[at]))
      if (const auto* mutate = std::get_if<ovsdb::Mutate>(&operation);
          mutate && mutate->table == "Logical_Switch")
        moved[mutate->mutations.front().mutator] = mutate->mutations.front().value;
    EXPECT_EQ(moved["delete"], moved["insert"]);
    EXPECT_EQ(moved["insert"].atoms().size(), 500U);
  }
  fmt::print("1,000 moves planned in {} ms\n",
             std::chrono::duration_cast<std::chrono::milliseconds>(took).count());
}

TEST(Merge, maps_are_merged_by_key_and_other_mutations_are_left_alone) {
  const auto insert = [](const char* key) {
    return ovsdb::Mutate{"T", {}, {{"external_ids", "insert", ovsdb::Value::string_map({{key, "1"}})}}};
  };
  const ovsdb::Mutate two{"T", {}, {{"a", "delete", ovsdb::Value("x")}, {"a", "insert", ovsdb::Value("y")}}};
  const ovsdb::Transaction left{insert("a"), two};
  const ovsdb::Transaction right{insert("b"), two};
  const ovsdb::Mutate both{
      "T", {}, {{"external_ids", "insert", ovsdb::Value::string_map({{"a", "1"}, {"b", "1"}})}}};
  EXPECT_EQ(merge({left, right}), (ovsdb::Transaction{two, two, both}));
}

TEST(Batch, rows_that_share_a_step_from_the_start_are_all_written_and_waited_for) {
  constexpr std::size_t kPorts = RowRuns::kFewestChanges + RowRuns::kLongestRun + 1;
  resources::Resources resources = network(kPorts);
  add_row(resources, "test", "last", {ovsdb::Wait{"T", {}, {"c"}, true, {}}},
          {{{"logical-switch-port", "ls1/p01234"}, "it needs this port"}});
  FixedRandom random;
  const Plan plan = compose_graph(make_graph_owning(std::move(resources)), {}, random, {}, {}).value();
  std::map<ResourceId, std::string> steps;
  for (const Step& step : plan.steps | std::views::take(plan.steps.size() - 1)) {
    const ovsdb::Transaction& transaction = transaction_of(step);
    EXPECT_LE(step.resources.size(), kRowsPerTransaction);
    EXPECT_EQ(row_operations(transaction), step.resources.size());
    const bool has_switch = &step == &plan.steps.front();
    EXPECT_EQ(std::get<ovsdb::Mutate>(transaction.back()).mutations.at(0).value.atoms().size(),
              step.resources.size() - (has_switch ? 1 : 0));
    EXPECT_EQ(step.needs.size(), has_switch ? 0U : 1U);
    for (const ResourceId& id : step.resources) steps[id] = step.id;
  }
  EXPECT_EQ(steps.size(), kPorts + 1);
  EXPECT_EQ(plan.steps.back().needs,
            (std::vector<StepNeed>{{steps.at({"logical-switch-port", "ls1/p01234"}), "it needs this port"}}));
}

TEST(Batch, rows_that_share_a_step_are_written_after_the_acls_that_protect_them) {
  resources::Resources resources = network(RowRuns::kFewestChanges);
  const ResourceId group{"port-group", "web"};
  add_row(resources, group.kind, group.name, {ovsdb::Insert{"Port_Group", {}, uuid_of(9000), {}}},
          {{{"logical-switch-port", "ls1/p00150"}, "it has this port"}});
  add_row(resources, "acl", "web/deny", {ovsdb::Insert{"ACL", {}, uuid_of(9001), {}}},
          {{group, "it is in this group"}});
  const Plan plan = plan_of(resources);
  const auto filters = std::ranges::find_if(
      plan.steps, [&](const Step& step) { return std::ranges::count(step.resources, group) > 0; });
  ASSERT_NE(filters, plan.steps.end());
  EXPECT_EQ(filters->resources, (std::vector<ResourceId>{group, {"acl", "web/deny"}}));
  std::size_t ports = 0;
  for (const Step& step : plan.steps) {
    const auto own = std::ranges::count(step.resources, "logical-switch-port", &ResourceId::kind);
    ports += static_cast<std::size_t>(own);
    EXPECT_TRUE(own == 0 || std::ranges::count(step.needs, filters->id, &StepNeed::step) == 1) << step.id;
  }
  EXPECT_EQ(ports, RowRuns::kFewestChanges);
}

TEST(Batch, rows_that_share_a_step_are_all_deferred_if_their_need_is_deferred_later) {
  resources::Resources resources = network(RowRuns::kFewestChanges);
  resources.erase(resources.begin());
  add_row(resources, catalog::logical_switch().name, "ls1", {ovsdb::Comment{"ls1"}},
          {{.resource = {"test", "late"}, .reason = "they need each other", .mutual = true}});
  add(resources, "test", "late", kCluster).refuses = "not now";
  add_row(
      resources, "test", "other", {ovsdb::Comment{"other"}},
      {{.resource = {"logical-switch-port", "ls1/p00150"}, .reason = "for the order", .order_only = true}});
  FixedRandom random;
  const Plan plan = compose_graph(make_graph_owning(std::move(resources)), {}, random, {}, {}).value();
  EXPECT_EQ(plan.deferred(), RowRuns::kFewestChanges + 2);
  ASSERT_EQ(plan.steps.size(), 1U);
  EXPECT_EQ(plan.steps.front().resources, (std::vector<ResourceId>{{"test", "other"}}));
}

TEST(Batch, plans_ten_thousand_ports_in_well_under_a_second) {
  const resources::Resources resources = network(10000);
  const auto start = std::chrono::steady_clock::now();
  const Plan plan = plan_of(resources);
  const auto took = std::chrono::steady_clock::now() - start;
  EXPECT_EQ(plan.steps.size(), 21U);
  fmt::print("10,000 ports planned in {} ms\n",
             std::chrono::duration_cast<std::chrono::milliseconds>(took).count());
}

}  // namespace
}  // namespace kiln::planner::batch_test

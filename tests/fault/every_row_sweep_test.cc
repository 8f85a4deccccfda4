#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <fstream>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/assert.h"
#include "base/source_path_for_test.h"
#include "catalog/catalog.h"
#include "config/load.h"
#include "config/load_for_test.h"
#include "engine/engine.h"
#include "fault/story.h"
#include "model/plan.h"
#include "model/row.h"
#include "model/run_input.h"
#include "planner/planner.h"
#include "resources/context.h"
#include "resources/nb/rows.h"
#include "resources/resources.h"
#include "resources/rows/rows.h"
#include "resources/rows/unchanged_rows.h"
#include "support/lab.h"

// The kill sweep and the seeded faults, over a configuration with every kind of row.

namespace kiln::test::every_row_sweep_test {
namespace {

using ::testing::IsEmpty;

/// One node without workloads or logical networks.
RunInput without_rows() {
  RunInput desired = deployment(1);
  desired.checks.clear();
  desired.workloads.clear();
  desired.rows.clear();
  return desired;
}

/// The rows that the sandbox scenarios apply to real databases.
RunInput with_every_kind() {
  std::ifstream file(source_directory() + "/tests/sandbox/drift_rows.toml");
  const config::Loaded loaded = config::in_memory::load_tables(
      "[nodes.sandbox]\naddress = \"192.0.2.11\"\n[nodes.elsewhere]\naddress = \"192.0.2.12\"\n"
      "[switches.ls1.ports.vm1]\n[switches.ls1.ports.vm2]\n" +
      std::string(std::istreambuf_iterator<char>(file), {}));
  KILN_ASSERT(loaded.desired.has_value());
  RunInput desired = without_rows();
  desired.rows = loaded.desired->rows;
  desired.global = loaded.desired->global;
  return desired;
}

/// Replaces rows that the database does not allow to be missing, or to exist twice.
RunInput with_replaced_rows() {
  RunInput desired = with_every_kind();
  for (const auto& [kind, from, to] : {std::tuple(&catalog::meter_band(), "logs/limit", "logs/other"),
                                       std::tuple(&catalog::static_mac_binding(), "upstream", "other"),
                                       std::tuple(&catalog::load_balancer_group(), "shared", "other")}) {
    desired.row(*kind, to).values = desired.row(*kind, from).values;
    desired.rows[kind->name].change().erase(from);
  }
  desired.row(catalog::logical_switch(), "ls1")["load-balancer-groups"] = std::vector<std::string>{"other"};
  desired.row(catalog::logical_router(), "r1")["load-balancer-groups"] = std::vector<std::string>{"other"};
  return desired;
}

std::vector<Story> row_stories() {
  return {{.name = "every kind is created", .first = without_rows(), .then = with_every_kind()},
          {.name = "rows are replaced", .first = with_every_kind(), .then = with_replaced_rows()},
          {.name = "every kind is deleted", .first = with_every_kind(), .then = without_rows()}};
}

TEST(EveryRowSweep, TheConfigurationHasEveryKind) {
  const RunInput desired = with_every_kind();
  for (const RowKind* kind : catalog::row_kinds()) EXPECT_FALSE(desired.rows_of(*kind).empty()) << kind->name;
}

TEST(EveryRowSweep, AKillAnywhereLeadsToTheSameEnd) {
  for (const Story& story : row_stories()) {
    const KilledEverywhere killed = kill_everywhere(story);
    EXPECT_GT(killed.kills, 0U) << story.name;
    EXPECT_THAT(killed.wrong, IsEmpty()) << story.name;
  }
}

/// Values to write into a column by hand. Some are of the wrong type, which must do no harm either.
std::vector<ovsdb::Value> edits_of(const std::string& column, const ovsdb::Value& now) {
  std::vector<ovsdb::Value> edits{
      {}, "other", 7, false, true, Uuid{}, ovsdb::Value::string_map({{"a", "b"}})};
  for (const auto& [key, value] : now.pairs()) {
    ovsdb::Map changed = now.pairs();
    changed[key] = std::string("other");
    edits.emplace_back(changed);
    changed.erase(key);
    edits.emplace_back(changed);
  }
  if (column == "external_ids")
    for (const char* key : {kProtectKey, kKeysKey, resources::kAllocatedKey}) {
      ovsdb::Map changed = now.pairs();
      changed[std::string(key)] = std::string("true");
      edits.emplace_back(changed);
    }
  return edits;
}

/// The resources of one kind of row. With `unchanged`, only those that may differ.
resources::Resources rows_of(const RowKind& kind, const RunInput& desired, const Facts& facts,
                             resources::UnchangedRows* unchanged = nullptr) {
  const resources::Placement placement = resources::widest(desired);
  resources::Context context(desired, placement, facts);
  context.unchanged_rows = unchanged;
  resources::Resources made;
  resources::make_rows(context, kind, made);
  return made;
}

std::vector<Change> changes_in(const resources::Resources& all, const Facts& facts) {
  std::vector<Change> changes = planner::diff(all, facts);
  std::erase_if(changes, [](const Change& change) { return change.verb == Verb::none; });
  return changes;
}

/// By resource.
std::map<ResourceId, std::multiset<std::string>> needs_of(const resources::Resources& all) {
  std::map<ResourceId, std::multiset<std::string>> texts;
  for (const auto& one : all)
    for (const resources::Need& need : one->needs())
      texts[one->id()].insert(need.resource.text() + need.reason + (need.order_only ? "!" : ""));
  return texts;
}

TEST(EveryRowSweep, AnUnchangedRowIsPlannedWithItsNeedsIfAnotherNeedsIt) {
  const RunInput desired = with_every_kind();
  Lab lab(desired, FakeCluster(desired, 1));
  lab.apply();
  const Facts facts = lab.plan().facts;
  const resources::Placement placement = resources::widest(desired);
  const resources::Resources all = resources::make_resources(desired, placement, facts);
  const auto expected = needs_of(all);
  std::size_t added = 0;
  for (const RowKind* needing : catalog::row_kinds()) {
    resources::UnchangedRows unchanged;
    resources::Resources made;
    for (const RowKind* kind : catalog::row_kinds())
      std::ranges::move(rows_of(*kind, desired, facts, kind == needing ? nullptr : &unchanged),
                        std::back_inserter(made));
    const std::size_t before = made.size();
    std::move(unchanged).add_needed(made);
    added += made.size() - before;
    const auto found = needs_of(made);
    for (const auto& one : made) {
      if (!expected.contains(one->id())) continue;
      EXPECT_EQ(found.at(one->id()), expected.at(one->id())) << one->id().text();
      for (const resources::Need& need : one->needs())
        EXPECT_TRUE(!catalog::find_row_kind(need.resource.kind) || !expected.contains(need.resource) ||
                    found.contains(need.resource))
            << need.resource.text();
    }
  }
  EXPECT_GT(added, 20U);
  const auto [planned, omitted] = resources::make_resources_to_plan(desired, placement, facts);
  EXPECT_GT(omitted, 0U);
  EXPECT_EQ(planned.size() + omitted, all.size());
}

TEST(EveryRowSweep, TheComparisonInPlaceHidesNoManualEdit) {
  const RunInput desired = with_every_kind();
  Lab lab(desired, FakeCluster(desired, 1));
  lab.apply();
  const Facts converged = lab.plan().facts;
  std::size_t omitted = 0;
  std::size_t drifts = 0;
  for (const RowKind* kind : catalog::row_kinds()) {
    resources::UnchangedRows unchanged;
    omitted +=
        rows_of(*kind, desired, converged).size() - rows_of(*kind, desired, converged, &unchanged).size();
    const RowsSeen& seen = *resources::rows_seen(converged, *kind);
    const RowsLook& look = resources::look_of(*kind);
    Facts facts = converged;
    for (const auto& [uuid, row] : seen.rows())
      for (const std::string& name : look.columns)
        for (const ovsdb::Value& edit : edits_of(name, column(row, name))) {
          ovsdb::Table edited = seen.rows();
          edited[uuid][name] = edit;
          facts.set({.host = kCluster, .look = look}, Seen(RowsSeen(edited, seen.lacking())));
          const auto expected = changes_in(rows_of(*kind, desired, facts), facts);
          ASSERT_TRUE(changes_in(rows_of(*kind, desired, facts, &unchanged), facts) == expected)
              << kind->name << ", column " << name;
          drifts += std::ranges::count(expected, Verb::update, &Change::verb) > 0 ? 1U : 0U;
        }
  }
  EXPECT_GT(omitted, 20U);
  EXPECT_GT(drifts, 500U);
}

TEST(EveryRowSweep, DeletionLeavesNothingBehind) {
  EXPECT_EQ(end_of(row_stories().back()), end_of({.name = "no rows", .first = without_rows(), .then = {}}));
}

TEST(EveryRowSweep, SeededFaultsLeadToTheSameEnd) {
  for (const Story& story : row_stories()) {
    const std::string end = end_of(story);
    const Lab start = story.begin();
    std::size_t met = 0;
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      Lab lab(story.wanted(), start.cluster, seed);
      lab.cluster.faults().by_seed(seed, 2);
      const Plan plan = lab.plan().plan;
      const Report report = lab.execute(plan);
      met += lab.cluster.faults().met();
      EXPECT_THAT(dishonest(plan, report), IsEmpty()) << story.name << ", seed " << seed;
      EXPECT_THAT(run_again(lab, end), IsEmpty()) << story.name << ", seed " << seed;
    }
    EXPECT_GT(met, 0U) << story.name;
  }
}

}  // namespace
}  // namespace kiln::test::every_row_sweep_test

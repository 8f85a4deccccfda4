#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <fstream>
#include <iterator>
#include <string>
#include <tuple>
#include <vector>

#include "base/assert.h"
#include "catalog/catalog.h"
#include "config/load.h"
#include "config/load_for_test.h"
#include "engine/engine.h"
#include "fault/story.h"
#include "model/plan.h"
#include "model/row.h"
#include "model/run_input.h"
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
  std::ifstream file(KILN_SOURCE_DIR "/tests/sandbox/drift_rows.toml");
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

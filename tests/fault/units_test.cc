#include <gmock/gmock.h>

#include <set>
#include <string>
#include <variant>

#include "fault/story.h"
#include "resources/ovs/rows.h"
#include "support/fake_cluster.h"

// A unit is restarted if it was started from another text, and not because systemd asks for a reload.

namespace kiln::test::units_test {
namespace {

using ::testing::IsEmpty;
using ::testing::IsSupersetOf;

TEST(Units, NeedDaemonReloadAloneCausesOnlyAReload) {
  RunInput desired = deployment(4);
  set_centrals(desired, {"n1", "n2", "n3"});
  add_userspace_bridge(desired);
  desired.firewall.manage = "nftables";
  desired.logging.ovn_northd.levels = {"any:file:dbg"};
  desired.nodes.at("n4").podman.networks = {"ls1"};
  desired.nodes.at("n4").services.emplace_back("relay");
  Lab lab(desired);
  ASSERT_THAT(apply_in_rounds(lab), IsEmpty());
  ASSERT_THAT(lab.remaining(), IsEmpty());
  for (const auto& [name, node] : desired.nodes) lab.cluster.host(name).needs_reload = true;

  const Plan plan = lab.plan().plan;
  std::set<std::string> kinds;
  for (const Step& step : plan.steps) {
    EXPECT_EQ(step.risk, Risk::none) << step.id;
    for (const Action& action : step.actions)
      EXPECT_TRUE(std::holds_alternative<DaemonReload>(action)) << step.id << ": " << describe(action);
    for (const ResourceId& resource : step.resources) kinds.insert(resource.kind);
  }
  EXPECT_THAT(kinds, IsSupersetOf({"bridge", "chassis", "database", "firewall", "logging", "northd", "podman",
                                   "relay", "workload"}));
  EXPECT_THAT(run_again(lab), IsEmpty());
}

/// No look shows a workload's route, so only the unit's text tells of this change.
TEST(Units, ARewrittenUnitIsRestartedWhereverKilnIsKilled) {
  Story story{.name = "gateway", .first = deployment(2), .then = {}};
  set_centrals(story.first, {"n1"});
  story.then = story.first;
  WorkloadSpec& workload = story.then->workloads.begin()->second;
  workload.gateway = workload.ip.substr(0, workload.ip.rfind('.')) + ".254";
  const auto starts = [&](const FakeCluster& cluster) {
    return cluster.hosts().at(workload.node).units.at(resources::workload_unit(workload.name)).starts;
  };
  const int before = starts(story.begin().cluster);
  int kills = 0;
  for_each_kill(story, {FaultKind::kill_before, FaultKind::kill_after},
                [&](const FakeCluster& left, FaultKind, const std::string& place) {
                  Lab lab(story.wanted(), left);
                  EXPECT_THAT(run_again(lab), IsEmpty()) << place;
                  EXPECT_EQ(starts(lab.cluster), before + 1) << place;
                  ++kills;
                });
  EXPECT_GE(kills, 6);
}

}  // namespace
}  // namespace kiln::test::units_test

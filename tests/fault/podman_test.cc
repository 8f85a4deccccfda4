#include <gmock/gmock.h>

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "catalog/rows_for_test.h"
#include "fault/story.h"
#include "planner/recheck.h"

namespace kiln::test::podman_test {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

constexpr const char* kDefinition = "/etc/containers/networks/ls1.json";
constexpr const char* kPorts = "/etc/kiln/podman/ls1.json";

RunInput with_networks(std::vector<std::string> networks) {
  RunInput desired = deployment(2);
  set_centrals(desired, {"n1"});
  desired.nodes.at("n2").podman.networks = std::move(networks);
  return desired;
}

TEST(Podman, IsInstalledChangedAndRemovedWhereverKilnIsKilled) {
  for (const Story& story :
       {Story{.name = "install", .first = with_networks({}), .then = with_networks({"ls1"})},
        Story{.name = "change", .first = with_networks({"ls1"}), .then = with_networks({"ls2"})},
        Story{.name = "remove", .first = with_networks({"ls1", "ls2"}), .then = with_networks({})}}) {
    const KilledEverywhere killed = kill_everywhere(story);
    EXPECT_GT(killed.kills, 10U) << story.name;
    EXPECT_THAT(killed.wrong, IsEmpty()) << story.name;
  }
}

TEST(Podman, ThePlanWarnsOfAnOldNetavark) {
  Lab lab(with_networks({"ls1"}));
  EXPECT_THAT(lab.plan().plan.warnings, Not(Contains(HasSubstr("netavark"))));
  lab.cluster.host("n2").packages["netavark"] = "1.4.0-3";
  EXPECT_THAT(lab.plan().plan.warnings,
              Contains(HasSubstr("n2 has netavark 1.4.0, but containers need 1.6")));
}

TEST(Podman, ThePlanOfAnotherVersionInstallsTheRunningKiln) {
  Lab lab(with_networks({"ls1"}));
  const engine::Planned planned = lab.plan();
  Plan saved = planned.plan;
  for (Step& step : saved.steps)
    for (Action& action : step.actions)
      if (auto* copy = std::get_if<CopyFile>(&action)) copy->sha256 = std::string(64, 'b');
  ASSERT_NE(saved, planned.plan);
  EXPECT_EQ(planner::migrated(saved, planned.desired, planned.facts, lab.cluster.random()), planned.plan);
}

TEST(Podman, ANewPortChangesOnlyTheListOfPorts) {
  Lab lab(with_networks({"ls1"}));
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  port_of(lab.desired, "ls1/more");
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  EXPECT_THAT(lab.cluster.host("n2").content(kPorts), HasSubstr("\"more\":"));
  EXPECT_EQ(lab.cluster.host("n2").units["kiln-podman.service"].starts, 1);
}

TEST(Podman, LeavesAnUnmanagedNetworkOfTheSameName) {
  Lab lab(with_networks({"ls1"}));
  lab.cluster.host("n2").files[kDefinition].content = "{}";
  lab.apply();
  EXPECT_THAT(lab.remaining(), Contains(HasSubstr("podman/n2")));
  lab.desired = with_networks({"ls2"});
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  lab.desired = with_networks({});
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(lab.cluster.host("n2").content(kDefinition), "{}");
}

TEST(Podman, KeepsItsPortsWhileTheNorthboundIsUnknown) {
  Lab lab(with_networks({"ls1"}));
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  port_of(lab.desired, "ls1/more");
  lab.cluster.host("n1").reachable = false;
  lab.apply();
  EXPECT_THAT(lab.cluster.host("n2").content(kPorts), HasSubstr("\"vm1\":"));
  EXPECT_THAT(lab.cluster.host("n2").content(kPorts), Not(HasSubstr("\"more\":")));
}

}  // namespace
}  // namespace kiln::test::podman_test

#include <gmock/gmock.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <string>
#include <utility>

#include "base/source_path_for_test.h"
#include "config/leaving.h"
#include "config/load.h"
#include "fault/story.h"
#include "render/golden_for_test.h"
#include "render/plan/plan_text.h"

// examples/*.toml on hosts that are as Debian's installer left them: the plan is the golden, and what it says
// is all that is needed.

namespace kiln::test {
namespace {

using ::testing::IsEmpty;

class Example : public ::testing::TestWithParam<const char*> {
 protected:
  void SetUp() override { std::filesystem::current_path(source_directory()); }
  /// Later tests of the same process write below the working directory.
  void TearDown() override { std::filesystem::current_path(first_directory_); }

  static RunInput load() {
    SystemFileIo files;
    config::Loaded loaded = config::load("examples/" + std::string(GetParam()) + ".toml", files);
    EXPECT_FALSE(loaded.diags.has_errors());
    loaded.desired->ca.dir = "/home/me/pki";
    // The fake hosts answer only pings. tests/sandbox/checks.bats runs the other checks.
    std::erase_if(loaded.desired->checks, [](const CheckSpec& check) { return !check.is_ping(); });
    return RunInput(*loaded.desired);
  }

 private:
  std::filesystem::path first_directory_ = std::filesystem::current_path();
};

TEST_P(Example, is_planned_as_the_golden_says) {
  Lab lab(load());
  if (lab.desired.ca.mode == "provided") lab.cluster.replace_authority(0);
  const engine::Planned planned = lab.plan();
  ASSERT_FALSE(planned.diags.has_errors()) << planned.diags.all().front().message;
  const std::size_t hosts = lab.desired.nodes.size();
  render::expect_golden("plan/examples/" + std::string(GetParam()) + ".txt",
                        render::plan_text(planned.plan, {hosts, {}}, {false, true, 100}, false));
}

/// All but datapath-only.toml, whose centrals are somebody else's and real: tests/lab/datapath_only.bats;
/// and bgp.toml, whose peers are: bgp.bats.
class AppliedExample : public Example {};

TEST_P(AppliedExample, leaves_nothing_to_do_after_one_apply) {
  Lab lab(load());
  // The ports of these belong to another tool, which the fake does not have.
  std::erase_if(lab.desired.workloads, [](const auto& named) { return !named.second.iface_id.empty(); });
  EXPECT_THAT(steps_with(lab.apply(), StepStatus::failed), IsEmpty());
  EXPECT_THAT(lab.remaining(), IsEmpty());
  EXPECT_THAT(lab.cluster.oracle().violations(), IsEmpty());
  for (const StepReport& check : lab.verify()) EXPECT_EQ(check.status, StepStatus::done) << check.title;
}

/// Expects that the first plan fits in `most` lines on a terminal and in a pipe, and names the risky steps.
void expect_short_first_plan(RunInput desired, std::ptrdiff_t most) {
  Lab lab(std::move(desired));
  const Plan plan = lab.plan().plan;
  ASSERT_GT(plan.steps.size(), 80U);
  for (const std::size_t width : {80U, 1000U}) {
    const std::string text =
        render::plan_text(plan, {lab.desired.nodes.size(), {}}, {false, true, width}, false);
    EXPECT_LE(std::ranges::count(text, '\n'), most) << text;
    for (const Step& step : plan.steps) {
      if (width == 80 || (!step.irreversible && step.risk < Risk::data_plane)) continue;
      EXPECT_THAT(text, ::testing::HasSubstr(step.title));
    }
  }
}

/// As in ./try: three nodes with a userspace bridge each, and two workloads.
TEST(FirstPlan, of_three_nodes_has_at_most_40_lines) {
  SystemFileIo files;
  config::Loaded loaded = config::load(source_directory() + "/examples/three-nodes.toml", files);
  ASSERT_TRUE(loaded.desired);
  RunInput desired(*loaded.desired);
  desired.ca.dir = "/home/me/pki";
  for (auto& [name, node] : desired.nodes)
    node.bridges["br-phys"] = {.name = "br-phys",
                               .datapath = "netdev",
                               .port = "eth2",
                               .address = node.encap.ip + "/24",
                               .places = {}};
  expect_short_first_plan(std::move(desired), 40);
}

TEST(FirstPlan, of_fifty_nodes_has_at_most_60_lines) {
  RunInput desired = deployment(50);
  expect_short_first_plan(desired, 60);
  desired.workloads.clear();
  desired.checks.clear();
  expect_short_first_plan(std::move(desired), 60);
}

TEST(DestroyPlan, says_that_the_packages_stay) {
  Lab lab(deployment(3));
  lab.apply();
  lab.desired.configuration() = config::taken_out(lab.desired);
  lab.desired.options.destroys = true;
  const Plan plan = lab.plan().plan;
  const auto text = [&](bool verbose) {
    return render::plan_text(plan, {3, {}}, {false, true, 1000}, verbose);
  };
  EXPECT_THAT(text(false), ::testing::HasSubstr("unit drop-ins (the packages stay installed)"));
  EXPECT_THAT(text(false), ::testing::Not(::testing::HasSubstr(", packages")));
  EXPECT_THAT(text(true), ::testing::HasSubstr("only unit drop-ins (the packages stay installed)"));
}

INSTANTIATE_TEST_SUITE_P(All, Example,
                         ::testing::Values("single-node", "three-nodes", "primer", "datapath-only", "bgp",
                                           "everything", "cloud", "relays"));
INSTANTIATE_TEST_SUITE_P(All, AppliedExample,
                         ::testing::Values("single-node", "three-nodes", "primer", "everything", "relays"));

}  // namespace
}  // namespace kiln::test

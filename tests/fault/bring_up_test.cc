#include <gmock/gmock.h>

#include "support/lab.h"

// From fresh hosts to a deployment that answers pings, on clusters of several sizes.

namespace kiln::test {
namespace {

using ::testing::IsEmpty;

class BringUp : public ::testing::TestWithParam<int> {};

TEST_P(BringUp, OneApplyThenNothingToDo) {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    Lab lab(deployment(GetParam()), seed);
    const FakeCluster fresh(lab.cluster);
    EXPECT_EQ(Lab(lab.desired, fresh).plan_with_threads().plan, Lab(lab.desired, fresh).plan().plan);
    const Report report = lab.apply();
    EXPECT_THAT(steps_with(report, StepStatus::failed), IsEmpty());
    EXPECT_THAT(steps_with(report, StepStatus::skipped), IsEmpty());
    EXPECT_THAT(lab.remaining(), IsEmpty());
    for (const StepReport& check : lab.verify())
      EXPECT_EQ(check.status, StepStatus::done) << check.title << ": " << check.text;
    const Report again = lab.apply();
    EXPECT_EQ(again.mutations, 0u);
    EXPECT_THAT(again.steps, IsEmpty());
    EXPECT_THAT(lab.cluster.oracle().violations(), IsEmpty());
  }
}

INSTANTIATE_TEST_SUITE_P(Nodes, BringUp, ::testing::Values(1, 2, 3, 5));

TEST(UntestedOvn, IsOnlyAWarningEvenIfStrict) {
  Lab lab(deployment(1));
  lab.desired.safety.strict = true;
  lab.apply();
  EXPECT_THAT(lab.plan().plan.warnings, IsEmpty());
  for (auto& [package, version] : lab.cluster.host("n1").packages)
    if (package.starts_with("ovn-")) version = "26.09.0-1";
  const engine::Planned planned = lab.plan();
  EXPECT_THAT(planned.plan.warnings,
              ::testing::Contains(
                  "kiln was not tested with OVN 26.09.0 (on n1); the newest tested release is OVN 26.03"));
  EXPECT_FALSE(planned.diags.has_errors());
}

}  // namespace
}  // namespace kiln::test

#include <gmock/gmock.h>

#include <string>
#include <utility>
#include <vector>

#include "fault/story.h"

namespace kiln::test::provider_test {
namespace {

constexpr const char* kUnit = "kiln-provider.service";

/// n4 and n5 are not central nodes, so the databases work without them.
RunInput with_providers(std::vector<std::string> nodes, const std::string& settings) {
  RunInput desired = deployment(5);
  set_centrals(desired, {"n1", "n2", "n3"});
  desired.provider.nodes = std::move(nodes);
  desired.provider.files = {.settings = settings, .networks = "{}", .secrets = {}};
  return desired;
}

/// Deploys `before`, and applies `after` while n4 is unreachable.
FakeUnit unit_on_n5_after(const RunInput& before, const RunInput& after) {
  Lab first(before, FakeCluster(before, 1));
  first.apply();
  first.cluster.settle();
  Lab second(after, first.cluster);
  second.cluster.host("n4").reachable = false;
  second.apply();
  return second.cluster.host("n5").units[kUnit];
}

TEST(Provider, IsNotRestartedWhileItIsTheOnlyOneThatAnswers) {
  const std::string changed = "region = \"two\"\n";
  EXPECT_EQ(unit_on_n5_after(with_providers({"n4", "n5"}, ""), with_providers({"n4", "n5"}, changed)).starts,
            1);
  EXPECT_EQ(
      unit_on_n5_after(with_providers({"n3", "n4", "n5"}, ""), with_providers({"n3", "n4", "n5"}, changed))
          .starts,
      2);
}

TEST(Provider, StaysUntilItsSuccessorAnswers) {
  EXPECT_EQ(unit_on_n5_after(with_providers({"n5"}, ""), with_providers({"n4"}, "")).active, "active");
  EXPECT_EQ(unit_on_n5_after(with_providers({"n5"}, ""), with_providers({"n3"}, "")).active, "inactive");
}

}  // namespace
}  // namespace kiln::test::provider_test

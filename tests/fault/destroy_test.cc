#include <gmock/gmock.h>

#include <algorithm>
#include <string>
#include <vector>

#include "config/leaving.h"
#include "fault/story.h"

// `kiln destroy` stops the members of a database one by one, so the database loses its quorum on the way.
// The steps that remain at that point must not wait for the quorum.

namespace kiln::test::destroy_test {
namespace {

using ::testing::IsEmpty;

Story destroying(int nodes, std::uint64_t seed) {
  const RunInput first = deployment(nodes);
  return {.name = "destroy",
          .first = first,
          .then = RunInput(config::taken_out(static_cast<const Desired&>(first))),
          .seed = seed};
}

/// The oracle reports every loss of quorum. Here the loss is intended.
bool is_about_quorum(const std::string& finding) {
  return finding.starts_with("quorum at risk: stop ") || finding.starts_with("quorum lost: stop ");
}

/// Without the rows in the archived databases, which depend on the moment at which each daemon stopped.
std::string state_of_hosts(const std::string& end) {
  return end.substr(0, end.find("\ncluster OVN_"));
}

class DestroyTest : public ::testing::TestWithParam<int> {};

TEST_P(DestroyTest, finishes_after_a_kill_at_any_action) {
  for (const std::uint64_t seed : {1U, 2U}) {
    const Story story = destroying(GetParam(), seed);
    const std::string end = state_of_hosts(end_of(story));
    std::vector<std::string> wrong;
    std::size_t kills = 0;
    for_each_kill(story, {FaultKind::kill_middle, FaultKind::kill_after},
                  [&](const FakeCluster& left, FaultKind, const std::string& place) {
                    ++kills;
                    Lab lab(story.wanted(), left, seed);
                    lab.cluster.settle();  // the remaining members notice that they have no majority
                    for (const std::string& what : run_again(lab))
                      if (!is_about_quorum(what)) wrong.push_back(place + " -> " + what);
                    lab.cluster.settle();
                    if (state_of_hosts(end_state(lab.cluster)) != end)
                      wrong.push_back(place + " -> another end state");
                  });
    EXPECT_GT(kills, 0U);
    EXPECT_THAT(wrong, IsEmpty());
  }
}

TEST_P(DestroyTest, finishes_when_a_database_has_lost_its_quorum_before) {
  const Story story = destroying(GetParam(), 1);
  for (const Database database : {Database::northbound, Database::southbound}) {
    Lab lab = story.begin();
    for (int node = 2; node <= std::min(GetParam(), 3); ++node) {
      const HostName host = "n" + std::to_string(node);
      const Action stop = UnitAction{std::string(server_unit(database)), UnitVerb::stop};
      ASSERT_TRUE(lab.cluster.act(host, stop, Duration{1000}));
      ASSERT_TRUE(lab.cluster.act(host, RetireDatabase{database}, Duration{1000}));
    }
    lab.cluster.settle();
    EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
    EXPECT_THAT(lab.remaining(), IsEmpty());
  }
}

INSTANTIATE_TEST_SUITE_P(Nodes, DestroyTest, ::testing::Values(2, 3, 4));

}  // namespace
}  // namespace kiln::test::destroy_test

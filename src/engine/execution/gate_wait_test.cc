#include "engine/execution/gate_wait.h"

#include <gtest/gtest.h>

#include "engine/fakes_for_test.h"

namespace kiln::engine::gate_wait_test {
namespace {

constexpr Duration kDeadline{10000};

/// How often a gate that never holds is looked at, where each look takes so long.
std::size_t looks(Duration each) {
  const RunInput desired = centrals(1);
  Bench bench;
  bench.transport.on_look = [&](const HostName&, const std::vector<Look>&) { bench.time.sleep(each); };
  Announcer announcer(bench.seams.events, bench.seams.clock);
  Cluster cluster(desired, bench.transport, bench.limits.look_timeout);
  const std::atomic<bool> interrupted{false};
  const Means means{bench.transport, bench.time, bench.limits, nullptr,
                    announcer,       cluster,    bench.time,   interrupted};
  EXPECT_FALSE(wait_for({"n1", DatabaseConnected{Database::northbound}, kDeadline}, "a", means));
  return bench.transport.looked.size();
}

TEST(GateWait, leaves_a_busy_host_two_thirds_of_the_time) {
  EXPECT_EQ(looks(Duration{0}), 51U);
  EXPECT_EQ(looks(Duration{1000}), 4U);
}

TEST(GateWait, tells_what_was_seen_before_it_was_interrupted) {
  const RunInput desired = centrals(1);
  Bench bench;
  std::atomic<bool> interrupted{false};
  bench.transport.otherwise = Unknown{"it starts"};
  bench.transport.on_look = [&](const HostName&, const std::vector<Look>&) {
    if (bench.transport.looked.size() < 2) return;
    interrupted = true;
    bench.transport.otherwise = Unknown{"the look was cut"};
  };
  Announcer announcer(bench.seams.events, bench.seams.clock);
  Cluster cluster(desired, bench.transport, bench.limits.look_timeout);
  const Means means{bench.transport, bench.time, bench.limits, nullptr,
                    announcer,       cluster,    bench.time,   interrupted};
  const auto waited = wait_for({"n1", DatabaseConnected{Database::northbound}, kDeadline}, "a", means);
  ASSERT_FALSE(waited);
  const std::string why = waited.error().text();
  EXPECT_NE(why.find("interrupted, last seen: "), std::string::npos) << why;
  EXPECT_TRUE(why.ends_with(": it starts")) << why;
}

}  // namespace
}  // namespace kiln::engine::gate_wait_test

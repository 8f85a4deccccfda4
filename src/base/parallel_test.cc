#include "base/parallel.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <latch>
#include <thread>
#include <vector>

namespace kiln {
namespace {

TEST(ParallelFor, CallsTheWorkOnceForEachIndex) {
  for (const std::size_t count : {0U, 1U, 7U, 8U, 9U, 1001U}) {
    std::vector<int> calls(count);
    parallel_for(count, 8, [&](std::size_t at) { ++calls.at(at); });
    EXPECT_THAT(calls, testing::Each(1)) << count;
  }
}

TEST(ParallelFor, DoesASingleGrainOnTheCallingThread) {
  std::vector<std::thread::id> threads(8);
  parallel_for(threads.size(), 8, [&](std::size_t at) { threads.at(at) = std::this_thread::get_id(); });
  EXPECT_THAT(threads, testing::Each(std::this_thread::get_id()));
}

TEST(ParallelFor, DoesTwoGrainsAtTheSameTime) {
  std::latch both(2);
  std::vector<std::thread::id> threads(2);
  parallel_for(2, 1, [&](std::size_t at) {
    both.arrive_and_wait();
    threads.at(at) = std::this_thread::get_id();
  });
  EXPECT_NE(threads.front(), threads.back());
}

}  // namespace
}  // namespace kiln

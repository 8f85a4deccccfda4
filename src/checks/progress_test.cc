#include "checks/progress.h"

#include <gtest/gtest.h>

#include <chrono>
#include <optional>

namespace kiln::checks::progress_test {
namespace {

using std::chrono::seconds;

TEST(Progress, TheTimeLeftFollowsFromThePaceSoFar) {
  EXPECT_EQ(time_left({"", 100, 400}, seconds(10)), Duration(seconds(30)));
  EXPECT_EQ(time_left({"", 399, 400}, seconds(10)), Duration(seconds(1)));
}

TEST(Progress, ItIsUnknownAtTheStartAndWithoutATotal) {
  EXPECT_EQ(time_left({"", 0, 400}, seconds(10)), std::nullopt);
  EXPECT_EQ(time_left({"", 1, 400}, seconds(0)), std::nullopt);
  EXPECT_EQ(time_left("waiting", seconds(10)), std::nullopt);
}

}  // namespace
}  // namespace kiln::checks::progress_test

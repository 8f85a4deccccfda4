#include "checks/packets/mac_table.h"

#include <gtest/gtest.h>

#include <optional>

namespace kiln::checks::mac_table_test {
namespace {

TEST(MacTable, AHostStaysWhereAnyConversationHasSeenIt) {
  MacTable table;
  EXPECT_EQ(table.find({"trunk", 1}, 7), std::nullopt);
  table.learn({"trunk", 1}, 2, 7);
  table.end_conversations();
  EXPECT_EQ(table.find({"trunk", 1}, 8), 2);
  EXPECT_EQ(table.find({"other", 1}, 8), std::nullopt);
}

TEST(MacTable, ARouterMovesOnlyForTheConversationThatHasSeenIt) {
  MacTable table;
  table.add_router({"trunk", 1}, 0);
  table.add_router({"trunk", 2}, std::nullopt);
  table.learn({"trunk", 1}, 2, 7);
  table.learn({"trunk", 2}, 3, 7);
  EXPECT_EQ(table.find({"trunk", 1}, 7), 2);
  EXPECT_EQ(table.find({"trunk", 2}, 7), 3);
  EXPECT_EQ(table.find({"trunk", 1}, 8), 0);
  EXPECT_EQ(table.find({"trunk", 2}, 8), std::nullopt);
  table.end_conversations();
  EXPECT_EQ(table.find({"trunk", 1}, 7), 0);
}

}  // namespace
}  // namespace kiln::checks::mac_table_test

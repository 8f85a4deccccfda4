#include "health/exchange.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>

namespace kiln::health::exchange_test {
namespace {

std::string flow(int table, const std::string& rest) {
  return " cookie=0x1f, duration=2.1s, table=" + std::to_string(table) + ", n_packets=0, " + rest + '\n';
}

TEST(OutputTable, IsTheOneThatHandsPacketsToInterfaces) {
  const std::string egress = flow(65, "priority=50,reg15=0x2,metadata=0x1 actions=resubmit(,66)") +
                             flow(0, "priority=100,in_port=3 actions=output:4");
  for (const int table : {65, 89}) {
    EXPECT_EQ(output_table_in(egress + flow(table, "priority=100,reg15=0x2,metadata=0x1 actions=output:3")),
              table);
    EXPECT_EQ(
        output_table_in(egress + flow(table, "priority=100,reg15=0x1 actions=clone(ct_clear,resubmit(,8))")),
        table);
  }
  EXPECT_EQ(output_table_in(egress), std::nullopt);
}

}  // namespace
}  // namespace kiln::health::exchange_test

#include "checks/packets/flow_edits.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace kiln::checks::flow_edits_test {
namespace {

TEST(FlowEdits, TheHashOfAGroupDoesNotDependOnOtherGroups) {
  const std::string group = " group_id=7,type=select,selection_method=dp_hash,bucket=actions=drop\n";
  const std::string alone = groups_with_own_hash(group);
  EXPECT_THAT(alone, testing::StartsWith("group_id=7,type=select,selection_method=hash,"));
  EXPECT_THAT(groups_with_own_hash(" group_id=9,type=select,bucket=actions=drop\n" + group),
              testing::EndsWith(alone));
}

TEST(FlowEdits, AFrameGoesToTheCableAndToEachOwnerOfItsAddress) {
  EXPECT_EQ(flows_to_owners({{0x0a0000000001, {4, 7}}, {0x0a0000000002, {5}}}, 2),
            "dl_dst=0a:00:00:00:00:01,actions=output:2,output:4,output:7\n"
            "dl_dst=0a:00:00:00:00:02,actions=output:2,output:5\n");
}

}  // namespace
}  // namespace kiln::checks::flow_edits_test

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

}  // namespace
}  // namespace kiln::checks::flow_edits_test

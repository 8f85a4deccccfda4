#include "render/plan/words.h"

#include <gtest/gtest.h>

#include <string>

#include "planner/chain_reason.h"

namespace kiln::render {

TEST(PlanWords, rewords_stored_names_and_values_of_their_own_kind_only) {
  EXPECT_EQ(attribute_name_text("trust", "trusted authority"), "trusted CA");
  EXPECT_EQ(attribute_name_text("acl", "trusted authority"), "trusted authority");
  EXPECT_EQ(attribute_value_text("database", "status", std::string("works")), "healthy");
  EXPECT_EQ(attribute_value_text("logical-switch", "name", std::string("works")), "works");
  EXPECT_EQ(attribute_value_text("client", "/etc/kiln/ovn.env", std::string("other mode")), "wrong mode");
}

TEST(PlanWords, a_file_that_is_yet_to_be_written_is_not_called_current) {
  EXPECT_EQ(attribute_value_text("client", "/etc/kiln/ovn.env", std::string("current")), "written by kiln");
  EXPECT_EQ(attribute_value_text("logical-switch", "name", std::string("current")), "current");
}

TEST(PlanWords, describes_kinds_whose_names_are_not_clear_alone) {
  EXPECT_EQ(kind_text("mark"), "ownership mark");
  EXPECT_EQ(kind_text("chassis"), "chassis");
}

TEST(PlanWords, keeps_the_variable_part_of_a_value) {
  EXPECT_EQ(attribute_value_text("certificate", "issuer", std::string("the authority of edge")),
            "the CA of edge");
  EXPECT_EQ(attribute_value_text("database", "member", std::string("5d1a, of no node of the file")),
            "5d1a, not a configured node");
  EXPECT_EQ(attribute_value_text("logging", "nb:file", std::string("info but raft dbg")),
            "info except raft dbg");
}

TEST(PlanWords, rewords_the_differences_that_a_step_gives_as_its_cause) {
  Step step;
  step.resources = {{"trust", "n1"}};
  EXPECT_EQ(why_text(step, "trusted authority: not there -> the authority of edge"),
            "trusted CA: (none) -> the CA of edge");
  for (const std::string other : {"it is missing", "a -> b", "a -> b: c", "a: -> b"})
    EXPECT_EQ(why_text(step, other), other);
}

TEST(PlanWords, the_order_within_one_resource_is_not_a_reason) {
  EXPECT_EQ(reason_text({"a", planner::kChainReason}), "");
  EXPECT_EQ(reason_text({"a", "the bridge must exist"}), "the bridge must exist");
}

}  // namespace kiln::render

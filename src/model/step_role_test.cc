#include "model/step_role.h"

#include <gtest/gtest.h>

namespace kiln {
namespace {

TEST(StepRole, is_read_from_the_ids_that_journals_store) {
  const std::pair<const char*, StepRole> stored[] = {
      {"create", StepRole::create},  {"join", StepRole::join},     {"adopt", StepRole::adopt},
      {"start", StepRole::start},    {"retire", StepRole::retire}, {"kick", StepRole::kick},
      {"upgrade", StepRole::upgrade}};
  for (const auto& [name, role] : stored) {
    EXPECT_EQ(step_name(role), name);
    const StepIdentity read = read_step_id(std::string("database/n1/nb:") + name).value_or(StepIdentity{});
    EXPECT_EQ(read.resource, (ResourceId{"database", "n1/nb"}));
    EXPECT_EQ(read.role, role);
  }
}

TEST(StepRole, is_absent_for_other_steps) {
  for (const char* id : {"", "upgrade", ":upgrade", "database/n1/nb", "packages/n1:install", "a:join/b"})
    EXPECT_FALSE(read_step_id(id)) << id;
}

}  // namespace
}  // namespace kiln

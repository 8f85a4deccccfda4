#include <gtest/gtest.h>

#include "cli/world_for_test.h"

namespace kiln::cli::explain_test {
namespace {

TEST(ExplainResource, works_with_a_configuration_and_with_a_saved_plan) {
  Controller controller;
  controller.files.files = {{"kiln.toml", kOneNode}};
  ASSERT_EQ(controller.run({"plan", "-o", "site.plan"}).code, ExitCode::done);
  const Ran live = controller.run({"explain", "authority/edge"});
  EXPECT_EQ(live.code, ExitCode::done) << live.err;
  EXPECT_TRUE(live.out.starts_with("authority/edge: create")) << live.out;
  EXPECT_TRUE(live.out.contains("\n  step     authority/edge:create: ")) << live.out;
  controller.files.files.erase("kiln.toml");
  EXPECT_EQ(controller.run({"explain", "authority/edge", "site.plan"}).out, live.out);
  const Ran step = controller.run({"explain", "authority/edge:create", "site.plan"});
  ASSERT_TRUE(step.out.starts_with("authority/edge:create: ")) << step.out;
  EXPECT_TRUE(controller.run({"explain", "-v", "authority/edge", "site.plan"}).out.contains(step.out));
}

TEST(ExplainResource, an_unknown_id_fails_with_near_matches) {
  const Ran ran = run_with({"explain", "authority/egde"}, {{"kiln.toml", kOneNode}});
  EXPECT_EQ(ran.code, ExitCode::failed);
  EXPECT_EQ(ran.out, "");
  EXPECT_TRUE(
      ran.err.ends_with("the plan has no resource or step `authority/egde`\ndid you mean: authority/edge\n"))
      << ran.err;
}

}  // namespace
}  // namespace kiln::cli::explain_test

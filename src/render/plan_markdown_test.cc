#include "render/plan_markdown.h"

#include <gtest/gtest.h>

#include "render/golden_for_test.h"
#include "render/samples_for_test.h"

namespace kiln::render {
namespace {

std::size_t count(const std::string& text, const std::string& part) {
  std::size_t found = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++found;
  return found;
}

TEST(PlanMarkdown, is_a_comment_that_is_found_again) {
  expect_golden("plan/drift/comment.md", plan_markdown(samples::drift(), samples::all_of(3)));
  expect_golden("plan/nothing/comment.md", plan_markdown(samples::nothing(), samples::all_of(3)));
}

TEST(PlanMarkdown, names_the_ports_in_use_among_the_risks) {
  Plan plan = samples::drift();
  plan.impacts = {{"draining n2 disconnects 2 bound ports", {"ls1-vm2", "vm9 (unmanaged)"}}};
  const std::string text = plan_markdown(plan, samples::all_of(3));
  EXPECT_TRUE(
      text.contains("- **Interrupts ports and gateways that are in use:**\n  - **cluster** draining n2 "
                    "disconnects 2 bound ports: ls1-vm2, vm9 (unmanaged)\n"))
      << text;
}

TEST(PlanMarkdown, is_cut_on_whole_steps_and_says_so) {
  const Plan plan = samples::bring_up();
  const std::string whole = plan_markdown(plan, samples::all_of(3));
  EXPECT_EQ(whole.find("**Truncated:**"), std::string::npos);
  for (std::size_t most = 1000; most < whole.size(); most += 777) {
    const std::string text = plan_markdown(plan, samples::all_of(3), most);
    EXPECT_LE(text.size(), most);
    EXPECT_NE(text.find("**Truncated:**"), std::string::npos) << most;
    EXPECT_EQ(count(text, "<details>"), count(text, "</details>")) << most;
    EXPECT_EQ(count(text, "```") % 2, 0U) << most;
  }
}

TEST(PlanMarkdown, what_hosts_and_files_say_is_no_markup) {
  Plan plan = samples::one_host();
  plan.warnings = {"@everyone <img src=x> [a](b) `c` #1\n# heading"};
  plan.steps.front().title = "</details> ``` *x*";
  plan.steps.front().irreversible = true;
  const std::string text = plan_markdown(plan, samples::all_of(1));
  EXPECT_NE(
      text.find(
          "- **warning:** &#64;everyone &lt;img src=x&gt; \\[a\\](b) \\`c\\` &#35;1\\\\n&#35; heading\n"),
      std::string::npos)
      << text;
  EXPECT_NE(text.find("&lt;/details&gt; \\`\\`\\` \\*x\\*"), std::string::npos) << text;
  EXPECT_TRUE(text.contains("````diff\n  1    a  </details> ``` *x* [irreversible]\n````\n")) << text;
}

}  // namespace
}  // namespace kiln::render

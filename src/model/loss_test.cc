#include "model/loss.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace kiln::loss_test {
namespace {

TEST(Loss, a_star_is_any_text_and_nothing_else_is_special) {
  for (const char* pattern : {"web/web1", "*", "web/*", "*1", "w*/*b*", "web/web1*", "**"})
    EXPECT_TRUE(names_subject(pattern, "web/web1")) << pattern;
  for (const char* pattern : {"", "web", "web/", "web/web", "web/web?", "web/web[1]", "WEB/*", "web/web1*1"})
    EXPECT_FALSE(names_subject(pattern, "web/web1")) << pattern;
}

TEST(Loss, options_name_each_subject_once_and_are_safe_in_a_shell) {
  EXPECT_EQ(options_to_accept({"web/w10", "web/w9", "web/w9", "it's $(x)"}),
            R"( --allow-loss 'it'\''s $(x)' --allow-loss web/w9 --allow-loss web/w10)");
  std::vector<std::string> many(100);
  for (std::size_t at = 0; at < many.size(); ++at) many[at] = "web/w" + std::to_string(at);
  EXPECT_EQ(options_to_accept(many), " --allow-loss '*'");
}

}  // namespace
}  // namespace kiln::loss_test

#include <gtest/gtest.h>

#include <string>
#include <variant>
#include <vector>

#include "base/text.h"
#include "cli/arguments.h"
#include "cli/options.h"
#include "cli/world_for_test.h"

namespace kiln::cli::sandbox_option_test {
namespace {

TEST(SandboxOption, every_command_has_it_or_a_reason) {
  for (const CommandSpec& command : command_table())
    EXPECT_NE(find_option(&command, "--sandbox") != nullptr, *command.why_no_sandbox != '\0')
        << command.name << ": add sandbox to its sources, or set why_no_sandbox";
}

TEST(SandboxOption, a_command_without_it_gives_its_reason) {
  for (const CommandSpec& command : command_table()) {
    if (*command.why_no_sandbox == '\0') continue;
    const Ran ran = run_with({command.name, "--sandbox"}, {});
    EXPECT_EQ(ran.code, ExitCode::usage) << command.name;
    EXPECT_EQ(split(ran.err, '\n').front(), "kiln: `kiln " + std::string(command.name) +
                                                "` does not take --sandbox: " + command.why_no_sandbox);
  }
}

TEST(SandboxOption, the_configuration_takes_the_place_of_a_node_or_a_database_file) {
  for (const std::vector<std::string>& words : {std::vector<std::string>{"audit", "--sandbox", "a.toml"},
                                                {"exec", "--sandbox", "a.toml", "--", "true"}}) {
    const auto parsed = parse_arguments(words);
    ASSERT_TRUE(std::holds_alternative<Arguments>(parsed)) << words.front();
    EXPECT_EQ(std::get<Arguments>(parsed).file, "a.toml");
    EXPECT_EQ(std::get<Arguments>(parsed).word, "");
  }
}

}  // namespace
}  // namespace kiln::cli::sandbox_option_test

#include "cli/complete.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "base/text.h"
#include "cli/options.h"
#include "cli/world_for_test.h"

namespace kiln::cli::complete_test {
namespace {

using Words = std::vector<std::string>;

constexpr const char* kJournal =
    R"({"at":"2026-11-21T07:25:55Z","run":"4f1c2a9be07d","event":"begin","format":1,"command":"apply",)"
    R"("cluster":"edge","plan":"p","revision":"","steps":1})"
    "\n";

/// The words that are offered; the last of `words` was begun.
Words offered(Words words) {
  Controller controller;
  controller.files.files = {{"kiln.toml", kOneNode},
                            {"two.toml", std::string(kOneNode) + "\n[nodes.m2]\naddress = \"192.0.2.12\"\n"},
                            {"/nonexistent/.local/state/kiln/edge/journal.jsonl", kJournal}};
  EXPECT_EQ(controller.run({"plan", "-o", "site.plan"}).code, ExitCode::done);
  words.insert(words.begin(), kCompleteCommand);
  const Ran ran = controller.run(words);
  EXPECT_EQ(ran.code, ExitCode::done);
  EXPECT_EQ(ran.err, "");
  Words found;
  for (const std::string& line : split(ran.out, '\n'))
    if (!line.empty()) found.push_back(line.substr(0, line.find('\t')));
  return found;
}

bool has(const Words& words, const std::string& word) {
  return std::ranges::find(words, word) != words.end();
}

}  // namespace

TEST(Complete, commands_and_options_come_from_their_table) {
  EXPECT_EQ(offered({""}).size(), command_table().size());
  EXPECT_EQ(offered({"pl"}), Words{"plan"});
  EXPECT_EQ(offered({"--color", "never", "pl"}), Words{"plan"});
  for (const CommandSpec& command : command_table()) {
    const Words options = offered({command.name, "-"});
    for (const auto& specs : {command.options, common_options()})
      for (const OptionSpec& option : specs)
        for (const std::string& name : split(option.names, ','))
          EXPECT_TRUE(has(options, name)) << command.name << name;
  }
}

TEST(Complete, nodes_are_those_of_the_file) {
  EXPECT_EQ(offered({"plan", "--node", ""}), Words{"n1"});
  EXPECT_EQ(offered({"plan", "two.toml", "--exclude", ""}), (Words{"n1", "m2"}));
  EXPECT_EQ(offered({"plan", "two.toml", "--node=m"}), Words{"--node=m2"});
  EXPECT_EQ(offered({"plan", "not-there.toml", "--node", ""}), Words{});
  EXPECT_EQ(offered({"logs", "n"}), (Words{"n1", "nb"}));
  EXPECT_TRUE(has(offered({"logs", "n1", ""}), "ovn-controller"));
}

TEST(Complete, runs_findings_and_steps_of_saved_plans) {
  EXPECT_EQ(offered({"history", ""}), Words{"4f1c2a9be07d"});
  EXPECT_EQ(offered({"explain", "unknown-k"}), Words{"unknown-key"});
  EXPECT_TRUE(has(offered({"explain", "authority/"}), "authority/edge:create"))
      << join(offered({"explain", "authority/"}), " ");
  EXPECT_TRUE(has(offered({"explain", "authority/"}), "authority/edge"));
  EXPECT_EQ(offered({"explain", "unknown-key", ""}), Words{});  // a file
}

TEST(Complete, what_is_offered_for_an_option_is_taken_by_it) {
  std::size_t values = 0;
  for (const CommandSpec& command : command_table())
    for (const auto& specs : {command.options, common_options()})
      for (const OptionSpec& option : specs) {
        if (!option.takes_value() || std::string(option.value) == "NODE") continue;
        for (const std::string& word : offered({command.name, split(option.names, ',').back(), ""})) {
          Arguments arguments;
          EXPECT_EQ(option.take(arguments, word), "") << command.name << option.names;
          ++values;
        }
      }
  EXPECT_GT(values, 10U);
  EXPECT_EQ(offered({"lock", ""}), (Words{"status", "break"}));
  EXPECT_EQ(offered({"completion", ""}), (Words{"bash", "zsh", "fish"}));
  EXPECT_EQ(offered({"man", "pl"}), Words{"plan"});
  EXPECT_EQ(offered({"plan", ""}), Words{});
}

}  // namespace kiln::cli::complete_test

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/text.h"
#include "cli/arguments.h"
#include "cli/complete.h"
#include "cli/options.h"
#include "cli/world_for_test.h"

namespace kiln::cli::shared_options_test {
namespace {

using testing::HasSubstr;
using Words = std::vector<std::string>;

Words operator+(Words words, const Words& more) {
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

/// The shortest command line of each subcommand, with these options.
std::vector<Words> lines_of(const CommandSpec& command, const Words& options = {}) {
  Words rest = options + split(command.operands, ' ');
  if (command.takes_step) rest.emplace_back("chassis/n1");
  if (command.takes_backup) rest.emplace_back("backups/edge");
  if (command.needs_database) rest.emplace_back("--db=nb");
  if (command.takes_command) rest = rest + Words{"n1", "--", "true"};
  std::vector<Words> lines;
  for (const std::string& verb : split(command.verbs, '|')) lines.push_back(Words{command.name, verb} + rest);
  if (lines.empty()) lines.push_back(Words{command.name} + rest);
  return lines;
}

/// The usage error, or "".
std::string refusal_of(const CommandSpec& command, const Words& options) {
  const auto parsed = parse_arguments(lines_of(command, options).front());
  const auto* const answer = std::get_if<Answer>(&parsed);
  if (answer == nullptr) return "";
  EXPECT_EQ(answer->code, ExitCode::usage);
  return answer->text;
}

bool has(const CommandSpec& command, const std::string& option) {
  return find_option(&command, option) != nullptr;
}

/// stdout, stderr and the exit code.
std::string outcome_of(const Words& words, const std::string& configuration = kOneNode) {
  const Ran ran = run_with(words, {{"kiln.toml", configuration}});
  return ran.out + "\nstderr: " + ran.err + "\nexit " + std::to_string(static_cast<int>(ran.code));
}

/// An invalid and a valid one. A command that would leave the fake world gets only the invalid one.
std::vector<std::string> configurations_for(const std::string& command) {
  const std::string invalid = std::string(kOneNode) + "adress = \"192.0.2.12\"\n";
  if (command == "serve" || command == "support" || command == "trust" || command == "watch")
    return {invalid};
  return {invalid, kOneNode};
}

TEST(SharedOptions, no_command_defines_one_of_its_own) {
  for (const CommandSpec& command : command_table()) {
    const Words sources = split(command.sources, '|');
    for (const std::string source : {"local", "live", "sandbox"})
      EXPECT_EQ(refusal_of(command, {"--" + source}).empty(), std::ranges::count(sources, source) > 0)
          << command.name << " --" << source;
    EXPECT_EQ(has(command, "--format"), *command.formats != '\0') << command.name;
    for (const Words& option : {Words{"--format", "json"}, {"--format", "text"}, {"--json-into", "out.json"}})
      EXPECT_EQ(refusal_of(command, option).empty(), has(command, "--json"))
          << command.name << ' ' << join(option, " ");
  }
}

TEST(SharedOptions, a_command_with_a_sandbox_also_has_the_deployment) {
  for (const CommandSpec& command : command_table())
    EXPECT_TRUE(has(command, "--live") || !has(command, "--sandbox")) << command.name;
}

TEST(SharedOptions, every_spelling_of_json_gives_the_same_document) {
  for (const CommandSpec& command : command_table()) {
    if (!has(command, "--json")) continue;
    for (const std::string& configuration : configurations_for(command.name))
      for (const Words& line : lines_of(command)) {
        SCOPED_TRACE(join(line, " "));
        const Ran json = run_with(line + Words{"--json"}, {{"kiln.toml", configuration}});
        EXPECT_TRUE(nlohmann::json::accept(json.out) || line.front() == "logs") << json.out;
        const Ran format = run_with(line + Words{"--format", "json"}, {{"kiln.toml", configuration}});
        EXPECT_EQ(format.out, json.out);
        EXPECT_EQ(format.code, json.code);
        Controller controller;
        controller.files.files = {{"kiln.toml", configuration}, {"out.json", "of an earlier run"}};
        const Ran into = controller.run(line + Words{"--json-into", "out.json"});
        EXPECT_EQ(controller.files.files["out.json"], json.out);
        EXPECT_EQ(into.out, run_with(line, {{"kiln.toml", configuration}}).out);
        EXPECT_EQ(into.code, json.code);
      }
  }
}

TEST(SharedOptions, naming_the_default_changes_nothing) {
  // These forms have another source than their command, or none.
  const std::set<std::string> others{"ca init",    "ca set",      "vif plug",
                                     "vif unplug", "vif host-id", "vif netavark"};
  for (const CommandSpec& command : command_table()) {
    const std::string configuration = configurations_for(command.name).back();
    std::vector<Words> defaults;
    if (*command.sources != '\0') defaults.push_back({"--" + split(command.sources, '|').front()});
    if (*command.formats != '\0') defaults.push_back({"--format", split(command.formats, '|').front()});
    for (const Words& option : defaults)
      for (std::size_t at = 0; at < lines_of(command).size(); ++at) {
        const Words line = lines_of(command, option)[at];
        if (option.size() == 1 && others.contains(line[0] + ' ' + line[1]))
          EXPECT_THAT(outcome_of(line), testing::EndsWith("exit 64")) << join(line, " ");
        else
          EXPECT_EQ(outcome_of(line, configuration), outcome_of(lines_of(command)[at], configuration))
              << join(line, " ");
      }
  }
}

TEST(SharedOptions, two_sources_or_two_formats_are_refused) {
  const std::set<std::string> combined{"trace --live --sandbox", "history --local --sandbox"};
  for (const CommandSpec& command : command_table()) {
    for (const Words& two : {Words{"--local", "--live"}, {"--local", "--sandbox"}, {"--live", "--sandbox"}}) {
      if (!has(command, two[0]) || !has(command, two[1])) continue;
      const std::string line = command.name + (' ' + join(two, " "));
      const std::string refusal = refusal_of(command, two);
      EXPECT_EQ(refusal.substr(0, refusal.find('\n')),
                combined.contains(line) ? "" : "kiln: " + two[0] + " cannot be used with " + two[1])
          << line;
    }
    if (has(command, "--format"))
      EXPECT_THAT(refusal_of(command, {"--format=yaml", "--help"}), HasSubstr("`yaml` is not one of"))
          << command.name;
    if (!has(command, "--json")) continue;
    for (const std::string& format : split(command.formats, '|'))
      EXPECT_EQ(refusal_of(command, {"--json", "--format", format}).contains("--json cannot be used with"),
                !std::set<std::string>({"json", "text", "markdown", "html", "sarif"}).contains(format))
          << command.name << ' ' << format;
  }
}

TEST(SharedOptions, an_option_without_a_meaning_in_this_form_is_refused) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"plan --local", "unknown option `--local`"},
      {"validate --live", "unknown option `--live`"},
      {"graph --json", "unknown option `--json`"},
      {"audit nb.db --live", "--live cannot be used with a database file"},
      {"audit --northbound unix:/nonexistent --local", "--local works only with a database file"},
      {"test --live --since main", "--since cannot be used with --live"},
      {"test --sandbox --junit out.xml", "--junit cannot be used with --sandbox"},
      {"test --live --format html", "`html` is not one of text, json"},
      {"status --local", "--local works only with --format html"},
      {"report --local --json", "--local works only with --format html"},
      {"report --local --json-into out.json", "cannot be used with --json-into"},
      {"status --no-reachability", "--no-reachability works only with --format html"},
      {"logs --follow --json-into out.json", "--json-into cannot be used with --follow"},
      {"explain unknown-key --live", "--live cannot be used with a slug"},
      {"explain chassis/n1 --local", "--local works only with a slug"},
      {"restore backups/edge --local", "--local works only with --drill"},
      {"restore backups/edge --drill --live", "--live cannot be used with --drill"},
      {"import --host 192.0.2.11 --local", "--local works only with --tree"},
      {"ca rotate --local", "--local works only with `init`"}};
  for (const auto& [line, message] : cases)
    EXPECT_THAT(outcome_of(split(line, ' ')), AllOf(HasSubstr(message), testing::EndsWith("exit 64")))
        << line;
}

TEST(SharedOptions, spellings_of_another_command_give_its_result) {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"test --live", "verify"},
      {"plan --json --format markdown", "plan --json"},
      {"validate --json --diagnostics sarif", "validate --json"},
      {"validate --format text --diagnostics sarif", "validate --diagnostics sarif"},
      {"test --live --json", "verify --json"},
      {"test --sandbox", "verify --sandbox"},
      {"verify --local", "test"},
      {"report --local", "status --local --format html"},
      {"validate --json", "validate --diagnostics json"},
      {"validate --format sarif", "validate --diagnostics sarif"},
      {"explain unknown-key --local", "explain unknown-key"}};
  for (const auto& [line, other] : cases)
    for (const std::string& configuration : configurations_for(split(line, ' ').front()))
      EXPECT_EQ(outcome_of(split(line, ' '), configuration), outcome_of(split(other, ' '), configuration))
          << line;
  EXPECT_NE(outcome_of({"test", "--live"}), outcome_of({"test"}));
}

TEST(SharedOptions, status_and_report_print_the_same_page_and_keep_their_exit_codes) {
  const Ran status = run_with({"status", "--format", "html"}, {{"kiln.toml", kOneNode}});
  const Ran report = run_with({"report"}, {{"kiln.toml", kOneNode}});
  EXPECT_THAT(report.out, HasSubstr("needs attention"));
  EXPECT_EQ(status.out, report.out);
  EXPECT_EQ(status.code, ExitCode::failed);
  EXPECT_EQ(report.code, ExitCode::done);
}

TEST(SharedOptions, local_opens_no_transport_and_live_needs_a_deployment) {
  for (const char* const command : {"report", "graph", "ports", "history", "validate"}) {
    Controller controller;
    controller.files.files = {{"kiln.toml", kOneNode}};
    const Ran ran = controller.in_world([&](World& world) {
      world.make_transport = [&, make = world.make_transport](auto& desired, auto& signer, auto& files) {
        ADD_FAILURE() << command;
        return make(desired, signer, files);
      };
      return run({command, "--local"}, world);
    });
    EXPECT_EQ(ran.code, ExitCode::done) << command << ran.err;
  }
  for (const char* const command : {"report", "graph", "ports", "history", "test"})
    EXPECT_THAT(outcome_of({command, "--live"}, "[cluster]\nname = \"edge\"\n"), HasSubstr("[no-nodes]"))
        << command;
}

TEST(SharedOptions, a_usage_error_is_json_with_every_spelling) {
  for (const Words& option : {Words{"--json"}, {"--format", "json"}, {"--format=json"}})
    EXPECT_THAT(run_with(Words{"status", "--jsn"} + option, {}).out, HasSubstr("\"exit_code\":64"));
}

TEST(SharedOptions, validate_reports_an_error_that_is_no_finding_in_its_json) {
  const Ran ran = run_with({"validate", "--json", "--require-clean"}, {{"kiln.toml", kOneNode}});
  EXPECT_EQ(ran.code, ExitCode::invalid);
  EXPECT_THAT(nlohmann::json::parse(ran.out).value("error", ""), HasSubstr("a clean commit is required"));
}

TEST(SharedOptions, completion_offers_the_formats_of_the_command) {
  for (const CommandSpec& command : command_table()) {
    if (!has(command, "--format")) continue;
    EXPECT_EQ(run_with({kCompleteCommand, command.name, "--format", ""}, {}).out,
              join(split(command.formats, '|'), "\t\n") + "\t\n");
  }
}

}  // namespace
}  // namespace kiln::cli::shared_options_test

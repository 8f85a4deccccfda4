#include "cli/arguments.h"

#include <gtest/gtest.h>

#include <regex>

#include "base/text.h"
#include "cli/options.h"
#include "render/golden_for_test.h"

namespace kiln::cli::arguments_test {
namespace {

using Words = std::vector<std::string>;

Arguments arguments_of(const Words& words) {
  const auto parsed = parse_arguments(words);
  const auto* arguments = std::get_if<Arguments>(&parsed);
  EXPECT_NE(arguments, nullptr) << std::get<Answer>(parsed).text;
  return arguments == nullptr ? Arguments{} : *arguments;
}

Answer answer_of(const Words& words) {
  const auto parsed = parse_arguments(words);
  const auto* answer = std::get_if<Answer>(&parsed);
  EXPECT_NE(answer, nullptr);
  return answer == nullptr ? Answer{} : *answer;
}

void expect_usage(const Words& words, const std::string& text) {
  const Answer answer = answer_of(words);
  EXPECT_EQ(answer.text, text);
  EXPECT_EQ(answer.code, ExitCode::usage);
  EXPECT_TRUE(answer.on_stderr);
}

}  // namespace

TEST(Arguments, every_command_is_known_and_has_an_example) {
  for (const CommandSpec& spec : command_table()) {
    std::vector<std::string> words{spec.name};
    if (spec.takes_step) words.emplace_back("k/r:step");
    if (spec.takes_command) words.insert(words.end(), {"n1", "--", "true"});
    for (const std::string& operand : split(spec.operands, ' ')) words.push_back(operand);
    if (spec.takes_backup) words.emplace_back("backups/edge");
    if (spec.needs_database) words.emplace_back("--db=nb");
    if (*spec.verbs != '\0') words.push_back(split(spec.verbs, '|').front());
    EXPECT_EQ(arguments_of(words).command, spec.name);
    EXPECT_NE(std::string(spec.example).find("kiln " + std::string(spec.name)), std::string::npos);
  }
}

TEST(Arguments, options_go_before_and_after_the_command) {
  const Arguments arguments = arguments_of(
      {"--color", "never", "apply", "site.toml", "--auto-approve", "-v", "--parallelism=4", "--json"});
  EXPECT_EQ(arguments.command, "apply");
  EXPECT_EQ(arguments.file, "site.toml");
  EXPECT_EQ(arguments.color, render::ColorChoice::never);
  EXPECT_EQ(arguments.parallelism, 4U);
  EXPECT_TRUE(arguments.auto_approve && arguments.verbose && arguments.json);
  EXPECT_FALSE(arguments.quiet);
}

TEST(Arguments, the_file_is_kiln_toml_unless_given) {
  EXPECT_EQ(arguments_of({"plan"}).file, "kiln.toml");
}

TEST(Arguments, a_backup_goes_before_the_file_and_a_database_has_a_short_name) {
  const Arguments arguments = arguments_of({"restore", "backups/edge", "site.toml", "--db", "sb"});
  EXPECT_EQ(arguments.backup, "backups/edge");
  EXPECT_EQ(arguments.file, "site.toml");
  EXPECT_EQ(arguments.database, Database::southbound);
  EXPECT_EQ(arguments.folder, "backups");
  EXPECT_EQ(answer_of({"restore"}).text, "kiln: DIR is missing\nhelp: see `kiln restore --help`\n");
  EXPECT_EQ(answer_of({"recover"}).text,
            "kiln: --db is missing\nhelp: choose the database with --db nb or --db sb\n");
  EXPECT_EQ(answer_of({"recover", "--db=ovs"}).code, ExitCode::usage);
}

TEST(Arguments, help_is_for_stdout) {
  const Answer answer = answer_of({"--help"});
  EXPECT_FALSE(answer.on_stderr);
  EXPECT_EQ(answer.code, ExitCode::done);
  render::expect_golden("cli/help/stdout", answer.text);
}

TEST(Arguments, help_of_each_command) {
  for (const CommandSpec& spec : command_table())
    render::expect_golden("cli/help-" + std::string(spec.name) + "/stdout",
                          answer_of({spec.name, "-h"}).text);
}

TEST(Arguments, no_command_is_a_usage_error_with_the_help) {
  expect_usage({}, answer_of({"--help"}).text);
}

TEST(Arguments, unknown_command_suggests_a_near_one) {
  expect_usage({"plna"}, "kiln: unknown command `plna`\nhelp: command with a similar name: `plan`\n");
  expect_usage({"frobnicate"},
               "kiln: unknown command `frobnicate`\nhelp: `kiln --help` lists the commands\n");
}

TEST(Arguments, unknown_option_suggests_a_near_one) {
  expect_usage({"plan", "--jsn"},
               "kiln: unknown option `--jsn`\nhelp: option with a similar name: `--json`\n");
  expect_usage({"plan", "--parallel=3"},
               "kiln: unknown option `--parallel=3`\nhelp: option with a similar name: `--parallelism`\n");
  expect_usage({"schema", "--auto-approve"},
               "kiln: unknown option `--auto-approve`\nhelp: `kiln schema --help` lists the options\n");
}

TEST(Arguments, words_of_other_tools_are_answered_with_our_own) {
  expect_usage({"apply", "--dry-run"},
               "kiln: unknown option `--dry-run`\n"
               "help: `kiln plan` shows what apply would do, and changes nothing\n");
  expect_usage(
      {"status", "-f", "edge.toml"},
      "kiln: unknown option `-f`\nhelp: pass the configuration as an argument: `kiln status edge.toml`\n");
  expect_usage({"diff"},
               "kiln: unknown command `diff`\nhelp: `kiln plan` shows what differs, and changes nothing\n");
  expect_usage({"destroy", "--yes"},
               "kiln: unknown option `--yes`\nhelp: `--name CLUSTER` skips the confirmation prompt\n");
  expect_usage({"apply", "-yes"},
               "kiln: unknown option `--yes`\nhelp: `-y` (`--auto-approve`) skips the approval prompt\n");
  expect_usage({"-y", "apply"},
               "kiln: unknown option `-y`\nhelp: put the option after the command: `kiln apply -y`\n");
  // Where the word is an option it stays one.
  EXPECT_TRUE(arguments_of({"fmt", "--check"}).check);
  EXPECT_TRUE(arguments_of({"logs", "-f"}).follow);
}

TEST(Arguments, a_help_names_no_option_that_the_command_does_not_take) {
  const std::regex option("`(-[-a-z]+)");
  for (const CommandSpec& command : command_table())
    for (const char* const word :
         {"--dry-run", "--limit", "--yes", "--force", "--output", "--json", "--fix"}) {
      if (find_option(&command, word) != nullptr) continue;
      const std::string help = answer_of({command.name, word}).text;
      for (std::sregex_iterator at(help.begin() + static_cast<std::ptrdiff_t>(help.find("help: ")),
                                   help.end(), option);
           at != std::sregex_iterator(); ++at)
        EXPECT_NE(find_option(&command, (*at)[1]), nullptr) << command.name << ' ' << word << ": " << help;
    }
}

TEST(Arguments, long_options_may_have_one_hyphen) {
  for (const Words& words : std::vector<Words>{{"plan", "-out=site.plan"},
                                               {"plan", "-out", "site.plan"},
                                               {"plan", "-o=site.plan"},
                                               {"plan", "-osite.plan"}}) {
    EXPECT_EQ(arguments_of(words).out, "site.plan") << words[1];
    EXPECT_EQ(arguments_of(words).file, "kiln.toml") << words[1];
  }
  EXPECT_TRUE(arguments_of({"apply", "-json", "-auto-approve"}).auto_approve);
  EXPECT_TRUE(arguments_of({"plan", "-vq"}).quiet);
  for (const char* const word : {"-output", "-outfile", "-name"})
    EXPECT_TRUE(answer_of({"plan", word, "site.plan"})
                    .text.starts_with("kiln: unknown option `-" + std::string(word) + '`'))
        << word;
  EXPECT_EQ(arguments_of({"history", "-n=3"}).newest, 3U);
  expect_usage({"plan", "-target=n1"},
               "kiln: unknown option `--target=n1`\nhelp: `--node n1` limits the run to one node\n");
  // What follows an option is its value.
  EXPECT_EQ(arguments_of({"lock", "break", "--reason", "-reason=none"}).reason, "-reason=none");
}

TEST(Arguments, a_result_is_not_written_over_a_file_of_kilns) {
  for (const char* option : {"--out", "--json-into"})
    expect_usage(
        {"plan", option, "site.toml"},
        "kiln: " + std::string(option == std::string("--out") ? "-o,--out" : option) +
            ": `site.toml` looks like a configuration file and would be overwritten; choose another name\n"
            "help: `kiln --help` lists commands and options\n");
}

TEST(Arguments, version_help_and_yes_as_elsewhere) {
  EXPECT_EQ(arguments_of({"--version"}).command, "version");
  EXPECT_EQ(answer_of({"help"}).text, answer_of({"--help"}).text);
  EXPECT_EQ(answer_of({"help", "plan"}).text, answer_of({"plan", "--help"}).text);
  EXPECT_EQ(answer_of({"help", "plan"}).code, ExitCode::done);
  expect_usage({"help", "plna"}, answer_of({"plna"}).text);
  for (const char* command : {"apply", "reboot"}) EXPECT_TRUE(arguments_of({command, "-y"}).auto_approve);
  EXPECT_TRUE(arguments_of({"recover", "--db=nb", "-y"}).auto_approve);
}

TEST(Arguments, one_file_only) {
  expect_usage({"plan", "a.toml", "b.toml"},
               "kiln: unknown argument `b.toml`\nhelp: `kiln plan --help` lists the options\n");
}

TEST(Arguments, a_run_of_the_journal_is_told_from_a_file_by_its_form) {
  EXPECT_EQ(arguments_of({"history", "4f1c2a9b"}).run, "4f1c2a9b");
  EXPECT_EQ(arguments_of({"history", "4f1c2a9b"}).file, "kiln.toml");
  const Arguments both = arguments_of({"history", "cafe", "4f1c", "-n", "3"});
  EXPECT_EQ(both.file, "cafe");
  EXPECT_EQ(both.run, "4f1c");
  EXPECT_EQ(both.newest, 3U);
  EXPECT_EQ(arguments_of({"history", "./cafe"}).file, "./cafe");
  EXPECT_EQ(arguments_of({"history", "abc"}).file, "abc");
  expect_usage({"history", "a.toml", "b.toml"},
               "kiln: unknown argument `b.toml`\nhelp: `kiln history --help` lists the options\n");
}

TEST(Arguments, values_say_what_was_expected) {
  expect_usage({"plan", "--color", "red"},
               "kiln: --color: `red` is not one of auto, always, never\nhelp: `kiln --help` lists commands "
               "and options\n");
  expect_usage({"plan", "--parallelism", "0"},
               "kiln: --parallelism: `0` is not a number from 1 to 1024\n"
               "help: `kiln --help` lists commands and options\n");
  EXPECT_EQ(answer_of({"plan", "--parallelism"}).code, ExitCode::usage);
}

}  // namespace kiln::cli::arguments_test

#include "cli/habits.h"

#include <algorithm>
#include <vector>

#include "base/text.h"

namespace kiln::cli {
namespace {

struct Habit {
  const char* words;
  const char* help;           ///< COMMAND stands for the one that it was written with
  const char* commands = "";  ///< with which the help is true; "" for all. The first that fits counts.
};

const std::vector<Habit>& habits_of_options() {
  constexpr const char* kFile = "-f --file -c --config --config-file -i --inventory --var-file";
  constexpr const char* kDry = "--dry-run --dryrun --check --diff --noop --simulate --what-if --preview";
  constexpr const char* kPart = "--target --limit --host --hosts --only --nodes --tags";
  constexpr const char* kYes =
      "-y --yes --assume-yes --force --no-input --non-interactive --confirm --autoapprove --auto-approve";
  static const std::vector<Habit> kOptions{
      {kFile, "pass the configuration as an argument: `kiln COMMAND edge.toml`",
       "plan apply validate status doctor verify backup destroy reboot recover fmt"},
      {kFile, "pass the configuration as an argument, not as an option"},
      {kDry, "`kiln plan` shows what apply would do, and changes nothing", "plan apply"},
      {kDry, "this command shows its plan and asks for approval before it changes anything",
       "destroy reboot recover restore"},
      {kPart, "`--node n1` limits the run to one node", "plan apply"},
      {kYes, "`-y` (`--auto-approve`) skips the approval prompt", "apply reboot recover"},
      {kYes, "`--name CLUSTER` skips the confirmation prompt", "destroy restore"},
      {"--fix --repair", "`kiln apply` fixes the differences that `kiln plan` shows"},
      {"--forks --threads --jobs -j", "`--parallelism 8` works on up to 8 hosts at a time"},
      {"--no-color --no-colour --nocolor", "use `--color never`"},
      {"--output", "use `--format`", "plan apply status history show verify doctor validate"},
      {"--local", "`kiln validate` and `kiln test` need no host", "plan apply doctor"},
  };
  return kOptions;
}

const std::vector<Habit>& habits_of_commands() {
  static const std::vector<Habit> kCommands{
      {"diff preview refresh", "`kiln plan` shows what differs, and changes nothing"},
      {"deploy run up converge sync push install provision reconcile",
       "`kiln apply` changes the hosts to match the configuration"},
      {"format", "use `kiln fmt`"},
      {"check lint test", "`kiln validate` checks the configuration, and `kiln doctor` checks the hosts"},
      {"rollback undo revert", "revert the configuration (`git revert`), then run `kiln apply`"},
      {"state list ls ps get", "use `kiln status`"},
      {"fix repair heal", "`kiln doctor` finds problems and suggests fixes"},
      {"down teardown delete remove",
       "`kiln destroy` removes everything; to remove one resource, delete it from the configuration and run "
       "`kiln apply`"},
      {"new create bootstrap", "`kiln init` writes a configuration, and `kiln apply` deploys it"},
      {"log journal", "`kiln logs` shows the daemons' logs, and `kiln history` shows kiln's past runs"},
      {"unlock force-unlock", "use `kiln lock break`"},
  };
  return kCommands;
}

bool has_word(const char* words, const std::string& word) {
  const std::vector<std::string> all = split(words, ' ');
  return std::ranges::find(all, word) != all.end();
}

}  // namespace

std::string habit_help(const std::string& word, const CommandSpec* command) {
  const std::string name = word.substr(0, word.find('='));
  for (const Habit& habit : name.starts_with('-') ? habits_of_options() : habits_of_commands()) {
    const bool fits =
        *habit.commands == '\0' || (command != nullptr && has_word(habit.commands, command->name));
    if (!has_word(habit.words, name) || !fits) continue;
    std::string help = habit.help;
    constexpr std::string_view kCommand = "COMMAND";
    if (const std::size_t at = help.find(kCommand); at != std::string::npos)
      help.replace(at, kCommand.size(), command == nullptr ? "plan" : command->name);
    return help;
  }
  return "";
}

bool is_habit(const std::string& option) {
  return std::ranges::any_of(habits_of_options(),
                             [&](const Habit& habit) { return has_word(habit.words, option); });
}

}  // namespace kiln::cli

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
      {kFile, "the file is an argument: `kiln COMMAND edge.toml`",
       "plan apply validate status doctor verify backup destroy reboot recover fmt"},
      {kFile, "the file is an argument, and no option"},
      {kDry, "`kiln plan` shows what apply would do, and changes nothing", "plan apply"},
      {kDry, "it shows what it would do, and asks before it does it", "destroy reboot recover restore"},
      {kPart, "`--node n1` is for a part of the deployment", "plan apply"},
      {kYes, "`-y` (`--auto-approve`) asks no question", "apply reboot recover"},
      {kYes, "`--name edge`, with the cluster's name, asks no question", "destroy restore"},
      {"--fix --repair", "`kiln apply` mends what `kiln plan` shows"},
      {"--forks --threads --jobs -j", "`--parallelism 8` is for hosts that are worked on at once"},
      {"--no-color --no-colour --nocolor", "`--color never`"},
      {"--output --format", "`--json`", "plan apply status doctor history show verify"},
      {"--output --format --json", "`--diagnostics json`", "validate"},
  };
  return kOptions;
}

const std::vector<Habit>& habits_of_commands() {
  static const std::vector<Habit> kCommands{
      {"diff preview refresh", "`kiln plan` shows what differs, and changes nothing"},
      {"deploy run up converge sync push install provision reconcile",
       "`kiln apply` makes the hosts what the file says"},
      {"format", "`kiln fmt`"},
      {"check lint test", "`kiln validate` looks at the file, `kiln doctor` at the hosts"},
      {"rollback undo revert", "put the file back (`git revert`), then `kiln apply`"},
      {"state list ls ps get", "`kiln status`"},
      {"fix repair heal", "`kiln doctor` says what is wrong, and what mends it"},
      {"down teardown delete remove",
       "`kiln destroy`; a part goes with its table in the file, and `kiln apply`"},
      {"new create bootstrap", "`kiln init` writes a file, `kiln apply` makes what it says"},
      {"log journal", "`kiln logs`; what kiln did is in `kiln history`"},
      {"unlock force-unlock", "`kiln lock break`"},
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

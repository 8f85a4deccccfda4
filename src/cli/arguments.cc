#include "cli/arguments.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "base/text.h"
#include "cli/habits.h"
#include "cli/help.h"
#include "cli/options.h"
#include "cli/shared_options.h"

namespace kiln::cli {
namespace {

void add_options(CLI::App& app, const std::vector<OptionSpec>& options, Arguments& arguments) {
  for (const OptionSpec& option : options) {
    if (option.flag != nullptr) {
      app.add_flag(option.names, arguments.*option.flag);
      continue;
    }
    const auto take = [&option, &arguments](const std::string& value) {
      const std::string wrong = option.take(arguments, value);
      if (!wrong.empty()) throw CLI::ValidationError(option.names, wrong);
    };
    if (!option.repeatable) {
      app.add_option_function<std::string>(option.names, take);
      continue;
    }
    const auto take_all = [take](const std::vector<std::string>& values) {
      std::ranges::for_each(values, take);
    };
    app.add_option_function<std::vector<std::string>>(option.names, take_all)->allow_extra_args(false);
  }
}

Answer usage_error(const std::string& problem, const std::string& help) {
  return {"kiln: " + problem + "\nhelp: " + help + '\n', true, ExitCode::usage};
}

/// A word that means nothing here: an option, or a command or file too many.
Answer unknown_word(const std::string& word, const CommandSpec* command) {
  const std::string more = command == nullptr
                               ? "`kiln --help` lists the commands"
                               : "`kiln " + std::string(command->name) + " --help` lists the options";
  if (word == "--sandbox" && command != nullptr && *command->why_no_sandbox != '\0')
    return usage_error(
        "`kiln " + std::string(command->name) + "` does not take --sandbox: " + command->why_no_sandbox,
        more);
  std::vector<std::string> names;
  const bool option = word.starts_with('-');
  if (option) {
    const auto collect = [&](const std::vector<OptionSpec>& options) {
      for (const OptionSpec& known : options)
        for (const std::string& name : split(known.names, ',')) names.push_back(name);
    };
    collect(common_options());
    if (command != nullptr) collect(command->options);
  } else if (command == nullptr) {
    for (const CommandSpec& known : command_table()) names.emplace_back(known.name);
  }
  const char* const kind = option ? "option" : command == nullptr ? "command" : "argument";
  const std::vector<std::string> near = near_names(word.substr(0, word.find('=')), names);
  std::string help;
  if (option && command != nullptr && find_option(command, word) != nullptr)
    help = "put the option after the command: `kiln " + std::string(command->name) + ' ' + word + '`';
  else if (option || command == nullptr)
    help = habit_help(word, command);
  if (help.empty() && !near.empty())
    help = std::string(kind) + " with a similar name: `" + near.front() + "`";
  if (help.empty()) help = more;
  return usage_error("unknown " + std::string(kind) + " `" + word + "`", help);
}

/// Digits of a run's id; a file of such a name is meant by `./cafe`.
bool is_run(const std::string& word) {
  return word.size() >= 4 && word.size() <= 12 &&
         word.find_first_not_of("0123456789abcdef") == std::string::npos;
}

/// Takes the file out of the words: no node and no daemon has a name like it. A second one comes back.
std::string take_file(Arguments& arguments) {
  const auto is_file = [](const std::string& word) {
    return word.ends_with(".toml") || word.find('/') != std::string::npos;
  };
  const auto found = std::ranges::find_if(arguments.words, is_file);
  if (found == arguments.words.end()) return "";
  arguments.file = *found;
  arguments.words.erase(found);
  const auto more = std::ranges::find_if(arguments.words, is_file);
  return more == arguments.words.end() ? "" : *more;
}

/// Chooses the command that runs, and checks the options against it and against each other. Returns
/// the usage error, if any.
std::optional<Answer> choose_command(const CLI::App& parsed, const CommandSpec& typed, Arguments& arguments) {
  const CommandSpec& command = command_to_run(typed, arguments);
  arguments.command = command.name;
  std::string problem = resolve_shared_options(command, arguments);
  for (const CLI::Option* option : parsed.get_options())
    if (option->count() > 0 && option->nonpositional() &&
        find_option(&command, option->get_name()) == nullptr)
      problem = option->get_name() + " cannot be used with " + (arguments.live ? "--live" : "--sandbox");
  if (problem.empty()) return std::nullopt;
  return usage_error(problem, (&command == &typed ? "" : "this runs `kiln " + arguments.command + "`; ") +
                                  "`kiln " + arguments.command + " --help` lists the options");
}

std::variant<Arguments, Answer> answer_for(const CLI::App& app, Arguments arguments) {
  const std::vector<CLI::App*> chosen = app.get_subcommands();
  const CommandSpec* const command = chosen.empty() ? nullptr : find_command(chosen.front()->get_name());
  if (command != nullptr && command->takes_command && !arguments.help &&
      ((arguments.word.empty() && !arguments.sandbox) || arguments.remote.empty()))
    return usage_error(
        arguments.sandbox ? "expected `--` and a command" : "expected a node, `--` and a command",
        command->example);
  if (const std::vector<std::string> unknown = app.remaining(true); !unknown.empty())
    return unknown_word(unknown.front(), command);
  // The sandbox takes the place of a node or a database file, so the argument is its configuration.
  if (arguments.sandbox && arguments.word.ends_with(".toml") && *command->verbs == '\0')
    arguments.file = std::exchange(arguments.word, "");
  if (command != nullptr)
    if (const auto refusal = choose_command(*chosen.front(), *command, arguments)) return *refusal;
  if (arguments.help) return Answer{command == nullptr ? help_text() : help_text(*command)};
  if (command == nullptr) return Answer{help_text(), true, ExitCode::usage};
  if (*command->words != '\0' && command->takes_file)
    if (const std::string more = take_file(arguments); !more.empty()) return unknown_word(more, command);
  if (command->takes_step && arguments.step.empty())
    return usage_error("expected a resource id, a step id or a slug", "see `kiln explain --help`");
  if (arguments.operands.size() < split(command->operands, ' ').size())
    return usage_error("expected " + std::string(command->operands),
                       "for example: " + std::string(command->example));
  if (command->needs_database && !arguments.database)
    return usage_error("--db is missing", "choose the database with --db nb or --db sb");
  if (*command->verbs != '\0') {
    const std::vector<std::string> verbs = split(command->verbs, '|');
    if (std::ranges::find(verbs, arguments.word) == verbs.end())
      return usage_error(
          '`' + std::string(command->name) + "` needs one of these subcommands: " + join(verbs, ", "),
          "see `kiln " + std::string(command->name) + " --help`");
  }
  if (command->takes_backup && arguments.backup.empty())
    return usage_error("DIR is missing", "see `kiln restore --help`");
  if (command->takes_run && arguments.run.empty() && is_run(arguments.file))
    arguments.run = std::exchange(arguments.file, Arguments{}.file);
  if (!arguments.run.empty() && !is_run(arguments.run)) return unknown_word(arguments.run, command);
  return arguments;
}

/// "--output", which begins as `--out` does, or is what another tool or command has: `-output` is not `-o`
/// with the value `utput`.
bool looks_long(const std::string& word) {
  const auto begins_so = [&](const OptionSpec& option) {
    const std::string longest = split(option.names, ',').back();
    return longest.starts_with("--") && word.starts_with(longest);
  };
  return is_habit(word) || std::ranges::any_of(command_table(), [&](const CommandSpec& command) {
           return std::ranges::any_of(command.options, begins_so);
         });
}

/// `-out=F` as `--out=F`: it would be the option `-o` with the value `ut=F`. `-o=F` is the same.
std::string with_two_hyphens(const std::string& word, const CommandSpec* command) {
  const std::size_t name = word.find('=') == std::string::npos ? word.size() : word.find('=');
  if (name < 2 || word[0] != '-' || word[1] == '-') return word;
  const OptionSpec* const option = find_option(command, word);
  if (option != nullptr && name < word.size())
    return split(option->names, ',').back() + word.substr(name);  // the long one is the last
  const bool is_long = name > 2 && (name < word.size() || looks_long('-' + word));
  return is_long ? '-' + word : word;
}

/// What people write who come from other tools, in kiln's own words.
std::vector<std::string> in_our_words(std::vector<std::string> words) {
  if (!words.empty() && (words.front() == "--version" || words.front() == "-version"))
    words.front() = "version";
  if (!words.empty() && words.front() == "help") {
    words.erase(words.begin());
    words.emplace_back("--help");
  }
  const auto name =
      std::ranges::find_if(words, [](const std::string& word) { return find_command(word) != nullptr; });
  const CommandSpec* const command = name == words.end() ? nullptr : find_command(*name);
  bool is_value = false;  // of the option before: whatever it looks like, it stays
  for (std::string& word : words) {
    if (word == "--") break;
    if (!std::exchange(is_value, false)) {
      word = with_two_hyphens(word, command);
      const OptionSpec* const option = find_option(command, word);
      is_value = option != nullptr && option->takes_value() && word.find('=') == std::string::npos;
    }
  }
  return words;
}

}  // namespace

std::variant<Arguments, Answer> parse_arguments(const std::vector<std::string>& words) {
  Arguments arguments;
  CLI::App app("", "kiln");
  app.set_help_flag();
  app.allow_extras();
  app.require_subcommand(0, 1);
  add_options(app, common_options(), arguments);
  for (const CommandSpec& command : command_table()) {
    CLI::App* const sub = app.add_subcommand(command.name);
    sub->set_help_flag();
    sub->allow_extras();
    sub->fallthrough();
    add_options(*sub, command.options, arguments);
    if (command.takes_step) sub->add_option("STEP", arguments.step);
    if (*command.verbs != '\0') sub->add_option("VERB", arguments.word);
    if (command.takes_command) sub->add_option("NODE", arguments.word);
    for (const std::string& operand : split(command.operands, ' '))
      sub->add_option_function<std::string>(
          operand, [&](const std::string& word) { arguments.operands.push_back(word); });
    if (command.takes_backup) sub->add_option("DIR", arguments.backup);
    if (*command.words != '\0') sub->add_option(command.words, arguments.words);
    if (command.takes_file && *command.words == '\0') sub->add_option("FILE", arguments.file);
    if (command.takes_files) sub->add_option("FILE", arguments.files);
    if (command.takes_run) sub->add_option("RUN", arguments.run);
    if (*command.word != '\0') sub->add_option(command.word, arguments.word);
  }
  std::vector<std::string> reversed = in_our_words(words);
  const auto named = std::ranges::find_if(reversed, find_command);
  if (const auto rest = std::find(named, reversed.end(), "--");
      rest != reversed.end() &&
      (find_command(*named)->takes_command || find_command(*named)->may_take_command)) {
    arguments.remote.assign(rest + 1, reversed.end());
    reversed.erase(rest, reversed.end());
  }
  std::ranges::reverse(reversed);  // as CLI11 wants them
  try {
    app.parse(reversed);
  } catch (const CLI::ParseError& error) {
    return usage_error(error.what(), "`kiln --help` lists commands and options");
  }
  return answer_for(app, std::move(arguments));
}

}  // namespace kiln::cli

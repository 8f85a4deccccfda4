#include "cli/options.h"

#include <algorithm>

#include "base/text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"

namespace kiln::cli {
namespace {

constexpr std::size_t kMostParallel = 1024;

std::string take_color(Arguments& arguments, const std::string& value) {
  if (value == "auto") {
    arguments.color = render::ColorChoice::automatic;
  } else if (value == "always") {
    arguments.color = render::ColorChoice::always;
  } else if (value == "never") {
    arguments.color = render::ColorChoice::never;
  } else {
    return "`" + value + "` is not one of auto, always, never";
  }
  return "";
}

std::string take_progress(Arguments& arguments, const std::string& value) {
  arguments.progress = value;
  return one_of(value, {"auto", "lines", "actions", "json"});
}

std::string take_parallelism(Arguments& arguments, const std::string& value) {
  return take_number(arguments.parallelism, value, kMostParallel);
}

}  // namespace

const std::vector<OptionSpec>& common_options() {
  static const std::vector<OptionSpec> options{
      {"-v,--verbose", "", "show every attribute, step, action and row of others", &Arguments::verbose},
      {"-q,--quiet", "", "no progress, only results and problems", &Arguments::quiet},
      {"--color", "WHEN", "auto (for terminals), always or never", nullptr, take_color},
      {"--progress", "STYLE", "auto, lines, actions or json ($KILN_PROGRESS)", nullptr, take_progress},
      {"--parallelism", "N", "hosts that are worked on at once (16)", nullptr, take_parallelism},
      {"-h,--help", "", "this text", &Arguments::help},
  };
  return options;
}

const std::vector<CommandSpec>& command_table() {
  static const std::vector<CommandSpec> commands{
      validate_command(), plan_command(),    show_command(),    explain_command(), status_command(),
      report_command(),   graph_command(),   doctor_command(),  verify_command(),  history_command(),
      backup_command(),   logs_command(),    support_command(), certs_command(),   apply_command(),
      watch_command(),    destroy_command(), restore_command(), recover_command(), reboot_command(),
      lock_command(),     ca_command(),      init_command(),    import_command(),  fmt_command(),
      trust_command(),    sudoers_command(), schema_command(),  exec_command(),    completion_command(),
      man_command(),      version_command(),
  };
  return commands;
}

const std::vector<ExitMeaning>& exit_meanings() {
  static const std::vector<ExitMeaning> meanings{
      {0, "done: nothing to do, or all applied and verified"},
      {1, "an error not listed below; doctor: a WARN or UNKNOWN, and no FAIL"},
      {2,
       "changes pending, or something does not work (watch, --detailed-exitcode, --exit-code); doctor: "
       "a FAIL"},
      {3, "the file is not valid (or fmt --check would change it)"},
      {4,
       "a gate is closed: not approved, more would be deleted than one apply may, what is lost may come "
       "back, the hosts tell of an authority or a database that is not here, an include lost its files, "
       "a reboot is asked for while not all is well, or an upgrade waits for members or for `soak`"},
      {5,
       "the plan is stale: facts that it rests on have changed since it was saved, or while somebody was "
       "asked"},
      {6, "another run holds the lease: nothing was changed"},
      {7, "partly applied, put off or interrupted; a new run continues"},
      {8, "a step that could cut its host off failed, and the host has taken it back"},
      {9, "such a step failed, and the host is not known to be as before"},
      {10, "nothing would change on the hosts that answer, and not all did (only with --detailed-exitcode)"},
      {64, "usage"},
  };
  return meanings;
}

const CommandSpec* find_command(const std::string& name) {
  const auto found = std::ranges::find(command_table(), name, &CommandSpec::name);
  return found == command_table().end() ? nullptr : &*found;
}

const OptionSpec* find_option(const CommandSpec* command, const std::string& word) {
  const std::string name = word.substr(0, word.find('='));
  const auto has_name = [&](const OptionSpec& option) {
    const std::vector<std::string> names = split(option.names, ',');
    return std::ranges::find(names, name) != names.end();
  };
  for (const auto* options : {command == nullptr ? nullptr : &command->options, &common_options()}) {
    if (options == nullptr) continue;
    if (const auto found = std::ranges::find_if(*options, has_name); found != options->end()) return &*found;
  }
  return nullptr;
}

}  // namespace kiln::cli

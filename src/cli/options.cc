#include "cli/options.h"

#include <algorithm>

#include "base/text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/shared_options.h"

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
      {"-v,--verbose", "", "show every attribute, step, action and unmanaged row", &Arguments::verbose},
      {"-q,--quiet", "", "show only results and problems, no progress", &Arguments::quiet},
      {"--color", "WHEN", "use colour: auto (on a terminal), always or never", nullptr, take_color},
      {"--progress", "STYLE",
       "auto, lines (one per finished step), actions (also each action and wait) or json; default: "
       "$KILN_PROGRESS, or auto",
       nullptr, take_progress},
      {"--parallelism", "N", "work on up to N hosts at a time (default: 16)", nullptr, take_parallelism},
      {"-h,--help", "", "show this help", &Arguments::help},
  };
  return options;
}

const std::vector<CommandSpec>& command_table() {
  static const std::vector<CommandSpec> commands = [] {
    std::vector<CommandSpec> all{
        init_command(),    validate_command(), test_command(),    plan_command(),       apply_command(),
        status_command(),  audit_command(),    verify_command(),  report_command(),     doctor_command(),
        trace_command(),   show_command(),     explain_command(), ports_command(),      graph_command(),
        history_command(), backup_command(),   logs_command(),    drops_command(),      support_command(),
        watch_command(),   destroy_command(),  restore_command(), recover_command(),    reboot_command(),
        lock_command(),    certs_command(),    ca_command(),      import_command(),     sandbox_command(),
        serve_command(),   provider_command(), vif_command(),     fmt_command(),        trust_command(),
        sudoers_command(), schema_command(),   exec_command(),    completion_command(), man_command(),
        version_command(),
    };
    std::ranges::for_each(all, add_shared_options);
    return all;
  }();
  return commands;
}

const std::vector<ExitMeaning>& exit_meanings() {
  static const std::vector<ExitMeaning> meanings{
      {0, "Success: there was nothing to do, or all changes were applied and verified."},
      {1,
       "An error that is not listed below. Also used when `test`, `status`, `verify` or `certs` finds a "
       "problem, and "
       "when `doctor` reports WARN or UNKNOWN, but no FAIL."},
      {2,
       "Changes are pending or something is unhealthy (only `plan --detailed-exitcode`, `show --exit-code` "
       "and `watch`). Also used when `doctor` reports FAIL, and when `audit` finds an error."},
      {3, "The configuration is invalid, or `fmt --check` found a file that needs formatting."},
      {4,
       "A safety check stopped the command. For example: the plan was not approved, it would break a check, "
       "it has a loss that is not accepted, it exceeds the deletion "
       "limit, lost members may still return, the hosts' CA or database is missing, an include pattern no "
       "longer matches any file, the deployment is not healthy enough to reboot, or an upgrade is waiting "
       "for members or for `soak`."},
      {5, "The plan is stale: the hosts changed after it was saved, or while kiln waited for approval."},
      {6, "Another run holds the lock. Nothing was changed."},
      {7,
       "The run is incomplete: only some steps succeeded, changes were deferred, or the run was interrupted. "
       "Fix the "
       "cause, then run the command again to resume."},
      {8, "A step that could disconnect its host failed, and the host rolled it back."},
      {9, "A step that could disconnect its host failed, and the rollback failed or could not be confirmed."},
      {10,
       "The reachable hosts need no changes, but some hosts are unreachable (only `plan "
       "--detailed-exitcode`)."},
      {11, "A check broke, and `on-failed-check = \"rollback\"` restored the rows. The check passes again."},
      {12, "A check broke, and the rows could not be restored, or the check still fails."},
      {64, "The command line is invalid."},
      {73, "The file of `doctor --metrics-file` could not be written."},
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

#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/prefetch.h"
#include "cli/saved.h"
#include "cli/terminal.h"

namespace kiln::cli {
namespace {

ExitCode run_apply(const Arguments& arguments, World& world, Screen& screen) {
  if (is_saved_plan(arguments.file, world)) return run_apply_saved(arguments, world, screen);
  Prefetch prefetch(arguments, world);
  const std::optional<Wanted> wanted = prefetch.load(screen);
  // From here the file is right by itself.
  std::string command = "apply";  // as the history has it
  for (const std::string& node : arguments.convert_without) command += " --convert-without " + node;
  return wanted ? converge(*wanted, command, arguments, prefetch.world(), screen) : ExitCode::invalid;
}

}  // namespace

CommandSpec apply_command() {
  return {.name = "apply",
          .group = CommandGroup::change,
          .summary = "change the hosts to match the configuration",
          .detail =
              "Shows the plan, asks for approval and runs the steps. Then verifies that the hosts match "
              "the configuration and that every check passes. Takes a backup first if the plan stops the "
              "last servers of a database. With `on-failed-check`, it refuses a change that breaks a check "
              "(exit code 4), or "
              "restores the rows afterwards (exit code 11). With on-loss = \"refuse\", it refuses a plan "
              "with a loss that --allow-loss does not accept (exit code 4).\n\n"
              "Press Ctrl-C once to stop after the running steps, or twice to stop immediately. After an "
              "interruption or a failure (exit code 7), run `kiln apply` again to resume.\n\n"
              "FILE may be a saved plan. kiln then runs exactly the saved steps without asking. It refuses "
              "the plan if the state that the plan depends on has changed (exit code 5).",
          .example = "kiln apply --auto-approve",
          .takes_file = true,
          .options =
              {kAutoApprove,
               kFull,
               kNode,
               kExclude,
               kOnly,
               kEmptyInclude,
               kRevision,
               kRequireClean,
               kAllowedSigners,
               kAllowOlder,
               kOnFailedCheck,
               kAllowLoss,
               {"--allow-delete", "N", "allow N deletions, overriding [safety] max-delete", nullptr,
                take_allow_delete},
               {"--convert-without", "NODE",
                "in an upgrade, convert the database schemas without waiting for this node; repeatable",
                nullptr, take_nodes<&Arguments::convert_without>, true},
               {"--new-authority", "", "replace the CA that the hosts trust with the CA in [ca] dir",
                &Arguments::new_authority},
               {"--new-database", "", "recreate permanently lost databases, empty; asks for the cluster name",
                &Arguments::new_database},
               {"--name", "NAME", "give the cluster name here, so that --new-database does not prompt for it",
                nullptr, take_text<&Arguments::cluster>},
               kPurge,
               kFolder,
               kLockTimeout,
               kDiagnostics},
          .sources = "live|sandbox",
          .formats = "text|json",
          .run = run_apply};
}

}  // namespace kiln::cli

#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/saved.h"
#include "cli/terminal.h"

namespace kiln::cli {
namespace {

ExitCode run_apply(const Arguments& arguments, World& world, Screen& screen) {
  if (is_saved_plan(arguments.file, world)) return run_apply_saved(arguments, world, screen);
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  // From here the file is right by itself.
  std::string command = "apply";  // as the history has it
  for (const std::string& node : arguments.convert_without) command += " --convert-without " + node;
  return wanted ? converge(*wanted, command, arguments, world, screen) : ExitCode::invalid;
}

}  // namespace

CommandSpec apply_command() {
  return {.name = "apply",
          .group = "Change",
          .summary = "carry out the plan and prove the result",
          .detail =
              "Plans, asks, carries out the steps, then looks again: nothing may differ and every\n"
              "check must pass. Interrupt it once to stop after what is running, twice to stop at\n"
              "once; in both cases, and after a failure, a new apply continues (exit code 7).\n"
              "Where the last servers of a database stop, a backup is made first.\n"
              "FILE may be a saved plan: then exactly its steps are done, unless a fact that they\n"
              "rest on has changed (exit code 5).",
          .example = "kiln apply --auto-approve",
          .takes_file = true,
          .options = {kAutoApprove,
                      kFull,
                      kNode,
                      kExclude,
                      kOnly,
                      kEmptyInclude,
                      kRevision,
                      kRequireClean,
                      kAllowedSigners,
                      kAllowOlder,
                      {"--allow-delete", "N", "N deletions are meant ([safety] max-delete)", nullptr,
                       take_allow_delete},
                      {"--convert-without", "NODE",
                       "convert the databases though this one has not reported; repeatable", nullptr,
                       take_nodes<&Arguments::convert_without>, true},
                      {"--new-authority", "", "replace the authority that hosts trust by the one in [ca] dir",
                       &Arguments::new_authority},
                      {"--new-database", "",
                       "make databases anew that are lost for good; asks for the cluster's name",
                       &Arguments::new_database},
                      {"--name", "NAME", "of the cluster, for --new-database: do not ask", nullptr,
                       take_text<&Arguments::cluster>},
                      kPurge,
                      kFolder,
                      kLockTimeout,
                      kDiagnostics,
                      kJson,
                      kJsonInto},
          .run = run_apply};
}

}  // namespace kiln::cli

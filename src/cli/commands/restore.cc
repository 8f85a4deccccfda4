#include <optional>

#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/shared_options.h"
#include "cli/terminal.h"
#include "engine/backup/drill.h"
#include "engine/maintenance/maintenance.h"
#include "render/backup_text.h"

namespace kiln::cli {
namespace {

Result<> show_drill(const Arguments& arguments, const World& world, Screen& screen) {
  const engine::Tools tools{Desired{}};
  KILN_TRY_ASSIGN(const engine::Backup backup,
                  engine::open_backup(arguments.backup, arguments.age_file, tools, world.files));
  KILN_TRY_ASSIGN(const auto served, engine::drill(backup, arguments.database, tools, world.files));
  screen.result([&] { return render::drill_text(backup, served); },
                [&] { return render::drill_json(backup, served); });
  return {};
}

ExitCode run_restore(const Arguments& arguments, World& world, Screen& screen) {
  if (const std::string why = why_wrong_source(arguments, arguments.drill, "--drill"); !why.empty())
    return screen.fail(ExitCode::usage, why);
  if (arguments.drill) {
    const Result<> shown = show_drill(arguments, world, screen);
    return shown ? ExitCode::done : screen.fail(ExitCode::failed, shown.error().text(), kUnchanged);
  }
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  const RunInput& desired = wanted->desired;
  Session session(desired, world, arguments, screen);
  Terminal terminal(*wanted, arguments, world, screen);
  const auto report =
      engine::restore_backup(arguments.backup, arguments.age_file, arguments.database, desired, session,
                             policy_of(arguments, desired, "restore"), terminal);
  return report ? terminal.end(*report) : terminal.end(report.error());
}

}  // namespace

CommandSpec restore_command() {
  return {.name = "restore",
          .group = CommandGroup::change,
          .summary = "restore the databases from a backup",
          .detail =
              "DIR is a directory that `kiln backup` created. Shows the rows that differ from the backup "
              "and asks you to confirm with the cluster name. Then backs up the current state and restores "
              "each database in one transaction.\n\n"
              "Deleted rows are recreated with their old UUIDs, changed rows are reverted, and rows added "
              "since the backup are deleted. Without --db, restores both databases, the northbound "
              "database first.\n\n"
              "With [northbound] or --sandbox, restores only the rows of this configuration in the "
              "northbound database.",
          .example = "kiln restore --db nb backups/edge-20261121T213000Z",
          .takes_file = true,
          .options = {{"--db", "DB", "restore only this database: nb or sb", nullptr, take_database},
                      {"--name", "NAME", "confirm with the cluster name instead of a prompt", nullptr,
                       take_text<&Arguments::cluster>},
                      {"--drill", "",
                       "only test the backup, in a temporary local ovsdb-server; needs no configuration",
                       &Arguments::drill},
                      {"--identity", "FILE", "the age(1) or SSH private key for an encrypted backup", nullptr,
                       take_text<&Arguments::age_file>},
                      kFolder,
                      kLockTimeout,
                      kDiagnostics},
          .sources = "live|local|sandbox",
          .formats = "text|json",
          .takes_backup = true,
          .run = run_restore};
}

}  // namespace kiln::cli

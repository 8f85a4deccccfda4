#include "engine/backup/backup.h"

#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/sandbox_target.h"
#include "cli/session.h"
#include "render/backup_text.h"

namespace kiln::cli {
namespace {

ExitCode run_backup(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  Session session(wanted.desired, world, arguments, screen);
  if (!arguments.survivor.empty() && !wanted.desired.nodes.contains(arguments.survivor))
    return screen.fail(ExitCode::failed,
                       arguments.sandbox ? no_node_in_sandbox(arguments.survivor)
                                         : "no node `" + arguments.survivor + "` in " + arguments.file,
                       "no backup was created");
  engine::BackupOf of;
  if (!arguments.survivor.empty())
    for (const Database database : of.databases) of.survivors[database] = arguments.survivor;
  of.recipients = arguments.age_file;
  const Result<engine::Backup> backup = engine::take_backup(wanted.desired, session.seams(), session.limits(),
                                                            world.files, arguments.folder, of);
  if (!backup) return screen.fail(ExitCode::failed, backup.error().text(), "no backup was created");
  screen.result([&] { return render::backup_text(*backup, screen.out_style()); },
                [&] { return json_text(render::backup_json(*backup)); });
  if (!of.recipients.empty()) screen.talk("encrypted to the keys in " + of.recipients + '\n');
  if (arguments.keep == 0) return ExitCode::done;
  const auto removed = engine::prune_backups(*backup, arguments.keep, world.files);
  if (!removed) return screen.fail(ExitCode::failed, removed.error().text(), "the new backup was created");
  for (const std::string& folder : *removed) screen.talk("removed " + folder + '\n');
  return ExitCode::done;
}

std::string take_keep(Arguments& arguments, const std::string& value) {
  return take_number(arguments.keep, value, 1'000'000);
}

}  // namespace

CommandSpec backup_command() {
  return {
      .name = "backup",
      .group = CommandGroup::inspect,
      .summary = "back up both databases to the local machine",
      .detail =
          "Creates a directory CLUSTER-TIME with a copy of the northbound database, a copy of the "
          "southbound database, and backup.json, which describes them. Each copy is a consistent "
          "snapshot. kiln checks on the host that the copy is readable, and verifies its checksum after the "
          "transfer. A failed backup leaves no directory.\n\n"
          "If a database has lost its quorum, use --survivor to read the database files of one node. "
          "Its servers need not be running.\n\nWith [northbound], copies that database through its remotes, "
          "and the southbound database too if there is a [southbound] table. A backup of a sandbox can be "
          "restored only to a sandbox.",
      .example = "kiln backup --out /srv/backups",
      .takes_file = true,
      .options = {{"--survivor", "NODE", "back up this node's database files; needs no quorum", nullptr,
                   take_text<&Arguments::survivor>},
                  {"--to", "DIR", "the same as --out", nullptr, take_text<&Arguments::folder>},
                  kFolder,
                  {"--keep", "N",
                   "afterwards, keep only the newest N backups of this cluster in the directory", nullptr,
                   take_keep},
                  {"--encrypt-to", "FILE", "encrypt to the age(1) or SSH public keys in FILE, one per line",
                   nullptr, take_text<&Arguments::age_file>},
                  kDiagnostics},
      .sources = "live|sandbox",
      .formats = "text|json",
      .run = with_wanted<run_backup>};
}

}  // namespace kiln::cli

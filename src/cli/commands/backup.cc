#include "engine/backup.h"

#include <nlohmann/json.hpp>

#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/session.h"
#include "render/backup_text.h"
#include "render/json_text.h"

namespace kiln::cli {
namespace {

ExitCode run_backup(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  Session session(wanted->desired, world, arguments, screen);
  if (!arguments.survivor.empty() && !wanted->desired.nodes.contains(arguments.survivor)) {
    screen.error("no node `" + arguments.survivor + "` in " + arguments.file, "there is no backup");
    return ExitCode::failed;
  }
  engine::BackupOf of;
  of.survivor = arguments.survivor;
  of.recipients = arguments.age_file;
  const Result<engine::Backup> backup = engine::take_backup(
      wanted->desired, session.seams(), session.limits(), world.files, arguments.folder, of);
  if (!backup) {
    screen.error(backup.error().text(), "there is no backup");
    return ExitCode::failed;
  }
  screen.result([&] { return render::backup_text(*backup, screen.out_style()); },
                [&] { return render::json_text(render::backup_json(*backup)); });
  if (!of.recipients.empty()) screen.talk("encrypted to the keys in " + of.recipients + '\n');
  if (arguments.keep == 0) return ExitCode::done;
  const auto removed = engine::prune_backups(*backup, arguments.keep, world.files);
  if (!removed) {
    screen.error(removed.error().text(), "the new backup is there");
    return ExitCode::failed;
  }
  for (const std::string& folder : *removed) screen.talk("removed " + folder + '\n');
  return ExitCode::done;
}

std::string take_keep(Arguments& arguments, const std::string& value) {
  return take_number(arguments.keep, value, 1'000'000);
}

}  // namespace

CommandSpec backup_command() {
  return {.name = "backup",
          .group = "Look",
          .summary = "copy both databases to this machine",
          .detail =
              "Makes a folder CLUSTER-TIME with a copy of the northbound and of the southbound, and\n"
              "backup.json, which says what they are. Each copy is of one moment, is opened on its\n"
              "host before it is sent, and has the checksum here that it had there. The folder\n"
              "appears whole or not at all. Without a majority --survivor takes the rows of one\n"
              "node's files, whether or not its servers run.",
          .example = "kiln backup --out /srv/backups",
          .takes_file = true,
          .options = {{"--survivor", "NODE", "from the files of this node, without a majority", nullptr,
                       take_text<&Arguments::survivor>},
                      {"--to", "DIR", "the same as --out", nullptr, take_text<&Arguments::folder>},
                      kFolder,
                      {"--keep", "N", "then remove all but the newest N of this cluster there", nullptr,
                       take_keep},
                      {"--encrypt-to", "FILE", "public keys of age(1) or SSH, one a line", nullptr,
                       take_text<&Arguments::age_file>},
                      kDiagnostics,
                      kJson,
                      kJsonInto},
          .run = run_backup};
}

}  // namespace kiln::cli

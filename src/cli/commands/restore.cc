#include "engine/backup/restore.h"

#include <fmt/format.h>

#include "base/text.h"
#include "cli/approval.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/terminal.h"
#include "engine/backup/drill.h"
#include "engine/backup/sandbox_backup.h"
#include "engine/carry_out.h"
#include "engine/safety/turn.h"
#include "render/backup_text.h"

namespace kiln::cli {
namespace {

/// Rows may change between a look and the transaction that rests on it; then the differences that are left
/// are brought back in another one.
constexpr int kMostRestoreRounds = 5;

std::vector<Database> databases_of(const Arguments& arguments) {
  if (arguments.database) return {*arguments.database};
  return {Database::northbound, Database::southbound};
}

std::size_t count_rows(const std::map<std::string, planner::RowsRestored>& tables) {
  std::size_t count = 0;
  for (const auto& [table, rows] : tables) count += rows.inserted + rows.updated + rows.deleted;
  return count;
}

/// What still differs of the northbound, table by table. The southbound is written by daemons all the time.
std::vector<std::string> remaining(const engine::RestorePlan& left) {
  std::vector<std::string> lines;
  const auto northbound = left.tables.find(Database::northbound);
  if (northbound == left.tables.end()) return lines;
  for (const auto& [table, rows] : northbound->second)
    lines.push_back(fmt::format("{}: {} still different from the backup", table,
                                count_of(rows.inserted + rows.updated + rows.deleted, "row", "rows")));
  return lines;
}

class Restoration {
 public:
  Restoration(const RunInput& desired, const engine::Backup& backup, const Arguments& arguments, World& world,
              Session& session, Terminal& terminal)
      : desired_(desired),
        backup_(backup),
        arguments_(arguments),
        world_(world),
        session_(session),
        terminal_(terminal) {}

  Result<engine::RestorePlan> plan() {
    return engine::plan_restore(
        desired_, backup_,
        desired_.connects_directly() ? std::vector{Database::northbound} : databases_of(arguments_),
        world_.files, session_.seams(), session_.limits());
  }

  /// Until nothing of the northbound differs, and the southbound's transaction was taken.
  Result<Report> run() {
    Report whole;
    for (int round = 1;; ++round) {
      KILN_TRY_ASSIGN(const engine::RestorePlan restore, plan());
      Report report = engine::run_steps(restore.plan, desired_, "restore", session_, terminal_);
      KILN_TRY_ASSIGN(const engine::RestorePlan left, plan());
      report.remaining = remaining(left);
      const bool done = all_done(report.steps) && report.remaining.empty();
      add(whole, std::move(report));
      if (done && left.tables.contains(Database::southbound))
        terminal_.tell(
            fmt::format("{} of OVN_Southbound changed again, as expected: ovn-northd and ovn-controller keep "
                        "writing to it",
                        count_of(count_rows(left.tables.at(Database::southbound)), "row", "rows")));
      if (done || whole.interrupted || round == kMostRestoreRounds) return whole;
      terminal_.tell("rows changed in the meantime; comparing again");
    }
  }

 private:
  /// Of the rounds before, only what they sent is told: the last one says how it is now.
  static void add(Report& whole, Report round) {
    round.mutations += whole.mutations;
    round.took += whole.took;
    round.waited_for_hosts += whole.waited_for_hosts;
    round.rounds.insert(round.rounds.begin(), whole.rounds.begin(), whole.rounds.end());
    whole = std::move(round);
  }

  const RunInput& desired_;
  const engine::Backup& backup_;
  const Arguments& arguments_;
  World& world_;
  Session& session_;
  Terminal& terminal_;
};

ExitCode refuse(const Error& error, Screen& screen) {
  screen.error(error.text(), "nothing was changed");
  return ExitCode::failed;
}

Result<engine::Backup> open_backup(const Arguments& arguments, const engine::Tools& tools,
                                   const FileIo& files) {
  return arguments.age_file.empty()
             ? engine::read_backup(arguments.backup, files)
             : engine::decrypt_backup(arguments.backup, arguments.age_file, tools, files);
}

ExitCode run_drill(const Arguments& arguments, const World& world, Screen& screen) {
  const engine::Tools tools{Desired{}};
  const Result<engine::Backup> backup = open_backup(arguments, tools, world.files);
  if (!backup) return refuse(backup.error(), screen);
  std::map<std::string, std::size_t> served;
  for (const Database database : databases_of(arguments)) {
    const engine::BackedUp* copy = backup->find(database);
    // The backup of an external OVN has no southbound unless [southbound] was configured.
    if (!copy && !arguments.database && database == Database::southbound &&
        backup->find(Database::northbound)->member == kCluster)
      continue;
    const auto rows = copy ? engine::drill(*backup, *copy, tools, world.files)
                           : fail(ErrorCode::not_found, "it is not in the backup");
    if (!rows) return refuse(Error(rows.error()).context(std::string(schema_name(database))), screen);
    served.emplace(schema_name(database), *rows);
  }
  screen.result([&] { return render::drill_text(*backup, served); },
                [&] { return render::drill_json(*backup, served); });
  return ExitCode::done;
}

ExitCode run_restore(const Arguments& arguments, World& world, Screen& screen) {
  if (arguments.drill) return run_drill(arguments, world, screen);
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  const RunInput& desired = wanted->desired;
  if (desired.connects_directly() && arguments.database == Database::southbound)
    return refuse(Error(ErrorCode::denied, std::string("kiln does not change the southbound database of ") +
                                               (arguments.sandbox ? "a sandbox" : "an external OVN")),
                  screen);
  const engine::Tools tools(desired);
  const Result<engine::Backup> backup = open_backup(arguments, tools, world.files);
  if (!backup) return refuse(backup.error(), screen);
  const bool of_sandbox = backup->cluster == desired.cluster.name + engine::kSandboxBackupSuffix;
  if (of_sandbox && !arguments.sandbox)
    return refuse(Error(ErrorCode::precondition,
                        '`' + arguments.backup + "` is a backup of a sandbox: restore it with --sandbox"),
                  screen);
  if (!of_sandbox && backup->cluster != desired.cluster.name)
    return refuse(Error(ErrorCode::precondition, '`' + arguments.backup + "` is a backup of cluster `" +
                                                     backup->cluster + "`, but the configuration is for `" +
                                                     desired.cluster.name + '`'),
                  screen);
  Session session(desired, world, arguments, screen);
  Terminal terminal(*wanted, arguments, world, screen);
  Restoration restoration(desired, *backup, arguments, world, session, terminal);
  const Result<engine::RestorePlan> restore = restoration.plan();
  if (!restore) return refuse(restore.error(), screen);
  if (restore->plan.steps.empty()) {
    screen.talk("every row already matches the backup\n");
    if (desired.connects_directly())
      screen.talk("only rows with the ownership mark of " + desired.cluster.name +
                  " were compared; the backup's other rows are never restored\n");
    return terminal.end(Report{});
  }
  screen.talk(render::restore_text(*backup, *restore, screen.err_style()) + '\n');
  const std::string question =
      "These rows will be replaced. Type the cluster name (" + desired.cluster.name + ") to confirm: ";
  if (const ExitCode closed = check_name(desired.cluster.name, question, arguments, screen);
      closed != ExitCode::done)
    return closed;
  const engine::Policy policy = policy_of(arguments, desired, "restore");
  if (const auto held = engine::take_turn(restore->plan, desired, policy, session, terminal))
    return terminal.end(*held);
  // From here it is meant; whatever it does can be undone with this one.
  const Result<engine::Backup> present =
      engine::take_backup(desired, session.seams(), session.limits(), world.files, arguments.folder);
  if (!present) return refuse(present.error(), screen);
  screen.talk("backed up the current state to " + present->folder + '\n');
  const Result<Report> report = restoration.run();
  if (report) return terminal.end(*report);
  screen.error(report.error().text(),
               "some rows may have been restored; run the same command again to resume");
  return ExitCode::partly;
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
                      kSandbox,
                      kFolder,
                      kLockTimeout,
                      kDiagnostics,
                      kJson,
                      kJsonInto},
          .takes_backup = true,
          .run = run_restore};
}

}  // namespace kiln::cli

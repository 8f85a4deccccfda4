#include "engine/backup/last_backup.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "base/text.h"
#include "engine/backup/backup.h"
#include "engine/safety/safeguards.h"
#include "ovsdb/standalone.h"
#include "planner/ending.h"

namespace kiln::engine {
namespace {

using Dropped = std::map<std::string, std::size_t>;

/// The schema is the one that the host's packages have brought.
Result<Dropped> dropped(const HostName& host, Database database, const Backup& backup, Seams& seams,
                        const Limits& limits, const FileIo& files) {
  const FileLook look{std::string(schema_path(database))};
  const Facts facts = seams.transport.look(host, {look}, limits.look_timeout);
  const auto* schema = facts.seen<FileSeen>(host, look);
  if (!schema)
    return fail(ErrorCode::failed, facts.unknown(host, look).value_or("the schema file does not exist"));
  KILN_TRY_ASSIGN(const std::string copy, files.read(backup.path_of(*backup.find(database))));
  return ovsdb::without_place(copy, schema->content);
}

/// The holder with the newest file, if a trial copy of that file succeeds.
Result<HostName> find_survivor(Database database, const std::vector<HostName>& holders,
                               const Desired& desired, Session& session) {
  KILN_TRY_ASSIGN(const HostName node,
                  find_newest_file(database, holders, session.seams(), session.limits()));
  const Tools tools(desired);
  KILN_TRY_ASSIGN(const std::string scratch, tools.path("."));
  BackupOf of;
  of.databases = {database};
  of.survivors[database] = node;
  KILN_TRY(take_backup(desired, session.seams(), session.limits(), session.files(), scratch, of));
  return node;
}

/// A log seems to end at a damaged record, so it may be newer than it seems. That is harmless if a majority
/// of the members is intact, because one of those has every committed row.
Result<> check_damaged_logs(const DatabaseLogLook& look, const std::vector<HostName>& nodes,
                            const HostName& newest, const Facts& facts) {
  const auto file_on = [&](const HostName& node) {
    return facts.seen<DatabaseFileSeen>(node, DatabaseFileLook{look.database});
  };
  std::vector<HostName> damaged;
  std::size_t intact = 0;
  for (const HostName& node : nodes) {
    const auto* log = facts.seen<DatabaseLogSeen>(node, look);
    if (log == nullptr || file_on(node)->cluster_id != file_on(newest)->cluster_id) continue;
    if (log->unread > 1)
      damaged.push_back(node);
    else
      ++intact;
  }
  const auto* log = facts.seen<DatabaseLogSeen>(newest, look);
  if (damaged.empty() || (log && 2 * intact > log->members.size())) return {};
  return fail(ErrorCode::failed, "it is damaged on " + join(damaged, ", ") +
                                     ", and may have newer rows behind the damage (`kiln backup --survivor " +
                                     newest + "` copies the readable rows)");
}

struct BackupSources {
  BackupOf of;
  std::vector<std::string> missing;  ///< A message for each database that cannot be copied.
};

/// A plan has no step for a file that is not readable as a database, but that file may be the only copy.
void add_unreadable_files(const planner::Holders& leaving, Session& session, BackupSources& sources) {
  for (const Database database : {Database::northbound, Database::southbound}) {
    if (leaving.contains(database)) continue;
    const DatabaseFileLook look{database};
    for (const HostName& node : sources.of.holders)
      if (const auto why =
              session.seams().transport.look(node, {look}, session.limits().look_timeout).unknown(node, look))
        sources.missing.push_back("no backup of " + std::string(schema_name(database)) + " on " + node +
                                  ": " + *why);
  }
}

BackupSources find_backup_sources(const Plan& plan, const Desired& desired, Session& session) {
  const bool pulls = desired.safety.left_databases == "pull";
  const planner::Holders leaving = pulls ? planner::left_databases(plan) : planner::ending_databases(plan);
  BackupSources sources;
  BackupOf& of = sources.of;
  of.databases.clear();
  if (leaving.empty()) return sources;
  for (const auto& [database, holders] : leaving) {
    of.databases.push_back(database);
    of.holders.insert(of.holders.end(), holders.begin(), holders.end());
  }
  if (has_action<RetireDatabase>(plan)) add_unreadable_files(leaving, session, sources);
  const std::vector<Database> running = served(desired, of, session.seams(), session.limits());
  for (const auto& [database, holders] : leaving) {
    if (std::ranges::find(running, database) != running.end()) continue;
    const Result<HostName> survivor = find_survivor(database, holders, desired, session);
    if (survivor) {
      of.survivors[database] = *survivor;
      continue;
    }
    std::erase(of.databases, database);
    sources.missing.push_back("no backup of " + std::string(schema_name(database)) +
                              ": its servers are stopped or have no quorum, and its file cannot be copied: " +
                              survivor.error().text());
  }
  return sources;
}

/// A plan may run without a backup only if it leaves the database files intact.
std::optional<Refusal> check_missing_backups(const Plan& plan, const BackupSources& sources) {
  if (sources.missing.empty()) return std::nullopt;
  const std::string problem = join(sources.missing, "; ");
  if (has_action<RemoveKept>(plan))
    return Refusal{Ending::failed, problem + "; fix this, or omit --purge to keep the files on the nodes"};
  if (has_action<ConvertDatabase>(plan)) return Refusal{Ending::failed, problem};
  return std::nullopt;
}

}  // namespace

Result<HostName> find_newest_file(Database database, const std::vector<HostName>& holders, Seams& seams,
                                  const Limits& limits) {
  const DatabaseFileLook file_look{database};
  const DatabaseLogLook log_look{database};
  Facts facts;
  std::set<std::string> replaced;
  std::vector<HostName> candidates;
  for (const HostName& node : holders) {
    facts.merge(seams.transport.look(node, {file_look, log_look}, limits.look_timeout));
    if (const auto why = facts.unknown(node, file_look)) return fail(ErrorCode::failed, node + ": " + *why);
    const auto* file = facts.seen<DatabaseFileSeen>(node, file_look);
    if (!file) continue;
    // A standalone file has no log, and neither has a member that never joined.
    if (const auto why = facts.unknown(node, log_look); why && !file->cluster_id.empty())
      return fail(ErrorCode::failed, node + ": " + *why);
    replaced.insert(file->replaced.begin(), file->replaced.end());
    candidates.push_back(node);
  }
  if (candidates.empty()) return fail(ErrorCode::not_found, "no node has the file");
  const HostName newest = std::ranges::max(candidates, {}, [&](const HostName& node) {
    const auto* file = facts.seen<DatabaseFileSeen>(node, file_look);
    const auto* log = facts.seen<DatabaseLogSeen>(node, log_look);
    return std::tuple(file->used, !replaced.contains(file->cluster_id), log ? log->term : 0,
                      log ? log->index : 0);
  });
  KILN_TRY(check_damaged_logs(log_look, candidates, newest, facts));
  return newest;
}

std::optional<Refusal> check_purge(const Plan& plan, const Desired& desired, Session& session,
                                   Observer& observer) {
  if (!has_action<RemoveKept>(plan)) return std::nullopt;
  const planner::Holders ending = planner::ending_databases(plan);
  if (ending.size() < 2 &&
      std::ranges::none_of(desired.nodes, [](const auto& node) { return node.second.stays(); })) {
    const Database gone = ending.contains(Database::northbound) ? Database::southbound : Database::northbound;
    observer.tell("warning: there is no " + std::string(ending.empty() ? "database" : schema_name(gone)) +
                  " to back up, and --purge deletes the archived files in /var/lib/ovn; "
                  "unless you have a backup, these are the only copies");
  }
  return check_missing_backups(plan, find_backup_sources(plan, desired, session));
}

std::vector<std::string> dropped_by_schemas(const Plan& plan, const Backup& backup, Seams& seams,
                                            const Limits& limits, const FileIo& files) {
  std::vector<std::string> texts;
  for (const Step& step : plan.steps)
    for (const Action& action : step.actions) {
      const auto* convert = std::get_if<ConvertDatabase>(&action);
      if (!convert) continue;
      const std::string schema =
          "schema " + convert->schema + " of " + std::string(schema_name(convert->database));
      const auto lost = dropped(step.host, convert->database, backup, seams, limits, files);
      if (!lost) texts.push_back("cannot determine what " + schema + " drops: " + lost.error().text());
      for (const auto& [what, rows] : lost.value_or(Dropped{}))
        texts.push_back(schema + " drops " + what + " (used by " + count_of(rows, "row", "rows") +
                        "); only the backup keeps this data");
    }
  return texts;
}

std::optional<Refusal> back_up_what_ends(const Plan& plan, const Desired& desired, const std::string& under,
                                         Session& session, Observer& observer) {
  const BackupSources sources = find_backup_sources(plan, desired, session);
  if (auto refusal = check_missing_backups(plan, sources)) return refusal;
  for (const std::string& problem : sources.missing) observer.tell(problem + "; its files stay on the nodes");
  const BackupOf& of = sources.of;
  for (const auto& [database, node] : of.survivors)
    observer.tell(std::string(schema_name(database)) +
                  " is stopped or has no quorum; backing up its file on " + node);
  if (of.databases.empty()) return std::nullopt;
  const Result<Backup> backup =
      take_backup(desired, session.seams(), session.limits(), session.files(), under, of);
  if (!backup) return Refusal{Ending::failed, "the backup failed: " + backup.error().text()};
  if (!sources.missing.empty())
    observer.tell("only " + std::string(schema_name(of.databases.front())) + " is backed up, in " +
                  backup->folder);
  else
    observer.tell("the databases are backed up in " + backup->folder +
                  "; `kiln restore` can restore them from there into a running deployment");
  for (const std::string& text :
       dropped_by_schemas(plan, *backup, session.seams(), session.limits(), session.files()))
    observer.tell(text);
  return std::nullopt;
}

}  // namespace kiln::engine

#include "engine/backup/last_backup.h"

#include <algorithm>
#include <map>

#include "base/text.h"
#include "engine/backup/backup.h"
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

}  // namespace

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
  BackupOf of;
  of.databases.clear();
  const bool pulls = desired.safety.left_databases == "pull";
  const planner::Holders leaving = pulls ? planner::left_databases(plan) : planner::ending_databases(plan);
  for (const auto& [database, holders] : leaving) {
    of.databases.push_back(database);
    of.holders.insert(of.holders.end(), holders.begin(), holders.end());
  }
  if (of.databases.empty()) return std::nullopt;
  const std::vector<Database> wanted = of.databases;
  of.databases = served(desired, of, session.seams(), session.limits());
  for (const Database database : wanted)
    if (std::ranges::find(of.databases, database) == of.databases.end())
      observer.tell("no backup of " + std::string(schema_name(database)) +
                    ": its servers are stopped or have no quorum; its files are archived on the nodes"
                    " unless --purge is given");
  if (of.databases.empty()) return std::nullopt;
  const Result<Backup> backup =
      take_backup(desired, session.seams(), session.limits(), session.files(), under, of);
  if (!backup) return Refusal{Ending::failed, "the backup failed: " + backup.error().text()};
  if (of.databases.size() < wanted.size())
    observer.tell("only " + std::string(schema_name(of.databases.front())) + " is backed up, in " +
                  backup->folder);
  else
    observer.tell("the databases are backed up in " + backup->folder +
                  "; `kiln restore` can restore them from there");
  for (const std::string& text :
       dropped_by_schemas(plan, *backup, session.seams(), session.limits(), session.files()))
    observer.tell(text);
  return std::nullopt;
}

}  // namespace kiln::engine

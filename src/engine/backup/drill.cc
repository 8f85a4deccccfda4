#include "engine/backup/drill.h"

#include "ovsdb/standalone.h"
#include "transport/shell.h"

namespace kiln::engine {
namespace {

Result<std::size_t> drill_copy(const Backup& backup, const BackedUp& copy, const Tools& tools,
                               const FileIo& files) {
  KILN_TRY_ASSIGN(const std::string content, files.read(backup.path_of(copy)));
  KILN_TRY_ASSIGN(const ovsdb::Standalone kept, read_backup_rows(backup, copy, files));
  KILN_TRY(tools.put("drill/copy.db", content));
  KILN_TRY_ASSIGN(const std::string folder, tools.path("drill"));
  KILN_TRY(tools.run(
      {"sh", "-ec", transport::shell::drill, "drill", folder, std::string(schema_name(copy.database))}));
  KILN_TRY_ASSIGN(const std::string answer, files.read(folder + "/served.db"));
  KILN_TRY_ASSIGN(const ovsdb::Standalone served, ovsdb::read_standalone(answer));
  if (served.rows != kept.rows)
    return fail(ErrorCode::failed,
                "the rows that a temporary ovsdb-server loaded differ from those in the backup file");
  std::size_t rows = 0;
  for (const auto& [name, table] : served.rows) rows += table.size();
  return rows;
}

}  // namespace

Result<std::map<std::string, std::size_t>> drill(const Backup& backup, std::optional<Database> only,
                                                 const Tools& tools, const FileIo& files) {
  std::map<std::string, std::size_t> served;
  for (const Database database : one_or_both(only)) {
    const BackedUp* copy = backup.find(database);
    // The backup of an external OVN has no southbound unless [southbound] was configured.
    if (!copy && !only && database == Database::southbound &&
        backup.find(Database::northbound)->member == kCluster)
      continue;
    const auto rows = copy ? drill_copy(backup, *copy, tools, files)
                           : fail(ErrorCode::not_found, "it is not in the backup");
    if (!rows) return fail(rows.error(), std::string(schema_name(database)));
    served.emplace(schema_name(database), *rows);
  }
  return served;
}

}  // namespace kiln::engine

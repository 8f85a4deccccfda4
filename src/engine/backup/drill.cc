#include "engine/backup/drill.h"

#include "ovsdb/standalone.h"
#include "transport/shell.h"

namespace kiln::engine {

Result<std::size_t> drill(const Backup& backup, const BackedUp& copy, const Tools& tools,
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

}  // namespace kiln::engine

#include "ovsdb/dump.h"

#include <openssl/sha.h>

#include <array>

#include "base/text.h"
#include "ovsdb/notation.h"
#include "ovsdb/reply.h"

namespace kiln::ovsdb {
namespace {

/// One record of ovsdb(5), Standalone Format.
std::string file_record(std::string encoded) {
  encoded += '\n';
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest{};
  SHA1(reinterpret_cast<const unsigned char*>(encoded.data()), encoded.size(), digest.data());
  return "OVSDB JSON " + std::to_string(encoded.size()) + ' ' +
         hexadecimal(std::string(digest.begin(), digest.end())) + '\n' + encoded;
}

std::string tables_json(const Tables& tables) {
  std::string encoded = R"({"_comment":"produced by kiln backup")";
  for (const auto& [table, rows] : tables) {
    if (rows.empty()) continue;
    encoded += ',' + notation(Value(table)) + ':';
    char separator = '{';
    for (const auto& [uuid, row] : rows) {
      encoded += separator + ('"' + uuid.text() + "\":" + notation(row));
      separator = ',';
    }
    encoded += '}';
  }
  return encoded + '}';
}

}  // namespace

Result<Dump> dump(Client& client, const std::string& database, Duration timeout) {
  const Transaction select{Select{"Database", {{"name", "==", Value(database)}}, {"schema"}}};
  KILN_TRY_ASSIGN(const auto selected, client.transact("_Server", select, timeout));
  const std::vector<Row>& rows = selected.front().rows;
  const std::string schema_json = rows.empty() ? "" : column(rows.front(), "schema").as_string().value_or("");
  KILN_TRY_ASSIGN(const Schema schema, client.get_schema(database, timeout));
  if (schema_version_of(schema_json) != schema.version)
    return fail(ErrorCode::unreachable, "the schema of " + database + " changed during the backup");
  TableColumns columns;
  for (const auto& [table, described] : schema.tables)
    for (const auto& [name, type] : described)
      if (!type.ephemeral) columns[table].push_back(name);
  KILN_TRY_ASSIGN(const Snapshot snapshot, client.read(database, columns, timeout));
  return Dump{schema.version, file_record(schema_json) + file_record(tables_json(snapshot.tables))};
}

}  // namespace kiln::ovsdb

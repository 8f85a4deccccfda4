#include "ovsdb/database_file.h"

#include <openssl/sha.h>

#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <vector>

#include "base/text.h"
#include "ovsdb/json.h"
#include "ovsdb/modify.h"
#include "ovsdb/record.h"
#include "ovsdb/reply.h"

namespace kiln::ovsdb {
namespace {

using nlohmann::json;

std::unexpected<Error> damaged(const std::string& what) {
  return fail(ErrorCode::malformed, what);
}

bool has_its_checksum(const Record& record) {
  std::array<unsigned char, SHA_DIGEST_LENGTH> digest{};
  SHA1(reinterpret_cast<const unsigned char*>(record.text.data()), record.text.size(), digest.data());
  return hexadecimal({reinterpret_cast<const char*>(digest.data()), digest.size()}) == record.sha1;
}

class Replay {
 public:
  Result<> set_schema(const json& schema) {
    KILN_TRY_ASSIGN(const Message message, Message::parse(json{{"id", 0}, {"result", schema}}.dump()));
    KILN_TRY_ASSIGN(schema_, message.read_schema());
    return {};
  }

  /// A row is null if it is deleted. Otherwise it has new values or, with `_is_diff`, differences.
  Result<> apply(const json& transaction) {
    const bool is_difference = transaction.value("_is_diff", false);
    for (const auto& [name, changes] : transaction.items()) {
      if (name.starts_with('_')) continue;
      const auto columns = schema_.tables.find(name);
      if (columns == schema_.tables.end())
        return damaged("it has rows of `" + name + "`, which is not in its schema");
      Table& table = tables_[name];
      for (const auto& [id, values] : changes.items()) {
        const std::optional<Uuid> uuid = Uuid::parse(id);
        if (!uuid) return damaged('`' + id + "` is not the UUID of a row");
        if (values.is_null()) {
          table.erase(*uuid);
          continue;
        }
        Row& row = table[*uuid];
        Row change;
        for (const auto& [column, value] : values.items()) {
          KILN_TRY_ASSIGN(change[column], value_from_json(value));
          if (!is_difference) row.erase(column);
        }
        modify(row, change, columns->second);
      }
    }
    return {};
  }

  /// `data` is [SCHEMA, TRANSACTION], of which either may be null. Both together replace the whole database.
  Result<> apply_entry(const json& data) {
    if (!data.at(0).is_null()) KILN_TRY(set_schema(data.at(0)));
    if (data.at(1).is_null()) return {};
    if (!data.at(0).is_null()) tables_.clear();
    return apply(data.at(1));
  }

  Result<DatabaseContent> finish() && {
    if (schema_.name.empty())
      return damaged("it is the file of a server that has not joined its cluster yet");
    return DatabaseContent{schema_.name, schema_.version, std::move(tables_)};
  }

 private:
  Schema schema_;
  Tables tables_;
};

Result<DatabaseContent> replay(const std::vector<Record>& records) {
  Replay database;
  const json first = json::parse(records.front().text);
  if (records.front().format == "JSON") {
    KILN_TRY(database.set_schema(first));
    for (std::size_t at = 1; at < records.size(); ++at)
      KILN_TRY(database.apply(json::parse(records[at].text)));
    return std::move(database).finish();
  }
  if (first.contains("prev_data")) KILN_TRY(database.apply_entry(first.at("prev_data")));
  std::map<std::uint64_t, json> log;
  for (std::size_t at = 1; at < records.size(); ++at) {
    json record = json::parse(records[at].text);
    if (!record.contains("index")) continue;
    // A new leader may overwrite the end of the log.
    const auto index = record.at("index").get<std::uint64_t>();
    log.erase(log.lower_bound(index), log.end());
    if (record.contains("data")) log.emplace(index, std::move(record.at("data")));
  }
  for (const auto& [index, data] : log) KILN_TRY(database.apply_entry(data));
  return std::move(database).finish();
}

}  // namespace

Result<DatabaseContent> read_database_file(std::string_view content) {
  if (!content.starts_with("OVSDB JSON ") && !content.starts_with("OVSDB CLUSTER "))
    return damaged(content.empty() ? "it is empty" : "it is not an OVSDB database file");
  std::vector<Record> records;
  for (std::string_view rest = content; !rest.empty();) {
    const std::string place = "at byte " + std::to_string(content.size() - rest.size());
    const Result<Record> record = take_record(rest);
    if (!record) return damaged("it is truncated or damaged " + place + "; copy it again");
    if (!has_its_checksum(*record))
      return damaged("the record " + place + " is damaged; copy the file again");
    records.push_back(*record);
  }
  try {
    return replay(records);
  } catch (const json::exception& error) {
    return damaged(std::string("a record has an unexpected structure: ") + error.what());
  }
}

}  // namespace kiln::ovsdb

#include "ovsdb/standalone.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "ovsdb/json.h"
#include "ovsdb/record.h"

namespace kiln::ovsdb {
namespace {

using nlohmann::json;

std::unexpected<Error> wrong(const std::string& expected) {
  return fail(ErrorCode::malformed, "not a database backup: expected " + expected);
}

Result<json> take_object(std::string_view& content) {
  if (!content.starts_with("OVSDB JSON ")) return wrong("a record header");
  const Result<Record> taken = take_record(content);
  if (!taken) return wrong(taken.error().text());
  json record = json::parse(taken->text, nullptr, false);
  if (!record.is_object()) return wrong("a JSON object in a record");
  return record;
}

/// What a column holds that nobody has set (RFC 7047, 5.2.1): of a scalar zero, "" or false, else nothing.
Value default_of(const json& column) {
  const json type = column.value("type", json("string"));
  const bool map = type.is_object() && type.contains("value");
  if (map || (type.is_object() && type.value("min", json(1)) == 0)) return {};
  const json key = type.is_object() ? type.value("key", json("string")) : type;
  const std::string atom = key.is_object() ? key.value("type", "string") : key.get<std::string>();
  if (atom == "integer") return Value(0);
  if (atom == "real") return Value(0.0);
  if (atom == "boolean") return Value(false);
  if (atom == "uuid") return Value(Uuid{});
  return Value("");
}

Result<Standalone> read_schema(const json& schema) {
  Standalone file;
  file.name = schema.value("name", "");
  file.version = schema.value("version", "");
  if (file.name.empty() || file.version.empty() || !schema.contains("tables"))
    return wrong("a schema as the first record");
  for (const auto& [table, description] : schema["tables"].items()) {
    auto& columns = file.defaults[table];
    for (const auto& [name, column] : description.at("columns").items())
      if (!column.value("ephemeral", false)) columns.emplace(name, default_of(column));
  }
  return file;
}

/// Names of tables; those that begin with an underscore tell of the record itself.
Result<> read_rows(const json& record, Standalone& file) {
  for (const auto& [table, rows] : record.items()) {
    if (table.starts_with('_')) continue;
    const auto defaults = file.defaults.find(table);
    if (defaults == file.defaults.end()) return wrong("a table of the schema, not `" + table + '`');
    for (const auto& [id, columns] : rows.items()) {
      const auto uuid = Uuid::parse(id);
      if (!uuid || !columns.is_object()) return wrong("rows by their uuid in `" + table + '`');
      Row row;
      for (const auto& [name, content] : columns.items()) {
        KILN_TRY_ASSIGN(Value value, value_from_json(content));
        row.emplace(name, std::move(value));
      }
      file.rows[table][*uuid] = without_defaults(std::move(row), defaults->second);
    }
  }
  return {};
}

}  // namespace

Row without_defaults(Row row, const std::map<std::string, Value>& defaults) {
  const auto is_left_out = [&](const auto& column) {
    const auto known = defaults.find(column.first);
    return known == defaults.end() || known->second == column.second;
  };
  row.erase(std::remove_if(row.begin(), row.end(), is_left_out), row.end());
  return row;
}

Result<Standalone> read_standalone(std::string_view content) {
  try {
    KILN_TRY_ASSIGN(const json schema, take_object(content));
    KILN_TRY_ASSIGN(Standalone file, read_schema(schema));
    if (content.empty()) return file;  // of a database without a row
    KILN_TRY_ASSIGN(const json rows, take_object(content));
    KILN_TRY(read_rows(rows, file));
    if (!content.empty()) return wrong("one record of rows, but found more");
    return file;
  } catch (const json::exception& error) {
    return wrong(std::string("a different JSON structure: ") + error.what());
  }
}

Result<std::map<std::string, std::size_t>> without_place(std::string_view content, std::string_view schema) {
  try {
    const json next = json::parse(schema).at("tables");
    const auto has_place = [&](const std::string& table, const std::string& column) {
      return next.contains(table) && next.at(table).at("columns").contains(column);
    };
    std::string_view rest = content;
    KILN_TRY_ASSIGN(const json own, take_object(rest));
    KILN_TRY_ASSIGN(const Standalone empty, read_schema(own));
    std::map<std::string, std::size_t> lost;
    // Rows may be gigabytes: they are read only where one of them may be told.
    if (std::ranges::all_of(empty.defaults, [&](const auto& table) {
          return std::ranges::all_of(
              table.second, [&](const auto& column) { return has_place(table.first, column.first); });
        }))
      return lost;
    KILN_TRY_ASSIGN(const Standalone file, read_standalone(content));
    for (const auto& [table, rows] : file.rows) {
      if (!next.contains(table)) {
        lost[table] = rows.size();
        continue;
      }
      for (const auto& [uuid, row] : rows)
        for (const auto& [column, value] : row)
          if (!has_place(table, column)) ++lost[table + '.' + column];
    }
    return lost;
  } catch (const json::exception& error) {
    return wrong(std::string("a different JSON structure: ") + error.what());
  }
}

}  // namespace kiln::ovsdb

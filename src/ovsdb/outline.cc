#include "ovsdb/outline.h"

#include <simdjson.h>

#include <cstddef>

namespace kiln::ovsdb {
namespace {

namespace ondemand = simdjson::ondemand;

bool outline_rows(ondemand::value table, Outline::Rows& rows) {
  constexpr std::size_t kUuidLength = 36;  // less than simdjson's padding
  ondemand::object by_uuid;
  if (table.get(by_uuid) != simdjson::SUCCESS) return false;
  for (auto member : by_uuid) {
    ondemand::raw_json_string key;
    if (member.key().get(key) != simdjson::SUCCESS) return false;
    const std::string_view quoted(key.raw(), kUuidLength + 1);
    const std::optional<Uuid> uuid = Uuid::parse(quoted.substr(0, kUuidLength));
    ondemand::object update;
    std::string_view row_text;
    if (!uuid || quoted.back() != '"' || member.value().get(update) != simdjson::SUCCESS ||
        update.raw_json().get(row_text) != simdjson::SUCCESS)
      return false;
    rows.emplace_back(*uuid, row_text);
  }
  return true;
}

bool outline_tables(ondemand::value updates, Outline& outline) {
  ondemand::object by_table;
  if (updates.get(by_table) != simdjson::SUCCESS) return false;
  for (auto member : by_table) {
    ondemand::field table;
    std::string_view name;
    if (std::move(member).get(table) != simdjson::SUCCESS ||
        table.unescaped_key().get(name) != simdjson::SUCCESS ||
        !outline_rows(table.value(), outline.tables.emplace_back(name, Outline::Rows()).second))
      return false;
  }
  return true;
}

}  // namespace

std::optional<Outline> outline_snapshot(std::string& text) {
  text.reserve(text.size() + simdjson::SIMDJSON_PADDING);
  ondemand::parser parser;
  ondemand::document document;
  ondemand::array result;
  if (parser.iterate(std::string_view(text), text.capacity()).get(document) != simdjson::SUCCESS ||
      document["result"].get(result) != simdjson::SUCCESS)
    return std::nullopt;
  // ovsdb-server(7), 4.1.15: [found, last transaction, table updates]
  int position = 0;
  for (auto element : result) {
    ondemand::value value;
    bool found = true;
    if (element.get(value) != simdjson::SUCCESS) return std::nullopt;
    if (position == 0 && (value.get(found) != simdjson::SUCCESS || found)) return std::nullopt;
    if (position++ < 2) continue;
    const char* const begin = value.raw_json_token().data();
    const char* end = nullptr;
    Outline outline;
    if (!outline_tables(value, outline) || document.current_location().get(end) != simdjson::SUCCESS)
      return std::nullopt;
    outline.envelope = text.substr(0, static_cast<std::size_t>(begin - text.data())) + "{}" +
                       text.substr(static_cast<std::size_t>(end - text.data()));
    return outline;
  }
  return std::nullopt;
}

}  // namespace kiln::ovsdb

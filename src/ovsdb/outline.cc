#include "ovsdb/outline.h"

#include <simdjson.h>

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "base/uuid.h"

namespace kiln::ovsdb {
namespace {

namespace ondemand = simdjson::ondemand;

/// The text of each member of a table's updates, with its key.
using RowTexts = std::vector<std::pair<Uuid, std::string_view>>;

struct SnapshotText {
  std::vector<std::pair<std::string, RowTexts>> tables;
  std::string envelope;
};

bool outline_rows(ondemand::value table, RowTexts& rows) {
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
    rows.emplace_back(*uuid, std::string_view(key.raw() - 1, row_text.end()));
  }
  return true;
}

bool outline_tables(ondemand::value updates, SnapshotText& outline) {
  ondemand::object by_table;
  if (updates.get(by_table) != simdjson::SUCCESS) return false;
  for (auto member : by_table) {
    ondemand::field table;
    std::string_view name;
    if (std::move(member).get(table) != simdjson::SUCCESS ||
        table.unescaped_key().get(name) != simdjson::SUCCESS ||
        !outline_rows(table.value(), outline.tables.emplace_back(name, RowTexts()).second))
      return false;
  }
  return true;
}

std::optional<SnapshotText> find_rows(std::string& text) {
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
    SnapshotText outline;
    if (!outline_tables(value, outline) || document.current_location().get(end) != simdjson::SUCCESS)
      return std::nullopt;
    outline.envelope = text.substr(0, static_cast<std::size_t>(begin - text.data())) + "{}" +
                       text.substr(static_cast<std::size_t>(end - text.data()));
    return outline;
  }
  return std::nullopt;
}

Outline::Pieces pieces_of(RowTexts rows) {
  constexpr std::size_t kPieceSize = 32 << 10;  // its tree fits into the processor's cache
  std::ranges::stable_sort(rows, {}, &RowTexts::value_type::first);
  Outline::Pieces pieces;
  for (const auto& [uuid, text] : rows) {
    if (pieces.empty() || pieces.back().size() + text.size() >= kPieceSize) {
      pieces.emplace_back("{").reserve(kPieceSize + simdjson::SIMDJSON_PADDING);
    } else {
      pieces.back().back() = ',';
    }
    pieces.back().append(text) += '}';
  }
  return pieces;
}

}  // namespace

std::optional<Outline> outline_snapshot(std::string& text) {
  std::optional<SnapshotText> found = find_rows(text);
  if (!found) return std::nullopt;
  Outline outline{.tables = {}, .envelope = std::move(found->envelope)};
  for (auto& [name, rows] : found->tables) outline.tables.emplace_back(name, pieces_of(std::move(rows)));
  return outline;
}

}  // namespace kiln::ovsdb

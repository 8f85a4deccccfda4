#include "planner/undo/record.h"

#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "ovsdb/json.h"

namespace kiln::planner {
namespace {

constexpr int kUndoFormat = 1;

Result<std::optional<ovsdb::Row>> undo_row(const nlohmann::json& source) {
  if (source.is_null()) return std::nullopt;
  if (!source.is_object()) return fail(ErrorCode::malformed, "a row is not a JSON object");
  ovsdb::Row row;
  for (const auto& [name, value] : source.items()) {
    KILN_TRY_ASSIGN(row[name], ovsdb::value_from_json(value));
  }
  return row;
}

Result<RowEdit> undo_edit(const nlohmann::json& source) {
  const bool fits = source.is_array() && source.size() == 4 && source[0].is_string() && source[1].is_string();
  const std::optional<Uuid> uuid = fits ? Uuid::parse(source[1].get<std::string>()) : std::nullopt;
  if (!uuid) return fail(ErrorCode::malformed, "an edit names no row");
  KILN_TRY_ASSIGN(auto before, undo_row(source[2]));
  KILN_TRY_ASSIGN(auto after, undo_row(source[3]));
  return RowEdit{source[0].get<std::string>(), *uuid, std::move(before), std::move(after)};
}

}  // namespace

std::string UndoRecord::text() const {
  const auto row_json = [](const std::optional<ovsdb::Row>& row) {
    return row ? ovsdb::to_json(*row) : nlohmann::json();
  };
  nlohmann::json all = nlohmann::json::array();
  for (const RowEdits& edits : runs) {
    nlohmann::json& list = all.emplace_back(nlohmann::json::array());
    for (const RowEdit& edit : edits)
      list.push_back(
          nlohmann::json::array({edit.table, edit.uuid.text(), row_json(edit.before), row_json(edit.after)}));
  }
  return nlohmann::json{{"format", kUndoFormat},
                        {"at", at},
                        {"defaults", defaults_version},
                        {"passed", passed},
                        {"runs", std::move(all)}}
      .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Result<UndoRecord> UndoRecord::read(const std::string& text) {
  nlohmann::json source = nlohmann::json::parse(text, nullptr, false);
  if (!source.is_object() || source["format"] != kUndoFormat)
    return fail(ErrorCode::malformed, "its format is unknown to this version of kiln");
  if (!source["at"].is_string() || !source["defaults"].is_number_integer() || !source["passed"].is_array() ||
      !source["runs"].is_array())
    return fail(ErrorCode::malformed, "it is incomplete");
  UndoRecord record{source["at"].get<std::string>(), source["defaults"].get<int>(), {}, {}};
  for (const nlohmann::json& digest : source["passed"])
    if (digest.is_string()) record.passed.insert(digest.get<std::string>());
  for (const nlohmann::json& run : source["runs"]) {
    RowEdits& edits = record.runs.emplace_back();
    for (const nlohmann::json& edit : run) {
      KILN_TRY_ASSIGN(edits.emplace_back(), undo_edit(edit));
    }
  }
  return record;
}

}  // namespace kiln::planner

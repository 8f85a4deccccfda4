#include "rows/map_keys.h"

#include <algorithm>

#include "base/text.h"
#include "model/id.h"
#include "rows/columns.h"

namespace kiln::rows {
namespace {

std::string path_of(const RowKey& map, const std::string& key) {
  const std::string_view column = map.column;
  std::string path;
  path.reserve(column.size() + 1 + key.size());
  path.append(column).append(1, ':').append(key);
  return path;
}

bool is_in_note(const RowKey& map) {
  return !map.whole || map.opt_in;
}

}  // namespace

State wanted_keys(const RowSpec& spec) {
  State keys;
  for (const RowKey& map : spec.kind->keys)
    if (map.is_map())
      for (const auto& [key, value] : std::get<TextMap>(spec.at(map)))
        keys.emplace_hint(keys.end(), path_of(map, key), value);
  return keys;
}

State seen_keys(const RowSpec& spec, const ovsdb::Row& row) {
  const State wanted = wanted_keys(spec);
  const std::vector<std::string> noted = split(seen_note(row), ' ');
  State keys;
  for (const RowKey& map : spec.kind->keys) {
    if (!map.is_map() || !manages(map, spec, row)) continue;
    for (const auto& [key, value] : map_in(column(row, map.column))) {
      const std::string path = path_of(map, key);
      if (map.whole || wanted.contains(path) || std::ranges::find(noted, path) != noted.end())
        keys.emplace(path, value);
    }
  }
  return keys;
}

bool manages(const RowKey& key, const RowSpec& spec, const ovsdb::Row& row) {
  return !key.opt_in || spec.at(key) != key.otherwise ||
         std::ranges::count(split(seen_note(row), ' '), key.column) > 0;
}

std::string wanted_note(const RowSpec& spec) {
  std::vector<std::string> paths;
  for (const RowKey& map : spec.kind->keys)
    if (map.is_map() && !map.whole)
      for (const auto& [key, value] : std::get<TextMap>(spec.at(map))) paths.push_back(path_of(map, key));
  for (const RowKey& key : spec.kind->keys)
    if (key.opt_in && spec.at(key) != key.otherwise) paths.emplace_back(key.column);
  return join(paths, " ");
}

std::string seen_note(const ovsdb::Row& row) {
  return column(row, "external_ids").at(kKeysKey).value_or("");
}

bool only_note_differs(const RowSpec& spec, const ovsdb::Row& row) {
  if (wanted_note(spec) == seen_note(row)) return false;
  const auto noted_only = [&](State keys) {
    for (const RowKey& map : spec.kind->keys)
      if (map.is_map() && !is_in_note(map))
        std::erase_if(keys, [&](const auto& key) { return key.first.starts_with(path_of(map, "")); });
    return keys;
  };
  return noted_only(wanted_keys(spec)) == noted_only(seen_keys(spec, row));
}

std::vector<ovsdb::Mutation> change_keys(const RowSpec& spec, const Change& change) {
  std::vector<ovsdb::Mutation> mutations;
  bool noted = change.touches(kKeysKey);
  for (const RowKey& map : spec.kind->keys) {
    if (!map.is_map()) continue;
    const std::string start = path_of(map, "");
    std::vector<ovsdb::Atom> gone;
    TextMap fresh;
    for (const AttributeChange& attribute : change.attributes) {
      if (!attribute.path.starts_with(start)) continue;
      const std::string key = attribute.path.substr(start.size());
      gone.emplace_back(key);  // an insert leaves the value of a key that is there
      if (attribute.to) fresh.emplace(key, to_text(*attribute.to));
    }
    if (gone.empty()) continue;
    mutations.push_back({map.column, "delete", ovsdb::Value::set(std::move(gone))});
    if (!fresh.empty()) mutations.push_back({map.column, "insert", map_column(map, fresh)});
    noted = noted || is_in_note(map);
  }
  if (!noted) return mutations;
  mutations.push_back({"external_ids", "delete", ovsdb::Value(kKeysKey)});
  if (const std::string note = wanted_note(spec); !note.empty())
    mutations.push_back({"external_ids", "insert", ovsdb::Value::strings(TextMap{{kKeysKey, note}})});
  return mutations;
}

}  // namespace kiln::rows

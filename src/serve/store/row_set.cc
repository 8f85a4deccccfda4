#include "serve/store/row_set.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "catalog/catalog.h"
#include "model/id.h"
#include "rows/columns.h"
#include "rows/map_keys.h"

namespace kiln::serve {
namespace {

/// The server leaves out a column that has the default of its type.
bool is_same_value(const ovsdb::Value& wanted, const ovsdb::Value& stored) {
  return wanted == stored || (stored.empty() && (wanted == ovsdb::Value("") || wanted == ovsdb::Value(0)));
}

/// The provider leaves these columns at their defaults, and any other value would change what the row does.
void reset_unused_columns(const RowKind& kind, const ovsdb::Row& stored, ovsdb::Row& columns) {
  static const std::map<std::string, ovsdb::Row> kNeutral{
      {catalog::logical_router_port().table, {{"enabled", true}}},
      {catalog::logical_switch_port().table, {{"enabled", true}}},
      {catalog::static_route().table, {{"policy", "dst-ip"}, {"route_table", ""}, {"output_port", {}}}},
      {catalog::nat().table, {{"match", ""}, {"allowed_ext_ips", {}}, {"exempted_ext_ips", {}}}},
      {catalog::acl().table, {{"tier", 0}}}};
  if (const auto neutral = kNeutral.find(kind.table); neutral != kNeutral.end())
    for (const auto& [name, value] : neutral->second)
      if (!ovsdb::column(stored, name).empty()) columns.emplace(name, value);
}

/// The ACLs of switches and of port groups are in one table.
bool is_of_kind(const Store& store, const RowKind& kind, const Uuid& uuid) {
  if (&kind != &catalog::acl()) return true;
  const std::vector<Uuid> parents = store.parents_of(kind, uuid);
  return parents.empty() || store.row(kind.parent(), parents.front()) != nullptr;
}

}  // namespace

RowSet::RowSet(const Store& store, Type type, const std::string& id)
    : store_(store), type_(type), mark_(mark_for(type, id)) {
  for (const RowKind* kind : store_.kinds())
    for (const Uuid& uuid : store_.marked(*kind, mark_))
      if (is_of_kind(store_, *kind, uuid)) adopt(*kind, uuid);
}

Uuid RowSet::uuid_for(const std::string& role) const {
  return derived_uuid(mark_ + '#' + role);
}

void RowSet::adopt(const RowKind& kind, const Uuid& uuid) {
  existing_.emplace(uuid, &kind);
}

void RowSet::add_main(const Object& object, const RowValues& values, ovsdb::Row columns,
                      std::optional<Uuid> parent) {
  add(resource_of(type_).kind, object.row, values, std::move(columns), parent);
  set_keys(object.row, "external_ids", {{kRecordKey, write_record(type_, object.doc)}});
}

void RowSet::add(const RowKind& kind, const Uuid& uuid, const RowValues& values, ovsdb::Row columns,
                 std::optional<Uuid> parent) {
  RowSpec spec(kind);
  for (const auto& [key, value] : values) spec[key] = value;
  for (const auto& [name, value] : values)
    if (const RowKey* key = kind.find_key(name); *key->column != '\0') {
      ovsdb::Value content = rows::column_value(*key, spec);
      // A column of one string cannot be the empty set.
      columns[key->column] =
          content.empty() && std::string_view(name) == "type" ? ovsdb::Value("") : std::move(content);
    }
  if (const ovsdb::Row* const stored = store_.row(kind, uuid)) {
    columns.erase(kind.name_column);
    reset_unused_columns(kind, *stored, columns);
  }
  wanted_[uuid] = {
      .kind = &kind, .uuid = uuid, .columns = std::move(columns), .parent = parent, .shares_parent = true};
  set_keys(uuid, "external_ids", {{kOwnerKey, mark_}});
}

void RowSet::set_keys(const Uuid& uuid, const char* column, const OwnKeys& keys) {
  rows::Edit& edit = wanted_.at(uuid);
  const ovsdb::Value& current = ovsdb::column(
      edit.columns.contains(column) ? edit.columns : store_.columns_of(*edit.kind, uuid), column);
  const auto is_set = [&](const OwnKeys::value_type& key) {
    const std::string* const value = current.find(key.first);
    return value == nullptr ? !key.second : *value == key.second;
  };
  if (std::ranges::all_of(keys, is_set)) return;
  TextMap all = current.as_string_map();
  for (const auto& [key, value] : keys)
    if (value)
      all[key] = *value;
    else
      all.erase(key);
  edit.columns[column] = ovsdb::Value::strings(all);
}

void RowSet::set_default_options(const Uuid& uuid, const TextMap& options) {
  const ovsdb::Row& stored = store_.columns_of(*wanted_.at(uuid).kind, uuid);
  const std::vector<std::string> old_note = split(rows::seen_note(stored), ' ');
  const std::string prefix = "options:";
  OwnKeys keys;
  for (const std::string& word : old_note)
    if (word.starts_with(prefix)) keys[word.substr(prefix.size())];
  std::vector<std::string> note;
  for (const auto& [name, value] : options)
    if (keys.contains(name) || (ovsdb::column(stored, "options").find(name) == nullptr &&
                                store_.settings().defaults > kFirstDefaults)) {
      keys[name] = value;
      note.push_back(prefix + name);
    }
  set_keys(uuid, "options", keys);
  set_keys(uuid, "external_ids", {{kKeysKey, note.empty() ? std::nullopt : std::optional(join(note, " "))}});
}

void RowSet::set_holders(const ReferenceColumn& column, const Uuid& member, const std::set<Uuid>& holders,
                         const std::set<Uuid>& former) {
  const std::set<Uuid> current = store_.holders_of(column, member);
  for (const Uuid& holder : holders)
    if (!current.contains(holder))
      changes_.references.push_back({.column = column, .holder = holder, .member = member, .is_added = true});
  for (const Uuid& holder : former)
    if (current.contains(holder) && !holders.contains(holder))
      changes_.references.push_back(
          {.column = column, .holder = holder, .member = member, .is_added = false});
}

RowChanges RowSet::differences() && {
  for (const auto& [uuid, kind] : existing_)
    if (!wanted_.contains(uuid) && changes_.obstacle.empty())
      changes_.edits.push_back(
          {.verb = rows::Edit::Verb::remove, .kind = kind, .uuid = uuid, .shares_parent = true});
  for (auto& [uuid, edit] : wanted_) {
    const ovsdb::Row& stored = store_.columns_of(*edit.kind, uuid);
    ovsdb::Row differing;
    for (auto& [name, value] : edit.columns)
      if (!is_same_value(value, ovsdb::column(stored, name))) differing.emplace(name, std::move(value));
    edit.columns = std::move(differing);
    if (store_.row(*edit.kind, uuid) == nullptr) edit.verb = rows::Edit::Verb::create;
    if (!edit.columns.empty() ||
        (edit.parent && store_.parents_of(*edit.kind, uuid) != std::vector{*edit.parent}))
      changes_.edits.push_back(std::move(edit));
  }
  return std::move(changes_);
}

}  // namespace kiln::serve

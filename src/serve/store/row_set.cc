#include "serve/store/row_set.h"

#include <algorithm>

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

/// Reduces the columns of a wanted row to those that differ. Other keys of `external_ids` are kept.
void keep_differences(const ovsdb::Row& stored, rows::Edit& edit) {
  TextMap ids = edit.columns["external_ids"].as_string_map();
  ids.merge(ovsdb::column(stored, "external_ids").as_string_map());
  edit.columns["external_ids"] = ovsdb::Value::strings(ids);
  edit.columns.erase(edit.kind->name_column);
  ovsdb::Row differing;
  for (auto& [name, value] : edit.columns)
    if (!is_same_value(value, ovsdb::column(stored, name))) differing.emplace(name, std::move(value));
  edit.columns = std::move(differing);
}

/// The ACLs of switches and of port groups are in one table.
bool is_of_kind(const Store& store, const RowKind& kind, const Uuid& uuid) {
  if (&kind != &catalog::acl()) return true;
  const std::vector<Uuid> parents = store.parents_of(kind, uuid);
  return parents.empty() || store.row(kind.parent(), parents.front()) != nullptr;
}

}  // namespace

void RowSet::begin(Type type, const std::string& id) {
  type_ = type;
  mark_ = mark_for(type, id);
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
  TextMap ids = columns["external_ids"].as_string_map();
  ids[kRecordKey] = write_record(type_, object.doc);
  columns["external_ids"] = ovsdb::Value::strings(ids);
  add(resource_of(type_).kind, object.row, values, std::move(columns), parent);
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
  TextMap ids = columns["external_ids"].as_string_map();
  ids[kOwnerKey] = mark_;
  columns["external_ids"] = ovsdb::Value::strings(ids);
  wanted_[uuid] = {
      .kind = &kind, .uuid = uuid, .columns = std::move(columns), .parent = parent, .shares_parent = true};
}

void RowSet::set_default_options(const Uuid& uuid, const TextMap& options) {
  rows::Edit& edit = wanted_.at(uuid);
  const ovsdb::Row* stored = store_.row(*edit.kind, uuid);
  const std::string old_note = stored == nullptr ? "" : rows::seen_note(*stored);
  TextMap all = stored == nullptr ? TextMap() : ovsdb::column(*stored, "options").as_string_map();
  const std::vector<std::string> own = split(old_note, ' ');
  std::erase_if(all,
                [&](const auto& option) { return std::ranges::count(own, "options:" + option.first) > 0; });
  std::vector<std::string> note;
  for (const auto& [name, value] : options)
    if (all.emplace(name, value).second) note.push_back("options:" + name);
  edit.columns["options"] = ovsdb::Value::strings(all);
  if (note.empty() && old_note.empty()) return;
  TextMap ids = edit.columns["external_ids"].as_string_map();
  ids[kKeysKey] = join(note, " ");
  edit.columns["external_ids"] = ovsdb::Value::strings(ids);
}

void RowSet::set_membership(const Uuid& group, const Uuid& port, bool is_member) {
  memberships_[{group, is_member}].emplace_back(port);
}

void RowSet::guard_ports(const Uuid& network) {
  if (const ovsdb::Row* row = store_.row(catalog::logical_switch(), network))
    guards_[network] = rows::unchanged(catalog::logical_switch().table, network, *row, {"ports"});
}

Outcome<ovsdb::Transaction> RowSet::transaction() && {
  std::vector<rows::Edit> edits;
  for (const auto& [uuid, kind] : existing_)
    if (!wanted_.contains(uuid))
      edits.push_back({.verb = rows::Edit::Verb::remove, .kind = kind, .uuid = uuid, .shares_parent = true});
  for (auto& [uuid, edit] : wanted_) {
    if (const ovsdb::Row* stored = store_.row(*edit.kind, uuid)) {
      keep_differences(*stored, edit);
      if (edit.columns.empty() &&
          (!edit.parent || store_.parents_of(*edit.kind, uuid) == std::vector{*edit.parent}))
        continue;
    } else {
      edit.verb = rows::Edit::Verb::create;
      ovsdb::Row given;
      for (auto& [name, value] : edit.columns)
        if (!is_same_value(value, {})) given.emplace(name, std::move(value));
      edit.columns = std::move(given);
    }
    edits.push_back(std::move(edit));
  }
  if (edits.empty()) return ovsdb::Transaction();
  Result<ovsdb::Transaction> transaction = rows::transaction_for(edits, store_, rows::Owner(kApiOwner, true));
  if (!transaction)
    return conflict("InUse", "The northbound database does not allow this: " + transaction.error().text());
  for (auto& [network, guard] : guards_) transaction->insert(transaction->begin(), std::move(guard));
  const std::string groups = catalog::port_group().table;
  for (auto& [key, ports] : memberships_) {
    const auto& [group, is_member] = key;
    // A port that silently missed its group would not be filtered.
    if (is_member) transaction->emplace_back(ovsdb::Wait{groups, ovsdb::by_uuid(group), {"name"}, false, {}});
    transaction->emplace_back(
        ovsdb::Mutate{groups,
                      ovsdb::by_uuid(group),
                      {{"ports", is_member ? "insert" : "delete", ovsdb::Value::set(std::move(ports))}}});
  }
  return std::move(*transaction);
}

}  // namespace kiln::serve

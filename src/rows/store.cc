#include "rows/store.h"

#include <algorithm>
#include <iterator>

namespace kiln::rows {
namespace {

template <typename Key>
std::vector<Uuid> entries_for(const std::set<std::pair<Key, Uuid>>& index, const Key& key) {
  std::vector<Uuid> found;
  for (auto at = index.lower_bound({key, Uuid{}}); at != index.end() && at->first == key; ++at)
    found.push_back(at->second);
  return found;
}

/// The UUIDs in `from` that are not in `without`.
std::vector<Uuid> uuids_only_in(const ovsdb::Value& from, const ovsdb::Value& without) {
  ovsdb::Set atoms;
  std::ranges::set_difference(from.atoms(), without.atoms(), std::back_inserter(atoms));
  return ovsdb::Value::set(std::move(atoms)).as_uuids();
}

}  // namespace

const RowStore::IndexedTable& RowStore::table_of(const std::string& table) const {
  static const IndexedTable kEmpty;
  const auto found = tables_.find(table);
  return found == tables_.end() ? kEmpty : found->second;
}

const ovsdb::Row* RowStore::find(const std::string& table, const Uuid& uuid) const {
  const ovsdb::Table& all = table_of(table).rows;
  const auto found = all.find(uuid);
  return found == all.end() ? nullptr : &found->second;
}

void RowStore::put(const std::string& table, const Uuid& uuid, ovsdb::Row row) {
  ovsdb::Row& stored = tables_[table].rows[uuid];
  update_indexes(table, uuid, stored, row);
  stored = std::move(row);
}

void RowStore::change(const std::string& table, const Uuid& uuid, const ovsdb::Row& difference,
                      const std::map<std::string, ovsdb::ColumnSchema>& columns) {
  if (!change_children(table, uuid, difference, columns))
    ReplicaStore::change(table, uuid, difference, columns);
}

bool RowStore::change_children(const std::string& table, const Uuid& uuid, const ovsdb::Row& difference,
                               const std::map<std::string, ovsdb::ColumnSchema>& columns) {
  std::vector<const RowKind*> held;
  for (const RowKind* const kind : kinds_)
    if (kind->parent && kind->parent().table == table && difference.contains(kind->held_in))
      held.push_back(kind);
  if (difference.size() != 1 || held.empty() || !columns.at(held.front()->held_in).is_set) return false;
  const auto& [name, children] = *difference.begin();
  ovsdb::Row& row = tables_[table].rows[uuid];
  for (const Uuid& child : children.as_uuids()) {
    const bool is_added = row[name].toggle(child);
    for (const RowKind* const kind : held)
      if (is_added)
        tables_[kind->table].parents.emplace(child, uuid);
      else
        tables_[kind->table].parents.erase({child, uuid});
  }
  if (row[name].empty()) row.erase(name);
  return true;
}

void RowStore::erase(const std::string& table, const Uuid& uuid) {
  const ovsdb::Row* const stored = find(table, uuid);
  if (!stored) return;
  update_indexes(table, uuid, *stored, {});
  tables_[table].rows.erase(uuid);
}

void RowStore::reset(const ovsdb::Schema& schema) {
  tables_.clear();
  schema_ = schema;
}

void RowStore::update_indexes(const std::string& table, const Uuid& uuid, const ovsdb::Row& before,
                              const ovsdb::Row& after) {
  IndexedTable& indexed = tables_[table];
  if (const std::string* const mark = mark_of(before)) indexed.marks.erase({*mark, uuid});
  if (const std::string* const mark = mark_of(after)) indexed.marks.emplace(*mark, uuid);
  for (const RowKind* const kind : kinds_) {
    if (kind->table == table) {
      if (auto name = column(before, kind->name_column).as_string()) indexed.names.erase({*name, uuid});
      if (auto name = column(after, kind->name_column).as_string()) indexed.names.emplace(*name, uuid);
    }
    if (!kind->parent || kind->parent().table != table) continue;
    const ovsdb::Value& held = column(before, kind->held_in);
    const ovsdb::Value& holds = column(after, kind->held_in);
    auto& parents = tables_[kind->table].parents;
    for (const Uuid& child : uuids_only_in(held, holds)) parents.erase({child, uuid});
    for (const Uuid& child : uuids_only_in(holds, held)) parents.emplace(child, uuid);
  }
}

std::vector<Uuid> RowStore::marked(const RowKind& kind, const std::string& mark) const {
  return entries_for(table_of(kind.table).marks, mark);
}

std::vector<Uuid> RowStore::owned_by(const RowKind& kind, const Owner& owner) const {
  return marked_with_prefix(kind, owner.mark({kind.name, ""}));
}

std::vector<Uuid> RowStore::marked_with_prefix(const RowKind& kind, const std::string& prefix) const {
  const auto& marks = table_of(kind.table).marks;
  std::vector<Uuid> found;
  for (auto at = marks.lower_bound({prefix, Uuid{}}); at != marks.end() && at->first.starts_with(prefix);
       ++at)
    found.push_back(at->second);
  return found;
}

std::vector<Uuid> RowStore::named(const RowKind& kind, const std::string& name) const {
  return entries_for(table_of(kind.table).names, name);
}

std::vector<Uuid> RowStore::parents_of(const RowKind& kind, const Uuid& uuid) const {
  return entries_for(table_of(kind.table).parents, uuid);
}

std::vector<const RowKind*> RowStore::kinds_in(const RowKind& kind) const {
  std::vector<const RowKind*> children;
  std::ranges::copy_if(kinds_, std::back_inserter(children),
                       [&](const RowKind* each) { return each->parent && &each->parent() == &kind; });
  return children;
}

bool RowStore::has_column(const std::string& table, const std::string& column) const {
  const auto found = schema_.tables.find(table);
  return found == schema_.tables.end() || found->second.contains(column);
}

}  // namespace kiln::rows

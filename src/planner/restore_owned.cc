#include "planner/restore_owned.h"

#include <set>
#include <utility>
#include <vector>

#include "catalog/catalog.h"
#include "network/former_keys.h"
#include "resources/nb/global_options.h"
#include "resources/nb/rows.h"
#include "rows/columns.h"
#include "rows/edit.h"
#include "rows/global_marks.h"
#include "rows/map_keys.h"

namespace kiln::planner {
namespace {

const ovsdb::Row& global_row_in(const ovsdb::Tables& tables) {
  static const ovsdb::Row kNoRow;
  const auto found = tables.find("NB_Global");
  return found == tables.end() || found->second.empty() ? kNoRow : found->second.begin()->second;
}

rows::RowStore store_of(const ovsdb::Standalone& backup, const ovsdb::Tables& tables) {
  ovsdb::Schema schema;
  for (const auto& [table, defaults] : backup.defaults)
    for (const auto& [name, value] : defaults) schema.tables[table][name] = {};
  rows::RowStore store(catalog::row_kinds());
  store.reset(schema);
  for (const auto& [table, content] : tables)
    for (const auto& [uuid, row] : content) store.put(table, uuid, row);
  for (const RowKind* const kind : catalog::row_kinds())
    if (!kind->has_external_ids && tables.contains(kind->table))
      for (auto& [uuid, row] :
           rows::with_global_marks(tables.at(kind->table), column(global_row_in(tables), "external_ids")))
        store.put(kind->table, uuid, std::move(row));
  return store;
}

class OwnedRestore {
 public:
  OwnedRestore(const std::string& cluster, const ovsdb::Standalone& backup, const ovsdb::Tables& now)
      : backup_(backup),
        tables_(now),
        cluster_(cluster),
        owner_(cluster),
        then_(store_of(backup, backup.rows)),
        now_(store_of(backup, now)) {}

  Result<Restore> run() && {
    for (const RowKind* const kind : catalog::row_kinds()) {
      for (const Uuid& uuid : then_.owned_by(*kind, owner_)) restore_row(*kind, uuid);
      // A row that was adopted after the backup existed before, so it stays.
      for (const Uuid& uuid : now_.owned_by(*kind, owner_))
        if (!then_.find(kind->table, uuid))
          add({.verb = rows::Edit::Verb::remove, .kind = kind, .uuid = uuid}).deleted++;
    }
    KILN_TRY(check_foreign_references());
    auto transaction = rows::transaction_for(edits_, now_, owner_);
    if (!transaction) return fail(transaction.error(), "cannot restore this configuration's rows");
    restore_.transaction = std::move(*transaction);
    restore_global_options();
    return std::move(restore_);
  }

 private:
  RowsRestored& add(rows::Edit edit) {
    return restore_.tables[edits_.emplace_back(std::move(edit)).kind->table];
  }

  void restore_global_options() {
    const ovsdb::Row& now = global_row_in(tables_);
    const TextMap then = resources::managed_global_options(global_row_in(backup_.rows), cluster_);
    if (then == resources::managed_global_options(now, cluster_)) return;
    restore_.transaction.emplace_back(resources::change_global_options(now, cluster_, then));
    restore_.tables["NB_Global"].updated++;
  }

  /// The server would remove a weak reference to a deleted row from another manager's row.
  Result<> check_foreign_references() const {
    std::map<Uuid, const RowKind*> deleted;
    for (const rows::Edit& edit : edits_)
      if (edit.verb == rows::Edit::Verb::remove) deleted.emplace(edit.uuid, edit.kind);
    for (const auto& [table, content] : tables_)
      for (const auto& [uuid, row] : content) {
        if (owner_.owns(*now_.find(table, uuid))) continue;
        for (const auto& [name, value] : row)
          for (const Uuid& target : value.as_uuids())
            if (const auto found = deleted.find(target); found != deleted.end())
              return fail(ErrorCode::denied, "the restore would delete " +
                                                 std::string(found->second->called) + ' ' + target.text() +
                                                 ", which the unmanaged " + table + " row " + uuid.text() +
                                                 " refers to in `" + name + "`; remove that reference first");
      }
    return {};
  }

  void restore_row(const RowKind& kind, const Uuid& uuid) {
    const ovsdb::Row* const now = now_.find(kind.table, uuid);
    rows::Edit edit{
        .verb = now ? rows::Edit::Verb::update : rows::Edit::Verb::create,
        .kind = &kind,
        .uuid = uuid,
        .columns = changed_columns(kind, *then_.find(kind.table, uuid), now ? *now : ovsdb::Row{})};
    const std::vector<Uuid> parents = then_.parents_of(kind, uuid);
    if (!parents.empty() && parents != now_.parents_of(kind, uuid)) edit.parent = parents.front();
    if (!now)
      add(std::move(edit)).inserted++;
    else if (!edit.columns.empty() || edit.parent)
      add(std::move(edit)).updated++;
  }

  ovsdb::Row changed_columns(const RowKind& kind, const ovsdb::Row& then, const ovsdb::Row& now) const {
    const std::map<std::string, ovsdb::Value>& defaults = backup_.defaults.at(kind.table);
    const auto value_in = [&](const ovsdb::Row& row, const std::string& name) {
      if (row.contains(name)) return row.at(name);
      return defaults.contains(name) ? defaults.at(name) : ovsdb::Value();
    };
    ovsdb::Row wanted;
    std::vector<const char*> plain = kind.emptied;
    plain.insert(plain.end(), {kind.name_column, kind.label_column});
    for (const char* const name : plain)
      if (defaults.contains(name) && column(then, name).as_uuids().empty())
        wanted[name] = value_in(then, name);
    std::set<std::string> paths;
    for (const char* const key : {kOwnerKey, kProtectKey, kKeysKey, resources::kAllocatedKey,
                                  resources::kKeptMacKey, network::kMovedFromKey})
      paths.insert(std::string("external_ids:") + key);
    for (const ovsdb::Row* const row : {&then, &now})
      for (const auto& [path, value] : rows::seen_keys(RowSpec(kind), *row)) paths.insert(path);
    wanted["external_ids"] = ovsdb::Value::strings(merged_map("external_ids", paths, then, now));
    const RowSpec unset(kind);
    for (const RowKey& key : kind.keys)
      if (defaults.contains(key.column) &&
          (now.empty() || rows::manages(key, unset, then) || rows::manages(key, unset, now)))
        wanted[key.column] = key.is_map()    ? rows::map_column(key, merged_map(key.column, paths, then, now))
                             : key.refers_to ? merged_references(key, then, now)
                                             : value_in(then, key.column);
    ovsdb::Row changed;
    for (auto& [name, value] : wanted)
      if (value != value_in(now, name)) changed.emplace(name, std::move(value));
    return changed;
  }

  /// The keys in `paths` ("COLUMN:KEY") as they were, and all other keys as they are. A deleted row gets all
  /// its keys back.
  static TextMap merged_map(const std::string& name, const std::set<std::string>& paths,
                            const ovsdb::Row& then, const ovsdb::Row& now) {
    TextMap merged = rows::map_in(column(now.empty() ? then : now, name));
    std::erase_if(merged, [&](const auto& pair) { return paths.contains(name + ':' + pair.first); });
    for (const auto& [key, value] : rows::map_in(column(then, name)))
      if (paths.contains(name + ':' + key)) merged[key] = value;
    return merged;
  }

  /// References to this configuration's rows as they were, and references to other rows as they are.
  ovsdb::Value merged_references(const RowKey& key, const ovsdb::Row& then, const ovsdb::Row& now) const {
    const auto is_owned = [&](const rows::RowStore& store, const Uuid& uuid) {
      const ovsdb::Row* const row = store.find(key.refers_to().table, uuid);
      return row && owner_.owns(*row);
    };
    const std::vector<Uuid> earlier = column(then, key.column).as_uuids();
    ovsdb::Set merged;
    // A deleted row gets back its references to unmanaged rows that still exist.
    for (const Uuid& uuid : column(now.empty() ? then : now, key.column).as_uuids())
      if (now_.find(key.refers_to().table, uuid) && !is_owned(now_, uuid) && !is_owned(then_, uuid))
        merged.emplace_back(uuid);
    if (key.refers_to_one() && !merged.empty()) return ovsdb::Value::set(std::move(merged));
    for (const Uuid& uuid : earlier)
      if (is_owned(then_, uuid) || is_owned(now_, uuid)) merged.emplace_back(uuid);
    return ovsdb::Value::set(std::move(merged));
  }

  const ovsdb::Standalone& backup_;
  const ovsdb::Tables& tables_;
  const std::string cluster_;
  const rows::Owner owner_;
  const rows::RowStore then_;
  const rows::RowStore now_;
  std::vector<rows::Edit> edits_;
  Restore restore_;
};

}  // namespace

Result<Restore> restore_owned_rows(const std::string& cluster, const ovsdb::Standalone& backup,
                                   const ovsdb::Tables& now) {
  return OwnedRestore(cluster, backup, now).run();
}

}  // namespace kiln::planner

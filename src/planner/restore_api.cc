#include "planner/restore_api.h"

#include <set>
#include <string>
#include <utility>

#include "model/id.h"
#include "planner/restore_owned.h"
#include "rows/owner.h"

namespace kiln::planner {
namespace {

const ovsdb::Row* row_in_tables(const ovsdb::Tables& tables, const std::string& table, const Uuid& uuid) {
  const auto rows = tables.find(table);
  return rows == tables.end() || !rows->second.contains(uuid) ? nullptr : &rows->second.at(uuid);
}

/// The rows that the provider has on one side, unless a configuration has them on the other.
std::set<Uuid> api_rows_in(const ovsdb::Tables& these, const ovsdb::Tables& others) {
  const rows::Owner api(kApiOwner);
  std::set<Uuid> found;
  for (const auto& [table, content] : these)
    for (const auto& [uuid, row] : content) {
      const ovsdb::Row* const other = row_in_tables(others, table, uuid);
      if (api.owns(row) && (other == nullptr || rows::mark_of(*other) == nullptr || api.owns(*other)))
        found.insert(uuid);
    }
  return found;
}

/// References to `restored` rows become as they were. Others stay as they are now, if the row exists now.
void restore_references(ovsdb::Row& row, const ovsdb::Row* then, const ovsdb::Row* now,
                        const std::set<Uuid>& restored, const std::set<Uuid>& existing) {
  std::set<std::string> names;
  for (const ovsdb::Row* const side : {then, now})
    if (side != nullptr)
      for (const auto& [name, value] : *side)
        if (!value.as_uuids().empty()) names.insert(name);
  for (const std::string& name : names) {
    ovsdb::Set kept;
    for (const Uuid& target : ovsdb::column(now != nullptr ? *now : *then, name).as_uuids())
      if (!restored.contains(target) && existing.contains(target)) kept.emplace_back(target);
    for (const Uuid& target : ovsdb::column(then != nullptr ? *then : *now, name).as_uuids())
      if (restored.contains(target) && existing.contains(target)) kept.emplace_back(target);
    if (kept.empty())
      row.erase(name);
    else
      row[name] = ovsdb::Value::set(std::move(kept));
  }
}

/// The rows as they are once those of the provider are restored. They may refer to rows of `cluster` that
/// have yet to be restored.
ovsdb::Standalone with_api_rows(const std::string& cluster, const ovsdb::Standalone& backup,
                                const ovsdb::Tables& now, const std::set<Uuid>& of_api) {
  ovsdb::Standalone wanted = backup;
  wanted.rows = now;
  for (auto& [table, content] : wanted.rows)
    std::erase_if(content, [&](const auto& row) { return of_api.contains(row.first); });
  for (const auto& [table, content] : backup.rows)
    for (const auto& [uuid, row] : content)
      if (of_api.contains(uuid)) wanted.rows[table][uuid] = row;
  std::set<Uuid> existing;
  for (const auto& [table, content] : wanted.rows)
    for (const auto& [uuid, row] : content) existing.insert(uuid);
  std::set<Uuid> of_both = of_api;
  for (const ovsdb::Tables* const side : {&backup.rows, &now})
    for (const auto& [table, content] : *side)
      for (const auto& [uuid, row] : content)
        if (rows::has_mark_of(row, cluster)) {
          of_both.insert(uuid);
          existing.insert(uuid);
        }
  for (auto& [table, content] : wanted.rows)
    for (auto& [uuid, row] : content)
      restore_references(row, row_in_tables(backup.rows, table, uuid), row_in_tables(now, table, uuid),
                         of_api.contains(uuid) ? of_both : of_api, existing);
  return wanted;
}

/// A configured row that was deleted comes back without the provider's rows in it.
void reattach(const std::string& cluster, const ovsdb::Tables& then, const ovsdb::Tables& now,
              const std::set<Uuid>& of_api, ovsdb::Transaction& transaction) {
  for (const auto& [table, content] : then)
    for (const auto& [uuid, row] : content) {
      if (!rows::has_mark_of(row, cluster) || row_in_tables(now, table, uuid) != nullptr) continue;
      for (const auto& [name, value] : row) {
        ovsdb::Set held;
        for (const Uuid& target : value.as_uuids())
          if (of_api.contains(target)) held.emplace_back(target);
        if (!held.empty())
          transaction.emplace_back(ovsdb::Mutate{
              table,
              ovsdb::by_uuid(uuid),
              {{.column = name, .mutator = "insert", .value = ovsdb::Value::set(std::move(held))}}});
      }
    }
}

}  // namespace

Result<Restore> restore_owned_and_api_rows(const std::string& cluster, const ovsdb::Standalone& backup,
                                           const ovsdb::Tables& now) {
  std::set<Uuid> of_api = api_rows_in(backup.rows, now);
  of_api.merge(api_rows_in(now, backup.rows));
  const ovsdb::Standalone between = with_api_rows(cluster, backup, now, of_api);
  Restore all = restore_rows(Database::northbound, between, now);
  KILN_TRY_ASSIGN(const Restore own, restore_owned_rows(cluster, backup, between.rows));
  all.transaction.insert(all.transaction.end(), own.transaction.begin(), own.transaction.end());
  reattach(cluster, backup.rows, now, of_api, all.transaction);
  for (const auto& [table, rows] : own.tables) {
    all.tables[table].inserted += rows.inserted;
    all.tables[table].updated += rows.updated;
    all.tables[table].deleted += rows.deleted;
  }
  return all;
}

}  // namespace kiln::planner

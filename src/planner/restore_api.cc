#include "planner/restore_api.h"

#include <set>
#include <string>
#include <utility>

#include "model/id.h"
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

/// References to the provider's rows become as they were. Others stay as they are now, if the row exists now.
void restore_references(ovsdb::Row& row, const ovsdb::Row* then, const ovsdb::Row* now,
                        const std::set<Uuid>& of_api, const std::set<Uuid>& existing) {
  std::set<std::string> names;
  for (const ovsdb::Row* const side : {then, now})
    if (side != nullptr)
      for (const auto& [name, value] : *side)
        if (!value.as_uuids().empty()) names.insert(name);
  for (const std::string& name : names) {
    ovsdb::Set kept;
    for (const Uuid& target : ovsdb::column(now != nullptr ? *now : *then, name).as_uuids())
      if (!of_api.contains(target) && existing.contains(target)) kept.emplace_back(target);
    for (const Uuid& target : ovsdb::column(then != nullptr ? *then : *now, name).as_uuids())
      if (of_api.contains(target) && existing.contains(target)) kept.emplace_back(target);
    if (kept.empty())
      row.erase(name);
    else
      row[name] = ovsdb::Value::set(std::move(kept));
  }
}

}  // namespace

Restore restore_api_rows(const ovsdb::Standalone& backup, const ovsdb::Tables& now) {
  std::set<Uuid> of_api = api_rows_in(backup.rows, now);
  of_api.merge(api_rows_in(now, backup.rows));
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
  for (auto& [table, content] : wanted.rows)
    for (auto& [uuid, row] : content)
      restore_references(row, row_in_tables(backup.rows, table, uuid), row_in_tables(now, table, uuid),
                         of_api, existing);
  return restore_rows(Database::northbound, wanted, now);
}

}  // namespace kiln::planner

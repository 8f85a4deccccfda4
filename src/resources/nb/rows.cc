#include "resources/nb/rows.h"

#include <algorithm>
#include <set>

#include "resources/context.h"
#include "rows/owner.h"

namespace kiln::resources {
namespace {

RowsLook made_look(const RowKind& kind) {
  std::set<std::string> columns;
  if (kind.has_external_ids) columns.insert("external_ids");
  for (const char* column : {kind.name_column, kind.label_column})
    if (column[0] != '\0') columns.insert(column);
  for (const RowKey& key : kind.keys) columns.insert(key.column);
  for (const auto* more : {&kind.emptied, &kind.also_read}) columns.insert(more->begin(), more->end());
  for (const RowKind* below : catalog::kinds_in(kind)) columns.insert(below->held_in);
  for (const UnmanagedChildren& children : kind.unmanaged_children) columns.insert(children.column);
  return {Database::northbound, kind.table, {columns.begin(), columns.end()}};
}

/// Asked for with every row, and has the names of all columns: nobody copies it.
const Probe& probe_of(const RowKind& kind) {
  thread_local std::map<const RowKind*, Probe> probes;
  const auto [probe, is_new] = probes.try_emplace(&kind);
  if (is_new) probe->second = {kCluster, made_look(kind)};
  return probe->second;
}

}  // namespace

const RowsLook& look_of(const RowKind& kind) {
  return std::get<RowsLook>(probe_of(kind).look);
}

const RowsSeen* rows_seen(const Facts& facts, const RowKind& kind) {
  const auto* seen = std::get_if<Seen>(&facts.at(probe_of(kind)));
  return seen ? std::get_if<RowsSeen>(seen) : nullptr;
}

rows::Overlay northbound_rows(const Facts& facts) {
  rows::Overlay all;
  for (const RowKind* kind : catalog::row_kinds())
    if (const RowsSeen* seen = rows_seen(facts, *kind)) all.add(kind->table, seen->rows());
  if (const auto* seen = facts.seen<RowsSeen>(kCluster, global_options_look()))
    all.add("NB_Global", seen->rows());
  return all;
}

const network::Model& live_model(const Context& context) {
  return **context.cached<std::unique_ptr<network::Model>>(
      [&] { return std::make_unique<network::Model>(northbound_rows(context.facts), &context.desired); });
}

std::map<std::string, Uuid> owned_names(const RowsSeen& rows, const std::string& cluster,
                                        const std::string& kind) {
  const std::string prefix = cluster + ':' + kind + '/';
  std::map<std::string, Uuid> names;
  for (auto at = rows.marks().lower_bound(prefix); at != rows.marks().end() && at->first.starts_with(prefix);
       ++at)
    names.emplace(at->first.substr(prefix.size()), at->second);
  return names;
}

bool is_adoptable(const ovsdb::Row& row, bool of_api) {
  return !rows::mark_of(row) || (of_api && is_of(row, kApiOwner));
}

bool is_of(const ovsdb::Row& row, const std::string& cluster) {
  return rows::has_mark_of(row, cluster);
}

std::string was(const Change& change, const std::string& path) {
  const auto found = std::ranges::find(change.attributes, path, &AttributeChange::path);
  return found == change.attributes.end() || !found->from ? "" : to_text(*found->from);
}

std::vector<ovsdb::Mutation> set_mark(const Change& change, const std::string& mark) {
  std::vector<ovsdb::Mutation> mutations;
  if (const std::string old = was(change, kOwnerKey); !old.empty())
    mutations.push_back({"external_ids", "delete", ovsdb::Value::string_map({{kOwnerKey, old}})});
  mutations.push_back({"external_ids", "insert", ovsdb::Value::string_map({{kOwnerKey, mark}})});
  return mutations;
}

std::string protection(const ovsdb::Row& row) {
  if (!rows::is_protected(row)) return "";
  return "it is protected but no longer in the configuration: to delete it, add it back with `protect = "
         "false`, apply, then remove it again";
}

ovsdb::Value marked(const std::string& mark, bool protect, const std::string& keys,
                    const network::Allocation& allocation) {
  std::map<std::string, std::string> ids{{kOwnerKey, mark}};
  if (protect) ids.emplace(kProtectKey, "true");
  if (!keys.empty()) ids.emplace(kKeysKey, keys);
  if (!allocation.ips.empty()) ids.emplace(kAllocatedKey, allocation.ips);
  if (!allocation.mac.empty()) ids.emplace(kKeptMacKey, allocation.mac);
  return ovsdb::Value::string_map(ids);
}

std::vector<ovsdb::Mutation> set_record(const char* key, std::string_view value) {
  std::vector<ovsdb::Mutation> mutations{{"external_ids", "delete", ovsdb::Value(key)}};
  if (!value.empty())
    mutations.push_back({"external_ids", "insert", ovsdb::Value::string_map({{key, std::string(value)}})});
  return mutations;
}

std::vector<ovsdb::Mutation> set_protection(bool protect) {
  return set_record(kProtectKey, protect ? "true" : "");
}

}  // namespace kiln::resources

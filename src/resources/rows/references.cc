#include "resources/rows/references.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/uuid.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/state.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "resources/nb/rows.h"

namespace kiln::resources {
namespace {

/// For a reference that the configuration does not have.
bool is_reference_removed(const References& references, const Uuid& uuid, const Facts& facts) {
  if (references.kept.contains(uuid)) return false;
  const ovsdb::Row* row = find_row(rows_seen(facts, *references.kind), uuid);
  return (row != nullptr && is_of(*row, references.cluster)) ||
         (references.single && !references.keys.empty());
}

/// A row without a name is called by its mark.
std::string referenced_name(const References& references, const Uuid& uuid, const Facts& facts) {
  const ovsdb::Row* row = find_row(rows_seen(facts, *references.kind), uuid);
  if (row == nullptr) return uuid.text();
  const char* const name_column = references.kind->name_column;
  if (name_column[0] != '\0') return column(*row, name_column).as_string().value_or("");
  return column(*row, "external_ids").at(kOwnerKey).value_or(uuid.text());
}

}  // namespace

ovsdb::Value References::value() const {
  std::vector<ovsdb::Atom> rows;
  rows.reserve(keys.size());
  for (const auto& [uuid, key] : keys) rows.emplace_back(uuid);
  return ovsdb::Value::set(std::move(rows));
}

void References::show(const std::vector<std::string>& names, const std::string& column, State& state) const {
  if (!single)
    state[column] = std::set<std::string>(names.begin(), names.end());
  else if (!names.empty())
    state[column] = names.front();
}

std::vector<std::string> References::names(const ovsdb::Value& value, const Facts& facts) const {
  std::vector<std::string> names;
  for (const Uuid& uuid : value.as_uuids()) {
    const auto key = keys.find(uuid);
    if (key != keys.end())
      names.push_back(key->second);
    else if (is_reference_removed(*this, uuid, facts))
      names.push_back(referenced_name(*this, uuid, facts));
  }
  return names;
}

std::vector<ovsdb::Mutation> References::change(const std::string& name, const ovsdb::Value& value,
                                                const Facts& facts) const {
  const std::vector<Uuid> now = value.as_uuids();
  std::vector<ovsdb::Atom> gone;
  std::vector<ovsdb::Atom> fresh;
  for (const Uuid& uuid : now)
    if (!keys.contains(uuid) && is_reference_removed(*this, uuid, facts)) gone.emplace_back(uuid);
  for (const auto& [uuid, key] : keys)
    if (std::ranges::find(now, uuid) == now.end()) fresh.emplace_back(uuid);
  std::vector<ovsdb::Mutation> mutations;
  if (!gone.empty())
    mutations.push_back({.column = name, .mutator = "delete", .value = ovsdb::Value::set(std::move(gone))});
  if (!fresh.empty())
    mutations.push_back({.column = name, .mutator = "insert", .value = ovsdb::Value::set(std::move(fresh))});
  return mutations;
}

}  // namespace kiln::resources

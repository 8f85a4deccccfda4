#include "rows/global_marks.h"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/uuid.h"
#include "model/id.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

namespace kiln::rows {
namespace {

constexpr const char* kGlobalTable = "NB_Global";
constexpr const char* kIdsColumn = "external_ids";

std::string global_key(const std::string& key, const Uuid& row) {
  return key + '-' + row.text();
}

std::optional<Uuid> row_in_global_key(std::string_view stored, const std::string& key) {
  return stored.starts_with(key + '-') ? Uuid::parse(stored.substr(key.size() + 1)) : std::nullopt;
}

/// A map of a row's marks, or a set of their keys, under the keys that they have in NB_Global.
ovsdb::Value with_global_keys(const ovsdb::Value& value, const Uuid& row) {
  std::vector<std::string> keys;
  for (const std::string& key : value.as_strings()) keys.push_back(global_key(key, row));
  std::map<std::string, std::string> pairs;
  for (const auto& [key, text] : value.as_string_map()) pairs.emplace(global_key(key, row), text);
  return value.is_map() ? ovsdb::Value::strings(pairs) : ovsdb::Value::strings(keys);
}

/// The row that an operation addresses, if it is an operation on one row of this table.
std::optional<Uuid> addressed_row(const ovsdb::Operation& operation, std::string_view table) {
  return std::visit(
      [&](const auto& one) -> std::optional<Uuid> {
        if constexpr (requires { one.uuid; }) {
          if (one.table == table) return one.uuid;
        } else if constexpr (requires { one.where; }) {
          if (one.table == table && !one.where.empty()) return one.where.front().value.as_uuid();
        }
        return std::nullopt;
      },
      operation);
}

struct MarkRedirection {
  Uuid row;
  ovsdb::Transaction& out;

  void operator()(ovsdb::Insert& insert) const {
    replace_marks(insert.row);
    out.emplace_back(std::move(insert));
  }
  void operator()(ovsdb::Update& update) const {
    replace_marks(update.row);
    if (!update.row.empty()) out.emplace_back(std::move(update));
  }
  void operator()(ovsdb::Mutate& mutate) const {
    ovsdb::Mutate global{.table = kGlobalTable, .where = {}, .mutations = {}};
    for (const ovsdb::Mutation& mutation : mutate.mutations)
      if (mutation.column == kIdsColumn)
        global.mutations.push_back({.column = kIdsColumn,
                                    .mutator = mutation.mutator,
                                    .value = with_global_keys(mutation.value, row)});
    std::erase_if(mutate.mutations, [](const ovsdb::Mutation& one) { return one.column == kIdsColumn; });
    if (!mutate.mutations.empty()) out.emplace_back(std::move(mutate));
    if (!global.mutations.empty()) out.emplace_back(std::move(global));
  }
  void operator()(ovsdb::Delete& remove) const {
    out.emplace_back(std::move(remove));
    out.emplace_back(forget_global_marks(row));
  }
  void operator()(ovsdb::Wait& wait) const {
    if (ovsdb::Condition& last = wait.where.back(); last.column == kIdsColumn) {
      last.value = with_global_keys(last.value, row);
      wait.table = kGlobalTable;
      wait.where.erase(wait.where.begin());
    } else {
      std::erase(wait.columns, kIdsColumn);
      for (ovsdb::Row& values : wait.rows) values.erase(kIdsColumn);
    }
    if (!wait.columns.empty()) out.emplace_back(std::move(wait));
  }
  void operator()(auto& other) const { out.emplace_back(std::move(other)); }

  void replace_marks(ovsdb::Row& columns) const {
    if (!columns.contains(kIdsColumn)) return;
    ovsdb::Mutate global = forget_global_marks(row);
    global.mutations.push_back(
        {.column = kIdsColumn, .mutator = "insert", .value = with_global_keys(columns.at(kIdsColumn), row)});
    out.emplace_back(std::move(global));
    columns.erase(kIdsColumn);
  }
};

}  // namespace

ovsdb::Value only_global_marks(const ovsdb::Value& global_ids) {
  std::map<std::string, std::string> marks = global_ids.as_string_map();
  std::erase_if(marks, [](const auto& pair) {
    return !row_in_global_key(pair.first, kOwnerKey) && !row_in_global_key(pair.first, kProtectKey);
  });
  return ovsdb::Value::strings(marks);
}

std::map<Uuid, std::string> global_owners(const ovsdb::Value& global_ids) {
  std::map<Uuid, std::string> owners;
  for (const auto& [key, mark] : global_ids.as_string_map())
    if (const auto row = row_in_global_key(key, kOwnerKey)) owners.emplace(*row, mark);
  return owners;
}

ovsdb::Table with_global_marks(ovsdb::Table rows, const ovsdb::Value& global_ids) {
  for (auto& [uuid, row] : rows) {
    std::map<std::string, std::string> marks;
    for (const char* const key : {kOwnerKey, kProtectKey})
      if (const std::string* value = global_ids.find(global_key(key, uuid))) marks.emplace(key, *value);
    row[kIdsColumn] = ovsdb::Value::strings(marks);
  }
  return rows;
}

ovsdb::Mutate forget_global_marks(const Uuid& row) {
  const std::vector<std::string> keys{global_key(kOwnerKey, row), global_key(kProtectKey, row)};
  return {.table = kGlobalTable,
          .where = {},
          .mutations = {{.column = kIdsColumn, .mutator = "delete", .value = ovsdb::Value::strings(keys)}}};
}

ovsdb::Transaction store_marks_globally(std::string_view table, ovsdb::Transaction transaction) {
  ovsdb::Transaction out;
  for (ovsdb::Operation& operation : transaction) {
    if (const std::optional<Uuid> row = addressed_row(operation, table))
      std::visit(MarkRedirection{.row = *row, .out = out}, operation);
    else
      out.push_back(std::move(operation));
  }
  return out;
}

}  // namespace kiln::rows

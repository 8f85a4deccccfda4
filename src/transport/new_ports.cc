#include "transport/new_ports.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace kiln::transport {
namespace {

/// The server replaces a named UUID, so the row differs from what was sent.
bool has_named_uuid(const ovsdb::Row& row) {
  return std::ranges::any_of(row, [](const auto& column) {
    return std::ranges::any_of(column.second.atoms(), [](const ovsdb::Atom& atom) {
      return std::holds_alternative<ovsdb::NamedUuid>(atom);
    });
  });
}

}  // namespace

ovsdb::Where NewPorts::written_by_daemons(const std::vector<std::string>& columns) {
  ovsdb::Where any_of;
  for (const std::string& column : columns) {
    if (column == "up") any_of.push_back({.column = column, .function = "==", .value = true});
    if (column == "dynamic_addresses" || column == "tag")
      any_of.push_back({.column = column, .function = "!=", .value = {}});
  }
  return any_of;
}

void NewPorts::add(ovsdb::Transaction transaction) {
  const auto forget_rows_of = [this](const auto* write) {
    if (write != nullptr && write->table == kTable) forget(write->where);
  };
  for (ovsdb::Operation& operation : transaction) {
    auto* const insert = std::get_if<ovsdb::Insert>(&operation);
    if (insert != nullptr && insert->table == kTable && insert->uuid && !has_named_uuid(insert->row))
      rows_.insert_or_assign(*insert->uuid, std::move(insert->row));
    forget_rows_of(std::get_if<ovsdb::Update>(&operation));
    forget_rows_of(std::get_if<ovsdb::Mutate>(&operation));
    forget_rows_of(std::get_if<ovsdb::Delete>(&operation));
  }
}

void NewPorts::forget(const ovsdb::Where& where) {
  const std::optional<Uuid> uuid = where.empty() ? std::nullopt : where.front().value.as_uuid();
  if (uuid && where == ovsdb::by_uuid(*uuid))
    rows_.erase(*uuid);
  else
    rows_.clear();
}

std::optional<ovsdb::Table> NewPorts::ports_of(const ovsdb::Table& switches, ovsdb::Table written) && {
  std::vector<Uuid> listed;
  for (const auto& [uuid, row] : switches)
    std::ranges::copy(ovsdb::column(row, "ports").as_uuids(), std::back_inserter(listed));
  std::ranges::sort(listed);
  auto row = rows_.begin();
  for (const Uuid& uuid : listed) {
    while (row != rows_.end() && row->first < uuid) row = rows_.erase(row);
    if (row == rows_.end() || row->first != uuid) return std::nullopt;
    ++row;
  }
  rows_.erase(row, rows_.end());
  for (auto& [uuid, columns] : written) {
    const auto inserted = rows_.find(uuid);
    if (inserted == rows_.end()) return std::nullopt;
    for (auto& [name, value] : columns) inserted->second.insert_or_assign(name, std::move(value));
  }
  return std::move(rows_);
}

}  // namespace kiln::transport

#include "transport/new_ports.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <variant>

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

bool NewPorts::is_written_by_daemons(const std::string& column) {
  return column == "up" || column == "dynamic_addresses" || column == "tag";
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

bool NewPorts::complete(ovsdb::Table& ports) && {
  for (auto& [uuid, row] : ports) {
    const auto inserted = rows_.find(uuid);
    if (inserted == rows_.end()) return false;
    for (auto& [name, value] : row) inserted->second.insert_or_assign(name, std::move(value));
    row = std::move(inserted->second);
  }
  return true;
}

}  // namespace kiln::transport

#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "ovsdb/operation.h"
#include "ovsdb/value.h"

namespace kiln::rows {

/// Tables as they will be after some transactions. It copies only the rows that change, so the tables and the
/// transactions must outlive it.
class Overlay {
 public:
  Overlay() = default;
  explicit Overlay(const ovsdb::Tables& tables) {
    for (const auto& [name, rows] : tables) add(name, rows);
  }
  Overlay(Overlay&&) = default;

  void add(const std::string& table, const ovsdb::Table& rows) { tables_[table].base = &rows; }
  /// Guards are not evaluated. An operation that names no UUID applies to all rows of its table.
  void apply(const ovsdb::Transaction& transaction);

  /// Sorted by UUID.
  std::vector<std::pair<Uuid, const ovsdb::Row*>> rows(const std::string& table) const;

 private:
  struct Layers {
    const ovsdb::Table* base = nullptr;
    std::map<Uuid, const ovsdb::Row*> changed;  ///< null for a deleted row
    std::map<Uuid, ovsdb::Row> copies;
    std::vector<const ovsdb::Insert*> added;  ///< much smaller than a map; find() sorts it
    bool is_sorted = true;

    const ovsdb::Row* find(const Uuid& uuid);
  };
  std::vector<ovsdb::Row*> change(const std::string& table, const ovsdb::Where& where);

  std::map<std::string, Layers> tables_;
};

/// The row that the conditions select by its UUID, if they do.
std::optional<Uuid> uuid_in(const ovsdb::Where& where);

}  // namespace kiln::rows

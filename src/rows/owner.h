#pragma once

#include <optional>
#include <string>
#include <utility>

#include "model/id.h"
#include "ovsdb/value.h"

namespace kiln::rows {

/// One manager of a shared database. Its rows carry its ownership mark.
class Owner {
 public:
  /// With `adopts`, it also owns the rows that have no mark.
  explicit Owner(std::string name, bool adopts = false) : name_(std::move(name)), adopts_(adopts) {}

  std::string mark(const ResourceId& id) const { return owner_mark(name_, id); }
  bool owns(const ovsdb::Row& row) const;

 private:
  std::string name_;
  bool adopts_;
};

/// The ownership mark of a row, or null if it has none.
const std::string* mark_of(const ovsdb::Row& row);
/// True if the row has a mark of this owner.
bool has_mark_of(const ovsdb::Row& row, const std::string& owner);
/// True if the row must not be deleted.
bool is_protected(const ovsdb::Row& row);

}  // namespace kiln::rows

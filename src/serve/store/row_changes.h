#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "ovsdb/operation.h"
#include "rows/edit.h"
#include "serve/api/fault.h"
#include "serve/store/store.h"

namespace kiln::serve {

struct ReferenceChange {
  ReferenceColumn column;
  Uuid holder;
  Uuid member;
  bool is_added = false;
};

/// How the rows of one object differ from what they should be.
struct RowChanges {
  std::vector<rows::Edit> edits;
  std::vector<ReferenceChange> references;
  std::optional<Uuid> guarded_switch;
  std::string obstacle;  ///< why some rows stay as they are, or ""

  bool empty() const { return edits.empty() && references.empty(); }
  /// Replaces the changes by an obstacle if the database would not allow them.
  void drop_if_impossible(const Store& store);
  /// One line for each, such as "logical switch port X: enabled is false, and should be true".
  std::vector<std::string> describe(const Store& store) const;
};

/// The changes of several objects.
class RowPlan {
 public:
  explicit RowPlan(const Store& store) : store_(store) {}

  void add(RowChanges changes);
  /// True if the port group has a port once the changes are made.
  bool has_members(const Uuid& group) const;
  /// It is empty if nothing differs.
  Outcome<ovsdb::Transaction> transaction() &&;

 private:
  const Store& store_;
  std::vector<rows::Edit> edits_;
  std::vector<ReferenceChange> references_;
  std::map<Uuid, ovsdb::Wait> guards_;
};

}  // namespace kiln::serve

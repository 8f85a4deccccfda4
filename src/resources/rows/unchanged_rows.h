#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/row.h"
#include "resources/resource.h"

namespace kiln::resources {

/// What every row needs first: its parent, or else the database.
Need need_of_container(const RowSpec& spec);
/// The need of a row that refers to the row `key` of `kind`.
Need need_of_reference(const RowKind& kind, const std::string& key, bool exists);

/// The rows that are up to date. Such a row matters to a plan only if another resource needs it, which then
/// waits for what the row needs.
class UnchangedRows {
 public:
  /// `rows` are elements of `specs`, in their order.
  void add(const RowKind& kind, SharedRows specs, std::vector<const Rows::value_type*> rows);

  /// Appends a resource with empty states for each row that `resources` need, directly or through other
  /// rows. Returns the number of rows that are not needed.
  std::size_t add_needed(Resources& resources) &&;

 private:
  struct OfKind {
    SharedRows specs;
    std::vector<const Rows::value_type*> rows;
    std::vector<bool> is_taken;
  };

  /// Null if the row is not here, or was taken before.
  std::unique_ptr<const Resource> take(const ResourceId& id);

  std::map<std::string_view, OfKind> kinds_;
  std::size_t count_ = 0;
};

}  // namespace kiln::resources

#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/diag.h"
#include "config/syntax/value.h"

namespace kiln::config {

/// A table that several files may contribute to: it has named entries, or contains a table that does.
struct SharedTable {
  std::string key;               ///< In the enclosing table. Empty stands for any name.
  bool merges_all_keys = false;  ///< If false, only one file may have keys other than those in `inner`.
  std::vector<SharedTable> inner;
  bool is_array = false;  ///< An array of tables, to which each file appends.

  const SharedTable* find(std::string_view name) const;
  /// Whether `table` only adds to the inner tables, and so does not define the object itself. It adds to an
  /// inner array with `[[…]]`, and then has no header of its own.
  bool is_extended_by(const Value& table) const;
};

/// Null if the table at `path` must be in one file.
const SharedTable* find_shared_table(const std::vector<std::string>& path);

/// The position of each key in the tables that were merged into, by the path of the table.
using MergeIndex = std::map<std::vector<std::string>, std::map<std::string, std::size_t>>;

/// Adds the tables of another file to the tree. What is in both is an error that shows both places, except
/// that the own table of a member of a range overrides the keys of the range.
/// Pass the same `index` for all files of a tree, so that each call costs only as much as its file.
void merge(Value& into, Value&& from, MergeIndex& index, Diags& diags);

/// Merges the entries of the table at `path` that have the same key, by the same rules.
void merge_equal_keys(Value& table, const std::vector<std::string>& path, Diags& diags);

}  // namespace kiln::config

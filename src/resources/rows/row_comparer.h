#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/row.h"
#include "resources/rows/owned.h"

/// Most rows of a large plan are up to date. They are compared in place, without building their states.

namespace kiln::resources {

struct Context;

/// Recognises the rows of one kind that are up to date. It may miss some, which then get the full comparison.
class RowComparer {
 public:
  RowComparer(const Context& context, const RowKind& kind);

  /// False if the row may differ.
  bool is_unchanged(const OwnedRows::InPlace& own);

 private:
  struct Column {
    const RowKey* key = nullptr;
    std::string_view name;
    ovsdb::Value default_value;
    bool default_is_absent = false;  ///< A row without the column has the default.
    bool is_lacking = false;         ///< The live schema does not have the column.
  };

  bool is_held_by_parent(const OwnedRows::InPlace& own);
  bool has_same_column(const Column& of, const RowSpec& spec, const ovsdb::Value& value) const;
  bool has_same_references(const RowKey& key, const RowSpec& spec, const ovsdb::Value& value) const;
  bool has_same_columns(const RowSpec& spec, const ovsdb::Row& row) const;

  const Context& context_;
  const RowKind& kind_;
  bool is_comparable_ = false;
  std::vector<Column> columns_;
  std::string parent_key_;                ///< of the last row
  const ovsdb::Set* siblings_ = nullptr;  ///< the rows that this parent holds
};

}  // namespace kiln::resources

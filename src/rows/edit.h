#pragma once

#include <optional>
#include <vector>

#include "base/error.h"
#include "ovsdb/operation.h"
#include "rows/owner.h"
#include "rows/store.h"

namespace kiln::rows {

/// A change to one row.
struct Edit {
  enum class Verb { create, update, remove };

  Verb verb = Verb::update;
  const RowKind* kind = nullptr;
  Uuid uuid;
  /// For `create` the row, with its ownership mark. For `update` the new values of some columns. Columns that
  /// hold children are not given here: each child names its parent.
  ovsdb::Row columns = {};
  /// The parent of a new row, or the parent that an updated row moves to.
  std::optional<Uuid> parent = {};
  /// The parent may belong to another manager.
  bool shares_parent = false;
};

/// One transaction that makes these edits. The time does not depend on the number of other rows in the store.
///
/// It fails with `denied` if an edit would change or delete a row that `owner` does not own, and with
/// `precondition` if the edits do not fit the store. The transaction has `wait` guards on the old values. The
/// server therefore rejects it if someone has changed those values since the store saw them, and accepts it
/// after any other change.
Result<ovsdb::Transaction> transaction_for(const std::vector<Edit>& edits, const RowStore& store,
                                           const Owner& owner);

/// A guard that holds while these columns have the values in `row`. A column that `row` omits has its
/// default.
ovsdb::Wait unchanged(const std::string& table, const Uuid& uuid, const ovsdb::Row& row,
                      std::vector<std::string> columns);

}  // namespace kiln::rows

#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "model/plan.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

/// The effect of a plan on the northbound rows, and its reversal.

namespace kiln::planner {

/// The tables after the plan's northbound transactions. As in the database, rows that have lost their holder
/// are gone, and so are references to deleted rows.
ovsdb::Tables tables_after(const ovsdb::Tables& before, const Plan& plan);

/// The change of one row. For an update, `before` and `after` have only the columns that differ, and of sets
/// and maps only the elements that differ.
struct RowEdit {
  std::string table;
  Uuid uuid;
  std::optional<ovsdb::Row> before;  ///< nothing for an inserted row
  std::optional<ovsdb::Row>
      after;  ///< nothing for a deleted row; of an inserted one, only the lists that others may add to
  bool operator==(const RowEdit&) const = default;
};
using RowEdits = std::vector<RowEdit>;

RowEdits edits_between(const ovsdb::Tables& before, const ovsdb::Tables& after);

struct Reversal {
  /// It fails if a value that it overwrites has changed since it was read.
  ovsdb::Transaction transaction;
  std::size_t rows = 0;
  std::vector<std::string> kept;  ///< the edits that stay, because other writers have built on them
};

/// Reverts the edits of some runs, which are listed oldest first. Edits that were never made are skipped, and
/// later changes by other writers stay.
Reversal reverse_edits(const std::vector<RowEdits>& runs, const ovsdb::Tables& now);

}  // namespace kiln::planner

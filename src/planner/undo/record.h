#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "planner/undo/undo.h"

namespace kiln::planner {

/// All that a rollback needs. It is stored in the northbound database before a run writes rows, and deleted
/// once they are verified, so any later run can finish the rollback.
struct UndoRecord {
  std::string at;                ///< when it was last written: RFC 3339, UTC
  int defaults_version = 0;      ///< of the rows before the first of `runs`
  std::set<std::string> passed;  ///< the digests of the checks that passed before one of `runs`
  std::vector<RowEdits> runs;    ///< oldest first

  std::string text() const;
  static Result<UndoRecord> read(const std::string& text);
  bool operator==(const UndoRecord&) const = default;
};

}  // namespace kiln::planner

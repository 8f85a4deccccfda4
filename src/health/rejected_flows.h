#pragma once

#include <string_view>
#include <vector>

#include "health/rejected_rows.h"
#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/value.h"

/// The part of rejected_rows() that traces a logical flow back to the row from which ovn-northd built it.

namespace kiln::health {

/// The value that kiln writes to the column of this key.
ovsdb::Value written_value(const RowSpec& row, std::string_view key);

/// Adds the rows that produce this match of a logical flow. `error` is ovn-controller's explanation.
void add_rejected_match(const Desired& desired, std::string_view match, std::string_view error,
                        std::vector<RejectedRow>& found);

/// The same for the actions of a logical flow.
void add_rejected_actions(const Desired& desired, std::string_view actions, std::string_view error,
                          std::vector<RejectedRow>& found);

}  // namespace kiln::health

#pragma once

#include <nlohmann/json_fwd.hpp>

/// Migrates the parts of a saved plan from format 1 to the current format. Each function only adds the fields
/// that format 1 did not have. It leaves malformed JSON unchanged, for the reader to report.

namespace kiln::planfile {

/// Migrates one element of `changes`.
void migrate_change_from_format_1(nlohmann::json& change);

/// Migrates one element of `steps`, with its actions and gates.
void migrate_step_from_format_1(nlohmann::json& step);

}  // namespace kiln::planfile

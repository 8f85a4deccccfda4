#pragma once

#include <string>
#include <string_view>

#include "base/error.h"
#include "engine/observer.h"
#include "engine/session.h"
#include "model/run_input.h"

/// `on-failed-check = "rollback"`. Before a run writes rows, it stores a planner::UndoRecord under kUndoKey.
/// The first run that verifies these rows deletes the record, or restores them in one transaction. Both
/// functions need the lease.

namespace kiln::engine {

inline constexpr std::string_view kUnverifiedRows =
    "note: an earlier run has written rows without verifying them; an apply runs the checks, and may roll "
    "those rows back";

/// Finds the checks that pass now, and stores how to undo the plan.
Result<> prepare_rollback(const Plan& plan, const RunInput& desired, Session& session);

/// Settles the stored record by the checks of `report`. Sets `report.rollback` if one that passed before is
/// now disproved.
void roll_back_if_broken(Report& report, const RunInput& desired, const std::string& command,
                         Session& session, Observer& observer);

/// The commit whose rows were restored and that has not been applied since, or "". `stored` is the value of
/// kRolledBackKey.
std::string rolled_back_commit(const std::string& stored);

}  // namespace kiln::engine

#pragma once

#include <cstddef>
#include <vector>

#include "base/error.h"
#include "engine/checking/live_rows.h"
#include "engine/engine.h"
#include "engine/session.h"

namespace kiln::engine {

/// True if the plan writes rows of the logical networks.
bool changes_networks(const Plan& plan);

/// True if `on-failed-check` asks for broken_checks(): the plan changes the networks, or brings new checks.
bool needs_simulation(const Planned& planned);

/// The configuration for checks on the rows before a change. Those must not fail merely because the new
/// configuration expects another MTU, address or gateway node.
Desired without_expectations(Desired desired);

/// The positions of those checks that do not pass on a sandbox copy of the rows.
Result<std::vector<std::size_t>> failing_on(const LiveRows& rows, const Desired& desired,
                                            const std::vector<std::size_t>& positions, Session& session);

/// Runs the checks on a sandbox copy of the live rows with the plan applied. Returns those that do not pass
/// there, unless they were applied before and do not pass on the live rows either. The error is `not_found`
/// if this machine lacks a suitable OVN.
Result<std::vector<StepReport>> broken_checks(const Planned& planned, Session& session);

}  // namespace kiln::engine

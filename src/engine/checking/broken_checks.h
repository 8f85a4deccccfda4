#pragma once

#include <cstddef>
#include <string>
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

/// Runs some checks on a sandbox copy of the rows before a change. None fails merely because the new
/// configuration expects another MTU, address or gateway node.
Result<std::vector<StepReport>> results_before(const LiveRows& rows, const Desired& desired,
                                               const std::vector<std::size_t>& positions, Session& session);

/// Runs the checks on a sandbox copy of the live rows with the plan applied, and returns those that do not
/// pass there, or that need a loss which is not accepted. Harmful changes count although they are deferred.
/// One that was applied before and does no better on the live rows is `skipped`. The error is
/// `not_found` if this machine lacks a suitable OVN.
Result<std::vector<StepReport>> broken_checks(const Planned& planned, Session& session);

/// Removes the skipped checks from the result of broken_checks(), and returns a warning for each.
std::vector<std::string> take_unguarded(std::vector<StepReport>& checks);

}  // namespace kiln::engine

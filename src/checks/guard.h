#pragma once

#include "base/error.h"
#include "engine/checking/guarded_change.h"
#include "model/spec.h"
#include "sandbox/installation.h"

namespace kiln::checks {

/// Finds what a change does to the checks that their results on the planned rows do not show: it takes away
/// something that they need, or it changes a connection that they cover on the live rows.
Result<engine::Breakages> guard_checks(const Desired& desired, const engine::GuardedChange& change,
                                       const sandbox::Environment& environment);

}  // namespace kiln::checks

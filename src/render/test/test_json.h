#pragma once

#include <nlohmann/json_fwd.hpp>

#include "checks/compare/reachability.h"
#include "checks/run.h"
#include "checks/test_run.h"
#include "checks/trace.h"

namespace kiln::render {

/// schemas/test.schema.json describes it.
nlohmann::json test_json(const checks::TestRun& run);
/// A probe as in test_json(), with the hops of `request` and `reply`.
nlohmann::json trace_json(const checks::Trace& result);
/// {newly_allowed, newly_denied, undecided}
nlohmann::json reachability_json(const checks::Reachability& reachability);

}  // namespace kiln::render

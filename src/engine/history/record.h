#pragma once

#include <string>

#include "engine/observer.h"
#include "engine/session.h"
#include "model/run_record.h"

namespace kiln::engine {

/// Writes a RunRecord on each host that the plan has changed, and into the northbound. As the lease it is no
/// step; the observer is told where a run that went well could not.
void record_run(const Plan& plan, const Report& report, const Desired& desired, const std::string& command,
                Session& session, Observer& observer);

}  // namespace kiln::engine

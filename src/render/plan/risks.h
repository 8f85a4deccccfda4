#pragma once

#include <cstddef>

#include "model/plan.h"
#include "model/plan_summary.h"
#include "render/document/document.h"

namespace kiln::render {

/// Every deletion, every replacement and every step that has a risk tag or restarts a service, including the
/// steps of later rounds, but not the rows that an access change describes. The worst come first.
/// `most_names` is as for resource_rows().
Section risks_section(const Plan& plan, const Answers& answers, std::size_t most_names);

}  // namespace kiln::render

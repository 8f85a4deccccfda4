#pragma once

#include <cstddef>
#include <vector>

#include "model/plan.h"
#include "model/plan_summary.h"
#include "render/document/document.h"

namespace kiln::render {

/// Subjects with the same loss share a line, which names `most_names` of them.
Section losses_section(const std::vector<Loss>& losses, std::size_t most_names);

/// Every deletion, every replacement and every step that has a risk tag or restarts a service, including the
/// steps of later rounds, but not the rows that an access change describes. The worst come first.
/// `most_names` is as for resource_rows().
Section risks_section(const Plan& plan, const Answers& answers, std::size_t most_names);

}  // namespace kiln::render

#pragma once

#include <vector>

#include "base/error.h"
#include "model/event.h"
#include "render/document/document.h"
#include "render/style.h"

namespace kiln::render {

/// The checks that a plan would break, or why they could not be run.
using BrokenChecks = Result<std::vector<StepReport>>;

Section broken_checks_section(const BrokenChecks& broken, const Style& style);

}  // namespace kiln::render

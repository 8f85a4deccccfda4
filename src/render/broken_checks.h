#pragma once

#include <string>
#include <vector>

#include "base/error.h"
#include "model/event.h"
#include "render/style.h"

namespace kiln::render {

/// The checks that a plan would break, or why they could not be run.
using BrokenChecks = Result<std::vector<StepReport>>;

std::string broken_checks_text(const BrokenChecks& broken, const Style& style);
std::string broken_checks_markdown(const BrokenChecks& broken);
std::string broken_checks_html(const BrokenChecks& broken);

}  // namespace kiln::render

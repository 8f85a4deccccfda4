#pragma once

#include <string>

#include "render/style.h"
#include "survey/status.h"

namespace kiln::render {

/// The status of a large fleet on one screen, without the verdict: its problems, then a line of totals for
/// each table of the full status.
std::string status_summary(const survey::Status& status, const Style& style);

}  // namespace kiln::render

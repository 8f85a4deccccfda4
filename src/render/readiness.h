#pragma once

#include <string>
#include <vector>

#include "model/readiness.h"
#include "render/style.h"

namespace kiln::render {

/// A row for each node, and below them what makes those ready that are not; "" of none.
std::string readiness_text(const std::vector<Readiness>& nodes, const Style& style);

}  // namespace kiln::render

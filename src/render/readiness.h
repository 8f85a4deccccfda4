#pragma once

#include <vector>

#include "model/readiness.h"
#include "render/document/document.h"

namespace kiln::render {

/// A row for each node, and below them what makes those ready that are not.
Section readiness_section(const std::vector<Readiness>& nodes);

}  // namespace kiln::render

#pragma once

#include <string>

#include "render/style.h"
#include "survey/status.h"

namespace kiln::render {

/// Tables of nodes, databases, chassis and certificates; problems have a word, and a colour where there
/// are colours. The last sentence says whether all is well.
/// `verbose`: whatever others have is listed, and not only counted. Without it, a large fleet is
/// summarised (fleet_status.h).
std::string status_text(const survey::Status& status, const Style& style, bool verbose = false);

}  // namespace kiln::render

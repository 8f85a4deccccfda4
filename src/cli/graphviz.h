#pragma once

#include "cli/screen.h"
#include "model/spec.h"
#include "render/graphviz.h"

namespace kiln::cli {

/// The `dot` in PATH, with a time limit. A failure is a warning on the screen. Both arguments must outlive
/// the result.
render::Graphviz local_graphviz(const Desired& desired, Screen& screen);

}  // namespace kiln::cli

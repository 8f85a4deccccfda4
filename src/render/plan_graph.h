#pragma once

#include <string>

#include "model/plan.h"

namespace kiln::render {

enum class GraphFormat { dot, mermaid };

/// The plan's steps and what each waits for, for graphviz (`dot -Tsvg`) or Mermaid. Edges that others imply
/// are left out.
std::string plan_graph(const Plan& plan, GraphFormat format);

}  // namespace kiln::render

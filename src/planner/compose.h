#pragma once

#include <functional>
#include <optional>

#include "base/error.h"
#include "model/fact.h"
#include "model/plan.h"
#include "model/run_input.h"
#include "planner/graph.h"

namespace kiln::planner {

/// The second half of make_plan_without_id(): it computes the changes and steps of existing resources. The
/// caller sets the cluster, revision, warnings and id.
/// `why_not`, where there is one, says why a change cannot be made now; of one that is put off it may
/// say a better reason.
using WhyNot = std::function<std::optional<Hindrance>(const Change&)>;
/// A large plan frees the resources of the graph as it goes.
Result<Plan> compose_graph(ResourceGraph graph, const Facts& facts, Random& random, const Scope& scope = {},
                           const WhyNot& why_not = {});

}  // namespace kiln::planner

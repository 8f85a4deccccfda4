#pragma once

#include <string>
#include <vector>

#include "model/plan.h"

/// The output of `kiln explain RESOURCE` and `kiln explain STEP`.

namespace kiln::render {

/// The resource's change and problems. Empty if the plan has neither, and no step for the resource.
std::string resource_explained(const Plan& plan, const ResourceId& id);

/// The causes, dependencies, actions and wait conditions of one step. Empty if the plan has no such step.
std::string step_explained(const Plan& plan, const std::string& id);

/// The resource's steps in plan order: one line each, or in full if `verbose`.
std::string steps_explained(const Plan& plan, const ResourceId& id, bool verbose);

/// Up to ten resource and step ids of the plan that resemble `id`, best first.
std::vector<std::string> similar_ids(const Plan& plan, const std::string& id);

}  // namespace kiln::render

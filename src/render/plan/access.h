#pragma once

#include <set>

#include "model/finding.h"
#include "model/id.h"
#include "model/plan.h"
#include "render/document/document.h"

/// The access changes of a plan, for people. No value or name in them is ever shortened.

namespace kiln::render {

/// The changes with this effect, the odd ones first. Without `grouped`, each has a row of its own.
Diff access_rows(const Plan& plan, AccessChange::Effect effect, bool grouped = true);

/// The changes of the plan that its access changes describe, and that need no other mention.
std::set<ResourceId> described_resources(const Plan& plan);

}  // namespace kiln::render

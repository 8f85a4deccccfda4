#pragma once

#include <string>

#include "model/plan_summary.h"
#include "render/plan/broken_checks.h"
#include "render/style.h"

namespace kiln::checks {
struct Reachability;
}

namespace kiln::render {

struct PlanOptions {
  bool verbose = false;  ///< adds every attribute and action
  bool full = false;     ///< lists everything regardless of size
  /// Null if they were not computed.
  const BrokenChecks* broken = nullptr;
  const checks::Reachability* reachability = nullptr;
};

/// plan_document() for a terminal. A small plan lists each resource, and the steps in order. A larger one
/// groups identical changes across nodes and may show only the risky steps. Contents of files are never
/// shown.
std::string plan_text(const Plan& plan, const Answers& answers, const Style& style,
                      const PlanOptions& options);
inline std::string plan_text(const Plan& plan, const Answers& answers, const Style& style, bool verbose,
                             bool full = false) {
  return plan_text(plan, answers, style, {.verbose = verbose, .full = full});
}

/// "4 of 5 hosts reachable (unreachable: n3)"
std::string answers_text(const Answers& answers);

}  // namespace kiln::render

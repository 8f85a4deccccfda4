#pragma once

#include <optional>
#include <string>
#include <vector>

#include "model/plan.h"
#include "model/spec.h"
#include "render/graphviz.h"
#include "render/plan/plan_text.h"
#include "survey/port_list.h"
#include "survey/status.h"

/// Pages that load nothing, and are complete without scripts.

namespace kiln::render {

/// plan_document() with a picture and, unless `status` is null, the observed state.
std::string plan_html(const Plan& plan, const Answers& answers, const Desired& desired,
                      const survey::Status* status, const std::string& made_at,
                      const PlanOptions& options = {}, const Graphviz& graphviz = {});

/// Without `status`, the page shows only the configuration.
std::string status_html(const std::optional<survey::Status>& status, const Desired& desired,
                        const std::string& made_at, const std::string& reachability = "",
                        const std::vector<survey::ListedPort>& ports = {}, const Graphviz& graphviz = {});

}  // namespace kiln::render

#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "model/plan.h"
#include "render/host_rows.h"
#include "render/style.h"

namespace kiln::render {

/// One kind of risk, and the resources or steps that have it.
struct RiskGroup {
  std::string heading;  ///< "Cannot be undone [irreversible]"
  std::vector<HostRow> rows;
};

/// Every deletion, every replacement and every step that has a risk tag or restarts a service, including the
/// steps of later rounds, but not the rows that an access change describes. The worst come first.
/// `most_names` is as for resource_rows().
std::vector<RiskGroup> risk_groups(const Plan& plan, std::size_t most_names);

/// "draining n2 disconnects 2 bound ports: ls1-vm2, vm9 (unmanaged)"
std::string impact_text(const Impact& impact, std::size_t most_names);

/// The section "Risks", which names all of them. Empty if the plan has none.
std::string risks_text(const Plan& plan, const Answers& answers, const Style& style);

}  // namespace kiln::render

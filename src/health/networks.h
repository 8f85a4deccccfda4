#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/diag.h"
#include "model/finding.h"
#include "model/look.h"
#include "model/plan.h"
#include "model/spec.h"
#include "network/finding.h"
#include "resources/context.h"
#include "resources/placement.h"

/// The health of logical networks: rows that OVN rejects, gateways, physnets and the ports of workloads. A
/// sandbox has no nodes and no unmanaged rows, so only rejected rows count there.

namespace kiln::health {

std::vector<Probe> network_probes(const Desired& desired, const resources::Placement& placement);

/// Adds the problems. A symptom is left out if `troubles` already has its cause.
void add_network_troubles(const resources::Context& context, std::vector<Finding>& troubles);

/// A sentence for each thing that could not be checked, with the reason.
std::vector<std::string> unchecked_networks(const resources::Context& context);

/// Adds an error for each row that the running release cannot take.
void check_networks(const resources::Context& context, Diags& diags);

/// What the rules find in the live rows.
const network::Report& live_report(const resources::Context& context);

/// The live rows with a plan applied. The context and the plan's steps must outlive it.
class PlannedRows {
 public:
  PlannedRows(const resources::Context& context, const Plan& plan);

  const network::Model& model() const;
  /// The rules run on first use.
  const network::Report& report() const;
  /// Does the work of report() ahead. Another thread may use the context meanwhile.
  void run_own_rules() const;

 private:
  const resources::Context& context_;
  std::optional<network::Model> model_;  ///< nothing if the plan writes no rows
  network::Environment environment_;
  mutable std::optional<network::Report> report_;
};

/// Runs the rules on all live rows, managed and unmanaged, with the plan applied. A finding that the plan
/// introduces goes to `diags`, or to the plan's problems if it must not stop the plan. A problem that the
/// plan solves is removed from it. Returns the places of the Desired::assumptions that hold, sorted.
std::vector<Span> check_planned_rows(const resources::Context& context, Plan& plan, Diags& diags);
std::vector<Span> check_planned_rows(const resources::Context& context, const PlannedRows& rows, Plan& plan,
                                     Diags& diags);
/// True for the warnings of `kiln validate` that can be among those assumptions.
bool may_be_confirmed(std::string_view slug);

/// The queries for the logs of ovn-northd and ovn-controller, which are among network_probes(). The daemons
/// log a rejected row only when they process it, so these are worth repeating after rows were written.
std::vector<Probe> rejection_log_probes(const Desired& desired, const resources::Placement& placement);
/// The rows that those logs name and that still have the rejected value.
std::vector<Finding> logged_rejections(const resources::Context& context);

/// The schema that is served, or else the one that a new database would get; "" if neither is known.
std::string northbound_schema(const resources::Context& context);

}  // namespace kiln::health

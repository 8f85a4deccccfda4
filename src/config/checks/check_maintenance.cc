#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/text.h"
#include "config/checks/check.h"
#include "config/checks/first_use.h"

// Nodes in maintenance: what they cannot all be at once, and what does without a network meanwhile.

namespace kiln::config {
namespace {

/// Nodes that are central, or may be: with as many named ones as are wanted no other becomes one.
std::vector<const NodeSpec*> possible_centrals(const Desired& desired) {
  std::vector<const NodeSpec*> named;
  std::vector<const NodeSpec*> automatic;
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    if (node->has("central")) named.push_back(node);
    if (node->auto_services) automatic.push_back(node);
  }
  if (named.size() < static_cast<std::size_t>(desired.central.count))
    named.insert(named.end(), automatic.begin(), automatic.end());
  return named;
}

void check_centrals(const Desired& desired, Diags& diags) {
  const std::vector<const NodeSpec*> centrals = possible_centrals(desired);
  std::vector<const NodeSpec*> drained;
  for (const NodeSpec* node : centrals)
    if (node->drained()) drained.push_back(node);
  if (drained.empty()) return;
  const bool all = drained.size() == centrals.size();
  const bool most = centrals.size() > 2 && drained.size() * 2 >= centrals.size();
  if (!all && !most) return;
  const Span& first = drained.front()->places.at("state");
  Diag& diag =
      all ? diags.error(
                "no-central-at-work", first,
                "all nodes that can run `central` are in maintenance, so no node would lead the databases "
                "or run ovn-northd")
          : diags.warning(
                "centrals-in-maintenance", first,
                fmt::format("{} of the {} nodes that can run `central` are in maintenance; the databases may "
                            "lose their majority if these nodes are shut down",
                            drained.size(), centrals.size()));
  for (const NodeSpec* node : std::vector(drained.begin() + 1, drained.end()))
    diag.notes.push_back(
        {.text = fmt::format("`{}` is also in maintenance", node->name), .span = node->places.at("state")});
  diag.help = all ? "set state = \"present\" on at least one of them"
                  : "put one central node into maintenance at a time";
}

void check_workloads_of(const NodeSpec& node, const std::vector<std::string>& names, Diags& diags) {
  if (names.empty()) return;
  diags
      .warning("workload-in-maintenance", node.places.at("state"),
               fmt::format("node `{}` is in maintenance, so {} {} no network connectivity", node.name,
                           join(names, ", "), names.size() == 1 ? "has" : "have"))
      .help =
      "first move workloads that must stay reachable to another node; checks that use this node's workloads "
      "are skipped";
}

}  // namespace

void check_maintenance(const Desired& desired, Diags& diags) {
  if (!desired.has_external_databases()) check_centrals(desired, diags);
  std::map<std::string, std::vector<std::string>> workloads;  // by node
  for (const WorkloadSpec* workload : in_file_order(desired.workloads))
    workloads[workload->node].push_back('`' + workload->name + '`');
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (node->drained()) check_workloads_of(*node, workloads[node->name], diags);
}

}  // namespace kiln::config

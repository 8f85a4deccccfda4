#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/logical_network.h"
#include "config/checks/suggestions.h"
#include "config/checks/topology.h"
#include "model/row.h"
#include "model/spec.h"

// Keys that name a chassis. A port or gateway on a chassis that does not exist is never bound.

namespace kiln::config {
namespace {

/// "2" for "node2".
std::string_view trailing_number(std::string_view name) {
  return name.substr(name.find_last_not_of("0123456789") + 1);
}

struct ChassisNameChecker {
  const Desired& desired;
  Diags& diags;
  Suggestions suggestions = {};

  std::string intended_node(const std::string& name) {
    if (!suggestions.may_search(desired.nodes.size())) return "";
    const std::string host = name.substr(0, name.find('.'));
    std::vector<std::string> names;
    std::vector<std::string> same_number;
    for (const auto& [known, node] : desired.nodes) {
      if (known == host || node.address == name) return known;
      names.push_back(known);
      if (!trailing_number(host).empty() && trailing_number(known) == trailing_number(host))
        same_number.push_back(known);
    }
    return same_number.size() == 1 ? same_number.front() : Suggestions::nearest(host, names);
  }

  void check(const RowSpec& row, const std::string& key, const std::string& name) {
    if (name.empty() || !row.places.has(key)) return;
    const auto node = desired.nodes.find(name);
    const bool known = node != desired.nodes.end();
    if (known && (node->second.auto_services || node->second.has("chassis")) && node->second.stays()) return;
    // If someone else runs the databases, most chassis are expected to be unmanaged.
    if (!known && desired.mode() != Mode::hosts) return;
    Diag& diag = diags.warning(
        "unknown-chassis", row.places.at(key),
        fmt::format("`{}` of {} `{}` names `{}`, which {}", key, row.kind->one, row.key(), name,
                    known ? "does not run `chassis`"
                          : "is not a node; it works only if an unmanaged chassis has that name"));
    const std::string intended = known ? "" : intended_node(name);
    diag.help = intended.empty() ? "use the name of a node that runs `chassis`"
                                 : fmt::format("did you mean `{}`?", intended);
  }

  /// A name that is not a node could be the host name of the workload's node, which OVN also accepts.
  void check_workload(const WorkloadSpec& workload) {
    const RowSpec* port = desired.find(catalog::logical_switch_port(), workload.port);
    if (!port) return;
    const std::string& requested = map_entry(*port, "options", "requested-chassis");
    const auto is_other_node = [&](const std::string& name) {
      return name != workload.node && desired.nodes.contains(name);
    };
    if (requested.empty() || !std::ranges::all_of(split(requested, ','), is_other_node)) return;
    Diag& diag =
        diags.error("wrong-chassis", workload.places.at("node"),
                    fmt::format("workload `{}` is on node `{}`, but its port `{}` can be bound only on `{}`",
                                workload.name, workload.node, workload.port, requested));
    diag.notes.push_back(
        {.text = "the chassis is requested here", .span = port->places.at("options.requested-chassis")});
    diag.help = "use the same node in both places, or remove `requested-chassis`";
  }
};

}  // namespace

void check_chassis_names(const Desired& desired, Diags& diags) {
  if (desired.nodes.empty()) return;
  ChassisNameChecker checker{desired, diags};
  for (const auto& [name, router] : desired.rows_of(catalog::logical_router()))
    checker.check(router, "options.chassis", map_entry(router, "options", "chassis"));
  for (const auto& [name, set] : desired.rows_of(catalog::template_variables()))
    checker.check(set, "chassis", set.text("chassis"));
  for (const RowKind* kind : {&catalog::ha_chassis(), &catalog::gateway_chassis()})
    for (const auto& [key, member] : desired.rows_of(*kind))
      checker.check(member, "chassis-name", member.text("chassis-name"));
  for (const auto& [key, port] : desired.rows_of(catalog::logical_switch_port()))
    for (const std::string& name : split(map_entry(port, "options", "requested-chassis"), ','))
      checker.check(port, "options.requested-chassis", name);
  for (const auto& [name, workload] : desired.workloads) checker.check_workload(workload);
}

}  // namespace kiln::config

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/network_parts.h"
#include "model/id.h"
#include "model/row.h"
#include "model/trouble.h"
#include "resources/context.h"
#include "resources/ids.h"

namespace kiln::health {
namespace {

const Span& place_of_gateway(const RowSpec& row) {
  if (row.kind != &catalog::logical_router()) return row.places.at("ha-chassis-group");
  return place_of_entry(row, "options", "chassis");
}

std::string fix_of_unknown_chassis(const ChassisView& chassis, const std::string& name) {
  std::vector<std::string> names;
  for (const auto& [known, one] : chassis.by_name) names.push_back(known);
  const std::vector<std::string> near = near_names(name, names);
  return near.empty() ? "name a chassis that `kiln status` lists, or start ovn-controller on " + name
                      : "did you mean `" + near.front() + "`? Otherwise start ovn-controller on " + name;
}

/// Reports a configured gateway none of whose chassis exists. This is known before its rows are written.
bool judge_candidates(const resources::Context& context, const RowSpec& row, std::vector<Trouble>& troubles) {
  const ChassisView& chassis = live_chassis(context);
  const std::vector<std::string> candidates = configured_candidates(context.desired, row);
  const auto exists = [&](const std::string& name) { return chassis.by_name.contains(name); };
  if (!chassis.complete || !row.flag("enabled") || candidates.empty() ||
      std::ranges::any_of(candidates, exists))
    return false;
  troubles.push_back({resources::row_id(row), kCluster,
                      "the gateway is unbound, because there is no chassis " + join(candidates, " or "),
                      fix_of_unknown_chassis(chassis, candidates.front()), Passing::by_hand,
                      place_of_gateway(row)});
  return true;
}

void judge_binding(const resources::Context& context, const LiveGateway& gateway,
                   std::vector<Trouble>& troubles) {
  const std::map<std::string, LiveChassis>& chassis = live_chassis(context).by_name;
  const std::vector<std::string>& candidates = gateway.candidates;
  if (std::ranges::find(candidates, gateway.active) != candidates.end()) return;
  const auto is_excused = [&](const std::string& name) {
    return chassis.contains(name) && chassis.at(name).excused;
  };
  if (!candidates.empty() && std::ranges::all_of(candidates, is_excused)) return;
  Trouble trouble{resources::row_id(*gateway.spec),
                  kCluster,
                  "the gateway is unbound, because it has no chassis to run on",
                  "add a member to its HA chassis group",
                  Passing::by_hand,
                  place_of_gateway(*gateway.spec)};
  if (!candidates.empty()) {
    trouble.seen =
        "the gateway is unbound: " +
        (candidates.size() == 1 ? "chassis " + candidates.front() + " has not claimed it"
                                : "none of the chassis " + join(candidates, ", ") + " has claimed it");
    trouble.mend = "check that ovn-controller runs there and is connected";
    if (candidates.size() > 1) trouble.mend += ", and that BFD is up on its tunnels (`ovs-appctl bfd/show`)";
    trouble.passing = Passing::after_steps;
  }
  troubles.push_back(std::move(trouble));
}

/// `requested-chassis` lists names or host names. The port can be bound if any of them exists.
void judge_requested_chassis(const resources::Context& context, const RowSpec& port,
                             std::vector<Trouble>& troubles, std::vector<std::string>& unchecked) {
  const std::vector<std::string> requested =
      split(configured_entry(port, "options", "requested-chassis"), ',');
  if (requested.empty()) return;
  const ChassisView& chassis = live_chassis(context);
  bool complete = chassis.complete;
  for (const auto& [name, one] : chassis.by_name) {
    if (std::ranges::count(requested, name) > 0 || std::ranges::count(requested, one.hostname) > 0) return;
    if (one.is_node && one.hostname.empty()) complete = false;
  }
  if (!complete) {
    unchecked.push_back("the requested chassis of port " + port.row_name());
    return;
  }
  troubles.push_back({resources::row_id(port), kCluster,
                      "the port cannot be bound, because there is no chassis " + join(requested, " or "),
                      fix_of_unknown_chassis(chassis, requested.front()), Passing::by_hand,
                      place_of_entry(port, "options", "requested-chassis")});
}

}  // namespace

void add_chassis_troubles(const resources::Context& context, std::vector<Trouble>& troubles,
                          std::vector<std::string>& unchecked) {
  std::set<const RowSpec*> judged;
  for (const RowKind* kind : {&catalog::logical_router(), &catalog::logical_router_port()})
    for (const auto& [key, row] : context.desired.rows_of(*kind))
      if (judge_candidates(context, row, troubles)) judged.insert(&row);
  for (const LiveGateway& gateway : live_gateways(context)) {
    if (gateway.spec == nullptr || judged.contains(gateway.spec)) continue;
    if (gateway.active)
      judge_binding(context, gateway, troubles);
    else
      unchecked.push_back(gateway.text());
  }
  for (const RowSpec* port : ports_with_options(context))
    judge_requested_chassis(context, *port, troubles, unchecked);
}

}  // namespace kiln::health

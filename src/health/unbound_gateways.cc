#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/network_parts.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/row.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/provider/provider.h"

namespace kiln::health {
namespace {

Span place_of_gateway(const RowSpec& row) {
  return network::Row(row).place(row.kind == &catalog::logical_router() ? "options.chassis"
                                                                        : "ha-chassis-group");
}

void judge_binding(const resources::Context& context, const LiveGateway& gateway,
                   std::vector<Finding>& troubles) {
  const std::map<std::string, network::Chassis>& chassis = live_environment(context).chassis;
  const std::vector<std::string>& candidates = gateway.candidates;
  if (std::ranges::find(candidates, gateway.active) != candidates.end()) return;
  const auto is_excused = [&](const std::string& name) {
    return chassis.contains(name) && chassis.at(name).is_excused;
  };
  if (!candidates.empty() && std::ranges::all_of(candidates, is_excused)) return;
  const Desired& desired = context.desired;
  Finding trouble{gateway.spec == nullptr ? resources::provider_rows_id(desired.cluster.name)
                                          : resources::row_id(*gateway.spec),
                  kCluster,
                  "the gateway is unbound, because it has no chassis to run on",
                  "add a member to its HA chassis group",
                  Passing::by_hand,
                  gateway.spec == nullptr ? desired.provider.places.at("gateway-nodes")
                                          : place_of_gateway(*gateway.spec)};
  if (!candidates.empty()) {
    trouble.evidence =
        "the gateway is unbound: " +
        (candidates.size() == 1 ? "chassis " + candidates.front() + " has not claimed it"
                                : "none of the chassis " + join(candidates, ", ") + " has claimed it");
    trouble.fix = "check that ovn-controller runs there and is connected";
    if (candidates.size() > 1) trouble.fix += ", and that BFD is up on its tunnels (`ovs-appctl bfd/show`)";
    trouble.passing = Passing::after_steps;
  }
  if (gateway.spec == nullptr) trouble.evidence.insert(0, provider_subject(*gateway.of_provider) + ": ");
  troubles.push_back(std::move(trouble));
}

}  // namespace

void add_gateway_troubles(const resources::Context& context, std::vector<Finding>& troubles,
                          std::vector<std::string>& unchecked) {
  if (context.desired.mode() == Mode::sandbox) return;
  const network::Environment& known = live_environment(context);
  const auto may_exist = [&](const std::string& name) {
    return !known.has_all_chassis || known.chassis.contains(name);
  };
  for (const LiveGateway& gateway : live_gateways(context)) {
    // The rules report a gateway none of whose chassis exists.
    if ((gateway.spec == nullptr && gateway.of_provider == nullptr) ||
        (!gateway.candidates.empty() && std::ranges::none_of(gateway.candidates, may_exist)))
      continue;
    if (gateway.active)
      judge_binding(context, gateway, troubles);
    else
      unchecked.push_back(gateway.text());
  }
}

}  // namespace kiln::health

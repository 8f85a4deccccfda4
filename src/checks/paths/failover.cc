#include "checks/paths/failover.h"

#include <algorithm>
#include <string>

namespace kiln::checks {
namespace {

/// True if the probe passed the router or one of its switches. A probe from outside has no path if the
/// sandbox's chassis has no port on the physical network's switch, so the switch of its source counts too.
bool came_near(const Uuid& router, const Probe& probe, const Path& path, const Network& network) {
  const auto passed = [&](const char* table, const Uuid& uuid) {
    const std::string resource = network.name_of(table, uuid).resource;
    return std::ranges::count(path.request, resource, &Hop::resource) > 0 ||
           std::ranges::count(path.reply, resource, &Hop::resource) > 0;
  };
  return passed("Logical_Router", router) || std::ranges::any_of(network.switches(), [&](const auto& entry) {
           const auto& [uuid, each] = entry;
           return std::ranges::count(each.routers, router, &RouterLink::router) > 0 &&
                  (passed("Logical_Switch", uuid) ||
                   (path.request.empty() && probe.from.port.empty() && !each.localnets.empty()));
         });
}

}  // namespace

std::string GatewayChange::text() const {
  const std::string gateway =
      port.empty() ? "gateway router " + router : "gateway port " + port + " of router " + router;
  return to.empty() ? gateway + " is lost: " + reason : gateway + " moved from " + from + " to " + to;
}

void name_lost_gateways(const Failover& failover, const Network& network, const Probe& probe,
                        Outcome& outcome) {
  if (outcome.verdict == Verdict::allow || outcome.reached == Reached::nothing || !outcome.path) return;
  const Hop last = outcome.path->decided_by.value_or(Hop{});
  if (last.drops && !last.kind.ends_with("switch") && !last.kind.ends_with("router")) return;
  for (const GatewayChange& gateway : failover.gateways)
    if (gateway.to.empty() && came_near(gateway.router_uuid, probe, *outcome.path, network))
      outcome.reason += "; " + gateway.text();
}

}  // namespace kiln::checks

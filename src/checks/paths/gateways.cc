#include "checks/paths/gateways.h"

#include <utility>

#include "catalog/catalog.h"

namespace kiln::checks {

bool Candidates::starts_on_stopped() const {
  return stopped && (!surviving || stopped->outranks(*surviving));
}

Candidates candidates_of(const std::vector<Candidate>& ranked, const Chassis& chassis) {
  Candidates best;
  for (const Candidate& member : ranked) {
    best.names.insert(member.chassis);
    if (!best.surviving && chassis.is_up(member.chassis)) best.surviving = member;
    if (!best.stopped && chassis.fails(member.chassis)) best.stopped = member;
  }
  return best;
}

std::string active_node(const network::Gateway& gateway, const Chassis& chassis) {
  const std::optional<Candidate> best = candidates_of(gateway.candidates, chassis).surviving;
  return best ? chassis.node_called(best->chassis) : "";
}

std::vector<std::string> bindings_of(const network::Gateway& gateway, const network::Model& model) {
  if (gateway.port != nullptr) return {"cr-" + gateway.port->name()};
  std::vector<std::string> names;
  for (const network::Row& port : model.children(*gateway.router, catalog::logical_router_port()))
    names.push_back(port.name());
  return names;
}

std::set<std::string> physnets_of_redirection(const network::Gateway& gateway, const Network& network) {
  std::set<std::string> physnets;
  if (gateway.port == nullptr || !redirects_by_bridge(*gateway.port) ||
      gateways_of(network.model(), *gateway.router).size() != 1)
    return physnets;
  for (const network::Link* const link : outer_links(network.model(), gateway))
    for (const Localnet& localnet : network.switches().at(link->on->uuid).localnets)
      physnets.insert(localnet.physnet);
  return physnets;
}

std::vector<AffectedGateway> affected_gateways(const network::Model& model, const Chassis& chassis) {
  std::vector<AffectedGateway> gateways;
  for (const network::Row& router : model.all(catalog::logical_router()))
    for (network::Gateway& gateway : gateways_of(model, router)) {
      for (Candidate& candidate : gateway.candidates)
        candidate.row = nullptr;  // the result outlives the model
      if (Candidates best = candidates_of(gateway.candidates, chassis); best.stopped)
        gateways.push_back({router.uuid, gateway.port == nullptr ? "" : gateway.port->name(),
                            bindings_of(gateway, model), std::move(best)});
    }
  return gateways;
}

}  // namespace kiln::checks

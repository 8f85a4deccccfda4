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

std::vector<AffectedGateway> affected_gateways(const network::Model& model, const Chassis& chassis) {
  std::vector<AffectedGateway> gateways;
  for (const network::Row& router : model.all(catalog::logical_router()))
    for (network::Gateway& gateway : gateways_of(model, router)) {
      for (Candidate& candidate : gateway.candidates)
        candidate.row = nullptr;  // the result outlives the model
      AffectedGateway affected{router.uuid, "", {}, candidates_of(gateway.candidates, chassis)};
      if (!affected.candidates.stopped) continue;
      if (gateway.port != nullptr) {
        affected.port = gateway.port->name();
        affected.bindings = {"cr-" + affected.port};
      } else {
        for (const network::Row& port : model.children(router, catalog::logical_router_port()))
          affected.bindings.push_back(port.name());
      }
      gateways.push_back(std::move(affected));
    }
  return gateways;
}

}  // namespace kiln::checks

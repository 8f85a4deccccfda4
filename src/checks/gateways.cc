#include "checks/gateways.h"

#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "checks/network.h"

namespace kiln::checks {
namespace {

/// Of two members with the same priority, OVN prefers the greater name.
bool outranks(const Candidate& one, const std::optional<Candidate>& other) {
  return !other || std::tie(one.priority, one.chassis) > std::tie(other->priority, other->chassis);
}

/// An HA chassis group overrides the column gateway_chassis.
Candidates candidates_of_port(const ovsdb::Tables& tables, const ovsdb::Row& port, const Chassis& chassis) {
  const std::optional<Uuid> group = ovsdb::column(port, "ha_chassis_group").as_uuid();
  return group ? candidates_of(tables, table_in(tables, "HA_Chassis_Group").at(*group), "ha_chassis",
                               "HA_Chassis", chassis)
               : candidates_of(tables, port, "gateway_chassis", "Gateway_Chassis", chassis);
}

}  // namespace

bool Candidates::starts_on_stopped() const {
  return stopped && outranks(*stopped, surviving);
}

Candidates candidates_of(const ovsdb::Tables& tables, const ovsdb::Row& holder, const char* members,
                         const char* table, const Chassis& chassis) {
  Candidates best;
  for (const Uuid& uuid : ovsdb::column(holder, members).as_uuids()) {
    const ovsdb::Row& row = table_in(tables, table).at(uuid);
    const Candidate member{text_in(row, "chassis_name"),
                           ovsdb::column(row, "priority").as_integer().value_or(0), uuid};
    best.names.insert(member.chassis);
    if (chassis.is_up(member.chassis) && outranks(member, best.surviving)) best.surviving = member;
    if (chassis.fails(member.chassis) && outranks(member, best.stopped)) best.stopped = member;
  }
  return best;
}

std::vector<AffectedGateway> affected_gateways(const ovsdb::Tables& tables, const Chassis& chassis) {
  std::vector<AffectedGateway> gateways;
  for (const auto& [uuid, router] : table_in(tables, "Logical_Router")) {
    const std::string pinned = option_in(router, "chassis");
    std::vector<std::string> ports;
    for (const Uuid& member : ovsdb::column(router, "ports").as_uuids()) {
      const ovsdb::Row& port = table_in(tables, "Logical_Router_Port").at(member);
      const std::string& name = ports.emplace_back(text_in(port, "name"));
      if (Candidates candidates = candidates_of_port(tables, port, chassis);
          pinned.empty() && candidates.stopped)
        gateways.push_back({uuid, name, {"cr-" + name}, std::move(candidates)});
    }
    if (chassis.fails(pinned)) gateways.push_back({uuid, "", std::move(ports), {{}, Candidate{pinned}}});
  }
  return gateways;
}

}  // namespace kiln::checks

#include "checks/affected_switches.h"

#include <algorithm>
#include <utility>

#include "catalog/catalog.h"
#include "catalog/global_options.h"
#include "network/ports.h"

namespace kiln::checks {
namespace {

/// Without those that ovn-northd writes, which differ between any two sandboxes.
TextMap global_options(const Network& network) {
  TextMap options;
  for (const auto& [uuid, row] : network.table("NB_Global"))
    options = ovsdb::column(row, "options").as_string_map();
  std::erase_if(options, [](const auto& option) {
    return catalog::is_generated_by_northd(option.first) || catalog::is_overwritten_by_northd(option.first);
  });
  return options;
}

/// Workloads can give a port its address and gateway without changing a row.
bool is_same_host(const Port& one, const Port& other) {
  return one.node == other.node && one.addresses == other.addresses && one.allowed == other.allowed;
}

}  // namespace

AffectedSwitches::AffectedSwitches(const Network& before, const Network& after)
    : everything_(global_options(before) != global_options(after)) {
  for (const auto& [one, other] : {std::pair(&before, &after), std::pair(&after, &before)}) {
    std::set<Uuid> changed;
    for (const auto& [name, table] : one->tables())
      for (const auto& [uuid, row] : table) {
        const auto same = other->table(name).find(uuid);
        if (name == "NB_Global" || (same != other->table(name).end() && same->second == row)) continue;
        changed.insert(uuid);
        everything_ = everything_ || !(name == "ACL" || name == "Port_Group" || name == "Logical_Switch" ||
                                       (name == "Logical_Switch_Port" &&
                                        network::is_host_port({catalog::logical_switch_port(), row})));
      }
    add_holders(*one, changed);
    for (const auto& [label, port] : one->ports())
      if (const auto same = other->ports().find(label);
          same == other->ports().end() || !is_same_host(port, same->second))
        switches_.insert(port.on);
  }
  for (const Network* const network : {&before, &after}) add_paths_through(*network);
  networks_ = {&before, &after};
}

bool AffectedSwitches::has(const End& end) const {
  return everything_ || std::ranges::any_of(networks_, [&](const Network* network) {
           if (end.port.empty()) return !switches_.empty() && !network->is_outside(end.ip);
           const auto port = network->ports().find(end.port);
           return port != network->ports().end() && switches_.contains(port->second.on);
         });
}

void AffectedSwitches::add_holders(const Network& network, std::set<Uuid> changed) {
  const auto holds_one = [&](const ovsdb::Row& row, const char* name) {
    return std::ranges::any_of(ovsdb::column(row, name).as_uuids(),
                               [&](const Uuid& uuid) { return changed.contains(uuid); });
  };
  for (const auto& [uuid, group] : network.table("Port_Group"))
    if (changed.contains(uuid) || holds_one(group, "acls"))
      for (const Uuid& member : ovsdb::column(group, "ports").as_uuids()) changed.insert(member);
  for (const auto& [uuid, row] : network.table("Logical_Switch"))
    if (changed.contains(uuid) || holds_one(row, "acls") || holds_one(row, "ports")) switches_.insert(uuid);
}

/// Traffic between other switches can cross a switch that has a localnet port, several routers or a next
/// hop.
void AffectedSwitches::add_paths_through(const Network& network) {
  for (const auto& [uuid, each] : network.switches())
    everything_ =
        everything_ || (switches_.contains(uuid) && (!each.localnets.empty() || each.routers.size() > 1));
  for (const Route& route : network.routes())
    for (const Port* const port : network.users(route.next_hop))
      everything_ = everything_ || switches_.contains(port->on);
}

}  // namespace kiln::checks

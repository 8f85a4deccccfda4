#include "checks/first_hop.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "checks/network.h"
#include "checks/probe.h"

namespace kiln::checks {
namespace {

/// Stands for the gateway of a physical network whose address kiln does not know.
FirstHop to_physical_gateway(const Port& port, const HostAddress& address) {
  return {port.label, 0, address.mac, kOutsideMac};
}

std::vector<FirstHop> hops_of_port(const Port& port, const HostAddress& address, const Ip& destination,
                                   const Network& network) {
  const Switch& on = network.switches().at(port.on);
  const auto resolving = [&](const Ip& neighbour) {
    return FirstHop{port.label, 0, address.mac, {}, neighbour};
  };
  const bool is_neighbour = std::ranges::any_of(network.owners(destination),
                                                [&](const Port* owner) { return owner->on == port.on; });
  if (address.subnet ? address.subnet->contains(destination) : is_neighbour) return {resolving(destination)};
  if (address.gateway) return {resolving(*address.gateway)};
  std::vector<FirstHop> hops;
  for (const RouterLink& link : on.routers)
    if (const auto own = std::ranges::find_if(link.networks,
                                              [&](const Prefix& each) { return each.contains(address.ip); });
        own != link.networks.end())
      hops.push_back(resolving(own->address));
  if (!on.localnets.empty() && (hops.empty() || network.is_outside(destination)))
    hops.push_back(to_physical_gateway(port, address));
  if (hops.empty() && !address.subnet) hops.push_back(resolving(destination));
  return hops;
}

void add_hops_on_switch(const Uuid& uuid, const Localnet& localnet, const Ip& destination,
                        const Network& network, std::vector<FirstHop>& hops) {
  const Switch& on = network.switches().at(uuid);
  const FirstHop resolving{outside_interface(localnet.physnet), localnet.vlan, kOutsideMac, {}, destination};
  bool on_link =
      std::ranges::any_of(network.owners(destination), [&](const Port* owner) { return owner->on == uuid; });
  for (const RouterLink& link : on.routers)
    for (const Prefix& own : link.networks) {
      // A router answers ARP for its own address only within the subnet, so its MAC address is used directly.
      if (own.address == destination)
        return hops.push_back({resolving.interface, localnet.vlan, kOutsideMac, link.mac});
      on_link = on_link || own.contains(destination);
    }
  if (on_link) return hops.push_back(resolving);
  for (const RouterLink& link : on.routers)
    hops.push_back({resolving.interface, localnet.vlan, kOutsideMac, link.mac});
}

std::vector<FirstHop> hops_from_outside(const Ip& source, const Ip& destination, const Network& network) {
  std::vector<FirstHop> hops;
  for (const auto& [uuid, each] : network.switches())
    for (const Localnet& localnet : each.localnets)
      add_hops_on_switch(uuid, localnet, destination, network, hops);
  std::set<std::string> seen;
  for (const Route& route : network.routes())
    for (const Port* const port : network.owners(route.next_hop)) {
      if (!route.prefix.contains(source) || !seen.insert(port->label).second) continue;
      const Mac own = std::ranges::find(port->addresses, route.next_hop, &HostAddress::ip)->mac;
      for (const RouterLink& link : network.switches().at(port->on).routers)
        hops.push_back({port->label, 0, own, link.mac});
    }
  return hops;
}

}  // namespace

std::vector<FirstHop> first_hops(const End& source, const Ip& destination, const Network& network) {
  if (source.port.empty()) return hops_from_outside(source.ip, destination, network);
  const Port& port = network.ports().at(source.port);
  return hops_of_port(port, *std::ranges::find(port.addresses, source.ip, &HostAddress::ip), destination,
                      network);
}

}  // namespace kiln::checks

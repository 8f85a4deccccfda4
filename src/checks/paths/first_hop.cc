#include "checks/paths/first_hop.h"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/ip.h"
#include "checks/paths/network.h"
#include "checks/probes/probe.h"
#include "network/frame.h"

namespace kiln::checks {
namespace {

std::vector<FirstHop> hops_of_port(const Port& port, const HostAddress& address, const Ip& destination,
                                   const Network& network) {
  const Switch& on = network.switches().at(port.on);
  const auto resolving = [&](const Ip& neighbour) {
    return FirstHop{port.label, 0, address.mac, {}, neighbour, port.on};
  };
  if (destination.is_link_local() || address.ip.is_link_local()) return {resolving(destination)};
  std::vector<HostRoute> routes = address.routes.value_or(std::vector<HostRoute>());
  // Linux sends directly to the subnets of all its addresses.
  for (const HostAddress& each : port.addresses)
    if (each.subnet) routes.push_back({*each.subnet});
  if (!address.subnet && std::ranges::count(network.owners(destination), port.on, &Port::on) > 0)
    routes.push_back({Prefix::of(destination)});
  std::erase_if(routes, [&](const HostRoute& route) { return !route.prefix.contains(destination); });
  const auto precedence = [](const HostRoute& route) {
    return std::pair(route.prefix.length, !route.gateway);
  };
  std::vector<FirstHop> hops;
  for (const HostRoute& route : routes)
    if (precedence(route) == precedence(std::ranges::max(routes, {}, precedence)) &&
        (hops.empty() || route.gateway))
      hops.emplace_back(resolving(route.gateway.value_or(destination))).is_arbitrary = true;
  if (!hops.empty() || address.routes) return hops;
  for (const RouterLink& link : on.routers)
    if (const auto own = std::ranges::find_if(link.networks,
                                              [&](const Prefix& each) {
                                                return address.subnet ? address.subnet->contains(each.address)
                                                                      : each.contains(address.ip);
                                              });
        own != link.networks.end())
      hops.push_back(resolving(own->address));
  // This stands for the gateway of a physical network, whose address kiln does not know.
  if (!on.localnets.empty() && (hops.empty() || network.is_outside(destination)))
    hops.push_back({port.label, 0, address.mac, kOutsideMac, {}, port.on});
  if (hops.empty() && !address.subnet) hops.push_back(resolving(destination));
  return hops;
}

void add_hops_on_switch(const Uuid& uuid, const Localnet& localnet, const Ip& destination,
                        const Network& network, std::vector<FirstHop>& hops) {
  const Switch& on = network.switches().at(uuid);
  bool on_link = std::ranges::count(network.owners(destination), uuid, &Port::on) > 0 ||
                 !network.holders(uuid, destination).empty();
  for (const RouterLink& link : on.routers)
    for (const Prefix& own : link.networks) {
      // A router answers ARP for its own address only within the subnet, so its MAC address is used directly.
      if (own.address == destination) return hops.push_back(hop_from_outside(localnet, destination, &link));
      on_link = on_link || own.contains(destination);
    }
  const auto resolves_here = [&](const FirstHop& hop) {
    return !hop.mac && hop.interface == localnet.interface && hop.vlan == localnet.vlan;
  };
  if (on_link && std::ranges::none_of(hops, resolves_here))
    hops.push_back(hop_from_outside(localnet, destination));
  for (const RouterLink& link : on.routers)
    if (!on_link && !destination.is_link_local())
      hops.push_back(hop_from_outside(localnet, destination, &link));
}

std::vector<FirstHop> hops_from_outside(const Ip& source, const Ip& destination, const Network& network) {
  std::vector<FirstHop> hops;
  for (const auto& [uuid, each] : network.physical_switches())
    for (const Localnet& localnet : each->localnets)
      add_hops_on_switch(uuid, localnet, destination, network, hops);
  std::set<std::string> seen;
  for (const Route& route : network.routes()) {
    if (!route.prefix.contains(source)) continue;
    for (const Port* const port : network.users(route.next_hop))
      if (const auto own = port->address(route.next_hop); own && seen.insert(port->label).second)
        for (const RouterLink& link : network.switches().at(port->on).routers)
          hops.push_back({port->label, 0, own->mac, link.mac, {}, port->on});
  }
  return hops;
}

}  // namespace

FirstHop hop_from_outside(const Localnet& localnet, const Ip& destination, const RouterLink* router) {
  return {localnet.interface, localnet.vlan,
          kOutsideMac,        router == nullptr ? std::nullopt : std::optional(router->mac),
          destination,        localnet.port.on};
}

const RouterLink* only_gateway(const End& host, const Network& network) {
  const Port& port = network.ports().at(host.port);
  const Switch& on = network.switches().at(port.on);
  const HostAddress address = port.address(host.ip).value_or(HostAddress{});
  const auto is_of_family = [&](const HostAddress& one) { return one.ip.v6 == host.ip.v6; };
  if (on.routers.size() != 1 || !on.localnets.empty() || !address.subnet || host.ip.is_link_local() ||
      port.unused_gateway || std::ranges::count_if(port.addresses, is_of_family) != 1)
    return nullptr;
  const RouterLink& link = on.routers.front();
  const auto is_default = [&](const HostRoute& route) { return link.takes_default(route); };
  const auto is_usual = [&](const HostRoute& route) {
    return is_default(route) || route == HostRoute{*address.subnet};
  };
  const auto is_in_subnet = [&](const Prefix& own) { return address.subnet->contains(own.address); };
  const bool has_route = address.routes ? std::ranges::any_of(*address.routes, is_default) &&
                                              std::ranges::all_of(*address.routes, is_usual)
                                        : std::ranges::any_of(link.networks, is_in_subnet);
  return has_route ? &link : nullptr;
}

std::vector<FirstHop> first_hops(const End& source, const Ip& destination, const Network& network,
                                 bool uses_gateway) {
  if (source.port.empty()) return hops_from_outside(source.ip, destination, network);
  const Port& port = network.ports().at(source.port);
  std::optional<HostAddress> address = port.address(source.ip);
  if (address && uses_gateway && port.unused_gateway && !source.ip.v6)
    address->routes = {{network::default_route_by(*port.unused_gateway)}};
  return address ? hops_of_port(port, *address, destination, network) : std::vector<FirstHop>();
}

std::vector<FirstHop> first_hops(const Probe& probe, const Network& network) {
  if (probe.is_unicast()) {
    std::vector<FirstHop> all = first_hops(probe.from, probe.destination().ip, network, probe.uses_gateways);
    std::vector<FirstHop> chosen;
    for (const std::size_t at : probe.first_hops) chosen.push_back(all.at(at));
    return chosen.empty() ? std::move(all) : std::move(chosen);
  }
  const Port& port = network.ports().at(probe.from.port);
  const Mac group =
      probe.to.ip.v6 ? 0x333300000000 | static_cast<Mac>(probe.to.ip.value & 0xffffffff) : kBroadcast;
  return {{port.label, 0, port.address(probe.from.ip).value_or(HostAddress{}).mac, group, {}, port.on}};
}

}  // namespace kiln::checks

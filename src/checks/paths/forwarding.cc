#include "checks/paths/forwarding.h"

#include <algorithm>
#include <string>

#include "catalog/catalog.h"
#include "match/fields.h"
#include "network/gateways.h"
#include "network/ports.h"

namespace kiln::checks {
namespace {

/// A host on this switch, or on a switch that has only this router.
std::optional<End> host_at(const Uuid& datapath, bool v6, const Network& network) {
  for (const auto& [uuid, each] : network.switches()) {
    if (uuid != datapath && (each.routers.size() != 1 || each.routers.front().router != datapath)) continue;
    for (const Port* const port : each.hosts)
      for (const HostAddress& address : port->addresses)
        if (address.ip.v6 == v6) return End{port->label, address.ip};
  }
  return std::nullopt;
}

/// A gateway router does not mark its outer ports, but it has its NAT addresses on them.
bool is_outer_link(const RouterLink& link, const network::Model& model) {
  const auto is_on_link = [&](const auto& rule) { return link.has_in_subnet(rule.first); };
  return is_gateway_port(model, *link.row) ||
         (belongs_to_gateway(model, *link.row) &&
          std::ranges::any_of(model.nat_of(*link.row->parent), is_on_link));
}

bool has_physical_next_hop(const RouterLink& link, const Forwarding& forwarding) {
  const Network& network = forwarding.network();
  const auto is_in_subnet = [&](const Route& route) {
    return network.is_outside(route.next_hop) && link.has_in_subnet(route.next_hop);
  };
  // A route that names its port may have any next hop, such as a link-local one.
  const auto leaves_here = [&](const network::RoutingTable::Entry& route) {
    return route.port == link.row && route.next_hop && network.is_outside(*route.next_hop) &&
           std::ranges::count(network.switches().at(link.port.on).hosts, *route.next_hop,
                              &Port::link_local) == 0;
  };
  return std::ranges::any_of(network.routes(), is_in_subnet) ||
         std::ranges::any_of(forwarding.routing_table(*link.row->parent).entries(), leaves_here);
}

}  // namespace

bool answers_for(const RouterLink& link, const Ip& ip, const Network& network) {
  const network::Row* const port = network.model().find(catalog::logical_switch_port(), link.port.uuid);
  return network.is_address_of_router(link.router, ip) || ip == link_local_of(link.mac) ||
         std::ranges::any_of(addresses_in_option(port->option("arp_proxy")),
                             [&](const Prefix& one) { return one.contains(ip); });
}

Forwarding::Forwarding(const Rules& rules) : rules_(rules) {
  for (const auto& [uuid, each] : network().switches())
    for (const RouterLink& link : each.routers) links_[link.row] = &link;
  const network::Model& model = network().model();
  for (const network::Row& port : model.all(catalog::logical_router_port()))
    for (const Ip& ip : ips_of(port)) port_addresses_.emplace(port.parent, ip);
  for (const network::Row& router : model.all(catalog::logical_router()))
    for (const auto& [external, rule] : model.nat_of(router))
      if (const auto nat = read_nat(*rule); nat && nat->is_outbound)
        source_nat_.emplace(&router, SourceNat{rule, nat->internal, external});
}

const network::RoutingTable& Forwarding::routing_table(const network::Row& router) const {
  return routing_tables_.try_emplace(&router, network().model(), router).first->second;
}

std::optional<std::string> Forwarding::routes_to(const network::Row& router, const Ip& destination) const {
  const network::RoutingTable& table = routing_table(router);
  if (network().is_address_of_router(router.uuid, destination) || table.has_source_route_to_link())
    return std::nullopt;
  std::string text;
  for (const network::RoutingTable::Entry* entry : table.containing(destination)) {
    if (entry->port != nullptr && !entry->next_hop) return std::nullopt;
    text += (entry->row != nullptr ? entry->row : entry->port)->uuid.text();  // a learned route has no row
  }
  return text;
}

std::vector<Course> Forwarding::follow(const Probe& probe, Packets packets) const {
  const std::vector<FirstHop> hops = first_hops(probe, network());
  std::vector<Course> courses;
  courses.reserve(hops.size());
  for (const FirstHop& hop : hops) courses.push_back(follow(probe, hop, packets));
  return courses;
}

Leg Forwarding::leg_of(const Probe& probe, bool is_request) const {
  Probe plain{probe.from, probe.to, probe.service, probe.via};
  plain.first_hops = probe.first_hops;
  plain.uses_gateways = probe.uses_gateways;
  if (!last_ || last_->first != plain) {
    std::vector<Course> courses = follow(plain);
    last_.emplace(std::move(plain), std::move(courses));
  }
  return leg_of(probe, last_->second, is_request);
}

Leg Forwarding::leg_of(const Probe& probe, const std::vector<Course>& courses, bool is_request) const {
  Leg leg{plain_packet(probe, is_request), {}};
  std::set<Ip> clients{probe.from.ip};
  std::set<Ip> servers{probe.destination().ip};
  std::set<Number> ports{static_cast<Number>(probe.destination().port)};
  PortChoice senders{{}, true};
  PortChoice receivers{{}, true};
  for (const Course& course : courses) {
    leg.datapaths.insert(course.datapaths.begin(), course.datapaths.end());
    clients.insert(course.sources.begin(), course.sources.end());
    for (const Via& destination : course.destinations) {
      servers.insert(destination.ip);
      ports.insert(static_cast<Number>(destination.port));
    }
    if (const auto sender = network().ports().find(course.hop.interface); sender != network().ports().end())
      senders.hosts.push_back(&sender->second);
    for (const Port* const host : course.hosts) {
      const auto is_its = [&](const Ip& ip) { return host->address(ip).has_value(); };
      const bool is_server = std::ranges::any_of(servers, is_its);
      if (is_server || !is_its(probe.from.ip)) receivers.hosts.push_back(host);
      if (!is_server) senders.hosts.push_back(host);
    }
  }
  Packet& packet = leg.packet;
  set_addresses(packet, is_request ? ".src" : ".dst", clients);
  set_addresses(packet, is_request ? ".dst" : ".src", servers);
  const std::string protocol(to_string(probe.service.protocol));
  if (probe.service.port != 0)
    packet.values[protocol + (is_request ? ".dst" : ".src")] = {ports.begin(), ports.end()};
  if (probe.header.source_port != 0)
    packet.values[protocol + (is_request ? ".src" : ".dst")] = {
        static_cast<Number>(probe.header.source_port)};
  packet.inport = is_request ? senders : receivers;
  packet.outport = is_request ? receivers : senders;
  return leg;
}

/// True if a port has the backend's address, and each translation of the VIP to it applies at a place from
/// which a way leads to such a port. Otherwise the address may mean an outside host, although an unrelated
/// logical network uses it too.
bool Forwarding::has_inner_backend(const Ip& vip, const Ip& backend) const {
  const auto [known, is_new] = inner_backends_.try_emplace({vip, backend});
  if (!is_new) return known->second;
  const auto reaches_port = [&](const Uuid& datapath) {
    const std::optional<End> host = host_at(datapath, backend.v6, network());
    return host && std::ranges::any_of(network().users(backend), [&](const Port* port) {
             return host->port == port->label ||
                    std::ranges::any_of(follow({*host, {port->label, backend}, {}}),
                                        [&](const Course& course) { return course.hosts.contains(port); });
           });
  };
  std::vector<const Translation*> translations = network().translations_to(backend);
  std::erase_if(translations,
                [&](const Translation* each) { return each->outer.ip != vip || each->datapaths().empty(); });
  return known->second =
             !translations.empty() && std::ranges::all_of(translations, [&](const Translation* each) {
               return std::ranges::any_of(each->datapaths(), reaches_port);
             });
}

bool Forwarding::is_target(const Probe& probe, const Arrival& arrival) const {
  const auto& [port, destination] = arrival;
  const bool is_icmp = probe.service.protocol == Protocol::icmp;
  const auto is_there = [&](const Via& wanted) {
    return destination.ip == wanted.ip && (is_icmp || destination.port == wanted.port);
  };
  const bool is_its_own = port != nullptr && port->address(destination.ip).has_value();
  if (!probe.to.port.empty())
    return is_its_own && port->label == probe.to.port &&
           (!probe.via || is_there({probe.to.ip, probe.service.port}));
  if (probe.to.is_outside)
    return is_there({probe.to.ip, probe.service.port}) &&
           (port == nullptr || !port->is_assigned(destination.ip));
  if (!is_its_own && !network().is_outside(destination.ip) &&
      (port != nullptr || destination.ip == probe.destination().ip ||
       has_inner_backend(probe.destination().ip, destination.ip)))
    return false;
  if (!probe.via) return true;
  return std::ranges::any_of(
      network().translated_from({probe.to.ip, probe.service.port}, probe.service.protocol), is_there);
}

bool Forwarding::exposes(const Localnet& localnet, const RouterLink& link, const Ip& destination) const {
  const network::Row& router = *link.row->parent;
  if (!network().is_address_of_router(link.router, destination) || destination.is_private()) {
    const auto hides = [&](const auto& entry) {
      const std::optional<network::NatRule> nat = read_nat(*entry.second);
      return nat && !nat->is_inbound && nat->internal.contains(destination);
    };
    const auto leads_inside = [&](const network::RoutingTable::Entry* entry) {
      const auto out = links_.find(entry->port);
      return entry->port != nullptr && entry->port != link.row &&
             (out == links_.end() || entry->prefix.length > 0);
    };
    if (std::ranges::any_of(network().model().nat_of(router), hides) ||
        std::ranges::none_of(routing_table(router).lookup(destination, {}, "").front(), leads_inside))
      return false;
  }
  using namespace match::protocols;
  Packet packet{destination.v6 ? kIp6 : kIp4};
  set_addresses(packet, ".dst", std::vector{destination});
  packet.inport = {{&localnet.port}};
  return rules_.certain_drop(link.port.on, "from-lport", packet) == nullptr;
}

const RouterLink* Forwarding::only_router_to(const Ip& address, const std::optional<Uuid>& only_on) const {
  for (const Port* const guest : network().users(address)) {
    const Switch& on = network().switches().at(guest->on);
    if (on.localnets.empty() || guest->on != only_on.value_or(guest->on)) continue;
    const auto routes =
        guest->address(address).value_or(HostAddress{}).routes.value_or(std::vector<HostRoute>());
    for (const RouterLink& link : on.routers)
      if (std::ranges::any_of(routes, [&](const HostRoute& route) { return link.takes_default(route); }) &&
          !has_physical_next_hop(link, *this))
        return &link;
  }
  return nullptr;
}

const RouterLink* Forwarding::only_router_on(const Uuid& on, const Ip& like) const {
  const Switch& each = network().switches().at(on);
  for (const Port* const guest : each.hosts)
    for (const HostAddress& address : guest->addresses)
      if (address.ip.v6 == like.v6 && address.routes) return only_router_to(address.ip, on);
  const auto may_lead_outside = [&](const RouterLink& link) {
    return is_outer_link(link, network().model()) || has_physical_next_hop(link, *this);
  };
  if (each.localnets.empty() || each.routers.empty() || std::ranges::any_of(each.routers, may_lead_outside))
    return nullptr;
  return &each.routers.front();
}

const std::vector<FirstHop>& Forwarding::hops_of_physical_router(const Ip& destination) const {
  const auto [known, is_new] = physical_routes_.try_emplace(destination);
  std::vector<FirstHop>& hops = known->second;
  if (!is_new || destination.is_link_local()) return hops;
  const auto add_uplinks = [&](const auto& may_route) {
    for (const auto& [uuid, each] : network().physical_switches())
      for (const RouterLink& link : each->routers)
        if (may_route(uuid, link) && only_router_on(uuid, destination) == nullptr &&
            exposes(each->localnets.front(), link, destination))
          hops.push_back(hop_from_outside(each->localnets.front(), destination, &link));
  };
  if (const RouterLink* const gateway = only_router_to(destination))
    add_uplinks([&](const Uuid& on, const RouterLink& link) {
      return on != gateway->port.on && link.router == gateway->router;
    });
  if (!hops.empty()) return hops;
  const std::vector<Uuid> owners = network().physical_owners(destination);
  for (const Uuid& on : owners) {
    const Switch& each = network().switches().at(on);
    const auto router = std::ranges::find_if(
        each.routers, [&](const RouterLink& link) { return link.port.is_assigned(destination); });
    hops.push_back(hop_from_outside(each.localnets.front(), destination,
                                    router == each.routers.end() ? nullptr : &*router));
  }
  if (owners.empty() && !network().is_outside(destination))
    add_uplinks([](const Uuid&, const RouterLink&) { return true; });
  return hops;
}

bool Forwarding::is_answered(const Uuid& on, const Ip& neighbour) const {
  const Switch& each = network().switches().at(on);
  return std::ranges::count(network().users(neighbour), on, &Port::on) > 0 ||
         std::ranges::any_of(
             each.routers, [&](const RouterLink& link) { return answers_for(link, neighbour, network()); }) ||
         std::ranges::any_of(each.localnets,
                             [&](const Localnet& localnet) {
                               return network().outside_answers(localnet.interface, localnet.vlan, neighbour);
                             }) ||
         std::ranges::any_of(network().physical_owners(neighbour),
                             [&](const Uuid& other) { return network().share_link(on, other); });
}

bool Forwarding::is_inside_for(const End& host, const Ip& ip) const {
  if (network().is_outside(ip)) return false;
  if (host.port.empty() || network().is_translated(ip) || !network().physical_owners(ip).empty()) return true;
  const std::vector<Course> courses = follow({host, {"", ip}, {}});
  const Port& port = network().ports().at(host.port);
  // A host without a known subnet sends everything to its link.
  if (!port.address(host.ip).value_or(HostAddress{}).subnet &&
      !Prefix{host.ip, host.ip.v6 ? 64 : 24}.contains(ip))
    return false;
  const auto ends_at_router = [&](const Course& course) { return !course.open.empty() && !course.leaves; };
  return std::ranges::none_of(courses, &Course::leaves) &&
         (std::ranges::any_of(courses, &Course::stays_inside) ||
          std::ranges::any_of(courses, ends_at_router));
}

bool Forwarding::is_behind_own_router(const End& host, const Ip& ip) const {
  if (host.port.empty()) return false;
  if (!last_router_ || last_router_->first != host) {
    const RouterLink* const link = only_gateway(host, network());
    last_router_.emplace(
        host, link == nullptr || !link->row->option("route_table").empty() ? Uuid() : link->router);
  }
  const Uuid& uuid = last_router_->second;
  const auto [known, is_new] = behind_routers_.try_emplace({uuid, ip});
  if (!is_new || uuid == Uuid()) return known->second;
  const auto reroutes = [](const Rule* rule) { return !rule->next_hops.empty(); };
  const auto stays_inside = [&](const network::RoutingTable::Entry* entry) {
    const auto link = links_.find(entry->port);
    if (entry->row != nullptr || link == links_.end()) return false;
    const Switch& on = network().switches().at(link->second->port.on);
    return on.localnets.empty() && on.routers.size() == 1 && std::ranges::none_of(on.hosts, &Port::is_remote);
  };
  const network::Row& router = *network().model().find(catalog::logical_router(), uuid);
  const network::RoutingTable& table = routing_table(router);
  const auto best = table.lookup(ip, {}, "").front();
  return known->second = router.flag("enabled") && !network().is_outside(ip) && !best.empty() &&
                         std::ranges::all_of(best, stays_inside) && !table.has_source_routes() &&
                         std::ranges::none_of(rules_.on(uuid), reroutes);
}

bool Forwarding::may_translate_to_outside(const Ip& ip) const {
  const auto [known, is_new] = translates_to_outside_.try_emplace(ip);
  if (!is_new) return known->second;
  for (const Translation* const translation : network().translations_to(ip))
    for (const Uuid& datapath : translation->datapaths()) {
      const std::optional<End> host = host_at(datapath, ip.v6, network());
      if (!host || !is_inside_for(*host, ip)) return known->second = true;
    }
  return false;
}

std::vector<const Translation*> monitored_vips(const Course& course, const Network& network) {
  std::vector<const Translation*> vips;
  for (const Via& destination : course.destinations)
    for (const Translation* const vip : network.translations_of(destination.ip))
      if (std::ranges::count(course.rows, vip->row) > 0 && vip->has_health_check(network.model()))
        vips.push_back(vip);
  return vips;
}

}  // namespace kiln::checks

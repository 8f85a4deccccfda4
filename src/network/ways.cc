#include "network/ways.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <set>

#include "catalog/catalog.h"
#include "network/ports.h"
#include "network/rules.h"
#include "network/translations.h"

namespace kiln::network {
namespace {

/// Equal routes multiply the ways at each router.
constexpr std::size_t kMostWays = 64;

bool may_reroute(const Model& model, const Row& router) {
  return std::ranges::any_of(model.children(router, catalog::router_policy()),
                             [](const Row& policy) { return policy.text("action") == "reroute"; });
}

}  // namespace

std::vector<const Row*> connected_to(const Model& model, const Row& start) {
  std::vector<const Row*> members{&start};
  std::set<const Row*> seen{&start};
  for (std::size_t next = 0; next < members.size();) {
    const Row& member = *members[next++];
    const auto add = [&](const Row* other) {
      if (seen.insert(other).second) members.push_back(other);
    };
    for (const Link& link : model.links_of(member)) add(link.on == &member ? &link.router() : link.on);
    if (member.kind == &catalog::logical_router())
      for (const Row& port : model.children(member, catalog::logical_router_port()))
        if (const Row* peer = model.named(*port.kind, peer_of(port))) add(peer->parent);
  }
  return members;
}

const RoutingTable& Ways::table(const Row& router) {
  return tables_.try_emplace(&router, model_, router).first->second;
}

const Link* Ways::link_of(const Row& router_port) {
  if (!links_.contains(&router_port))
    for (const Link& link : model_.links_of(*router_port.parent)) links_.emplace(link.router_port, &link);
  return links_.try_emplace(&router_port).first->second;
}

const Ways::Unlisted& Ways::unlisted(const Row& on) {
  const auto [known, is_new] = unlisted_.try_emplace(&on);
  Unlisted& found = known->second;
  if (!is_new) return found;
  for (const Row& port : model_.children(on, catalog::logical_switch_port())) {
    const std::string& type = port.text("type");
    if (!port.flag("enabled") || type == "localnet" || (type == "router" && port.option("arp_proxy").empty()))
      continue;
    if (const auto networks = type.empty() && !is_dynamic(port) ? allowed_networks(port) : std::nullopt)
      for (const Prefix& network : *networks) found.allowed.emplace_back(network, &port);
    else if (type != "localport" && (found.unrestricted == nullptr || port.column("up") == true))
      found.unrestricted = &port;
  }
  return found;
}

bool Ways::translates(const Row& router, const Ip& ip) const {
  const Translations& translations = model_.translations();
  return model_.nat_of(router).contains(ip) ||
         std::ranges::any_of(translations.from(ip),
                             [&](const Translation* vip) { return translations.holds(&router, *vip->row); });
}

Neighbour Ways::neighbour(const Row& on, const Ip& ip, const Row* asking) {
  using enum Neighbour::Kind;
  const std::vector<const Row*>& segment = model_.segment_of(on);
  const auto [routers, is_new] = routers_.try_emplace(segment.front());
  for (const Row* each : is_new ? segment : std::vector<const Row*>())
    for (const Link& link : model_.links_of(*each))
      for (const Ip& own : link.is_enabled() ? ips_of(*link.router_port) : std::vector<Ip>())
        routers->second.emplace(own, link.router_port);
  for (auto [at, end] = routers->second.equal_range(ip); at != end; ++at)
    if (at->second->parent != asking) return {router, at->second};
  for (const auto& [address, port] : model_.ports_in(Prefix::of(ip)))
    if (port->text("type") != "router" && port->flag("enabled") &&
        model_.segment_of(*port->parent).front() == segment.front())
      return {guest, port};
  if (!model_.translations().from(ip).empty())
    for (const auto& [own, port] : routers->second)
      if (port->parent != asking && translates(*port->parent, ip)) return {router, port};
  if (std::ranges::any_of(model_.localnets_of(on), [](const Row* port) { return port->flag("enabled"); }))
    return {outside};
  Neighbour found;
  // A port that runs is preferred among those that share the address.
  for (const auto& [network, port] : unlisted(on).allowed)
    if (network.contains(ip) && (found.port == nullptr || port->column("up") == true)) found = {guest, port};
  if (found.port == nullptr && (unlisted(on).unrestricted != nullptr || ip.is_link_local()))
    return {unknown, unlisted(on).unrestricted};
  return found;
}

Neighbour Ways::beyond(const Row& router_port, const Ip& ip) {
  if (const Link* link = link_of(router_port))
    return link->is_enabled() ? neighbour(*link->on, ip, router_port.parent) : Neighbour();
  const Row* peer = model_.named(catalog::logical_router_port(), peer_of(router_port));
  if (peer == nullptr) return {model_.is_complete() ? Neighbour::Kind::nobody : Neighbour::Kind::unknown};
  if (!router_port.flag("enabled") || !peer->flag("enabled") || !peer->parent->flag("enabled") ||
      (!ip.is_link_local() && std::ranges::count(ips_of(*peer), ip) == 0))
    return {};
  return {Neighbour::Kind::router, peer};
}

void Ways::arrive(const Row& router_port, const Ip& destination, Way way, std::vector<Way>& ways) {
  const Row& router = *router_port.parent;
  const auto has_it = [&](const Row& port) { return std::ranges::count(ips_of(port), destination) > 0; };
  const Row* const port = table(router).port_for(destination);
  if (!translates(router, destination) && (port == nullptr || !has_it(*port)))
    return route(router, destination, way, ways);
  way.end = {Neighbour::Kind::router, &router_port};
  ways.push_back(std::move(way));
}

void Ways::route(const Row& router, const Ip& destination, const Way& way, std::vector<Way>& ways) {
  const auto end = [&](Way& last, std::string why) {
    const auto is_special = [](const RoutingTable::Entry& one) {
      return one.is_by_source || !one.table.empty();
    };
    const bool may_go_elsewhere =
        may_reroute(model_, router) || std::ranges::any_of(table(router).entries(), is_special);
    last.end = {may_go_elsewhere || (last.stuck_at && may_have_unmanaged_parts(model_, router))
                    ? Neighbour::Kind::unknown
                    : Neighbour::Kind::nobody};
    last.why = std::move(why);
    ways.push_back(std::move(last));
  };
  const bool loops = std::ranges::count(way.routes, &router,
                                        [](const RoutingTable::Entry* one) { return one->port->parent; }) > 0;
  const std::vector<const RoutingTable::Entry*> best = table(router).lookup(destination, {}, "").front();
  if (loops || best.empty() || !router.flag("enabled")) {
    Way stuck = way;
    stuck.stuck_at = &router;
    return end(stuck, router.subject() + (loops          ? " is in a routing loop"
                                          : best.empty() ? " has no route to it"
                                                         : " is disabled"));
  }
  for (const RoutingTable::Entry* entry : best) {
    if (ways.size() >= kMostWays) return;
    Way next = way;
    next.routes.push_back(entry);
    const Ip& hop = entry->next_hop.value_or(destination);
    const bool is_learned = entry->row == nullptr && entry->next_hop;
    next.end = is_learned    ? Neighbour{Neighbour::Kind::unknown}
               : entry->port ? beyond(*entry->port, hop)
                             : Neighbour();
    const Link* const link = entry->port == nullptr ? nullptr : link_of(*entry->port);
    if (entry->port == nullptr)
      end(next, entry->row->subject() + " discards it");
    else if (next.is_dead())
      end(next, link == nullptr || !link->is_enabled()
                    ? entry->port->subject() + " does not lead to " + hop.text()
                    : fmt::format("no enabled port on {} has {}", link->on->subject(), hop.text()));
    else if (next.end.kind == Neighbour::Kind::router)
      arrive(*next.end.port, destination, next, ways);
    else
      ways.push_back(std::move(next));
  }
}

std::vector<Way> Ways::from(const Row& start, const Ip& destination) {
  std::vector<Way> ways;
  if (start.kind == &catalog::logical_router()) {
    route(start, destination, {}, ways);
    return ways;
  }
  const Neighbour near = neighbour(start, destination);
  if (near.kind != Neighbour::Kind::guest)
    for (const Link& link : model_.links_of(start))
      if (link.is_enabled()) arrive(*link.router_port, destination, {}, ways);
  if (ways.empty() || near.kind == Neighbour::Kind::outside)
    ways.push_back({.end = near,
                    .why = fmt::format("no enabled port on {} has {}", start.subject(), destination.text())});
  return ways;
}

std::vector<std::pair<const Row*, Ip>> Ways::next_hops(const Row& rule) {
  const bool is_route = rule.kind == &catalog::static_route();
  std::vector<std::pair<const Row*, Ip>> hops;
  if (!is_route && rule.text("action") != "reroute") return hops;
  const Row* const written = is_route ? model_.named(catalog::logical_router_port(), rule.text("output-port"))
                                      : model_.reference(rule, "output-port");
  for (const std::string& text : is_route ? std::vector{rule.text("nexthop")} : rule.texts("nexthops"))
    if (const std::optional<Ip> hop = Ip::parse(text))
      if (const Row* port = written != nullptr ? written : table(*rule.parent).port_for(*hop))
        hops.emplace_back(port, *hop);
  return hops;
}

}  // namespace kiln::network

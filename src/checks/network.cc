#include "checks/network.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/address.h"
#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/check_traffic.h"
#include "model/id.h"
#include "network/ports.h"
#include "network/selectors.h"
#include "ovsdb/value.h"

namespace kiln::checks {
namespace {

using ovsdb::column;

std::optional<Via> parse_via(const std::string& text) {
  const std::optional<Endpoint> endpoint = Endpoint::parse(trim(text));
  return endpoint ? std::optional(Via{*Ip::parse(endpoint->address.text), endpoint->port}) : std::nullopt;
}

RouterLink router_link(const network::Row& port) {
  const network::PortAddress own = addresses_of(port).front();
  return {port.parent->uuid, own.mac.value_or(0), own.ips};
}

void offer_subnet(const std::optional<Prefix>& subnet, const std::optional<Ip>& gateway, Port& port) {
  for (HostAddress& address : port.addresses) {
    if (!subnet || address.subnet || !subnet->contains(address.ip)) continue;
    address.subnet = subnet->network();
    address.gateway = gateway;
  }
}

}  // namespace

std::string option_in(const ovsdb::Row& row, const char* key) {
  return column(row, "options").at(key).value_or("");
}

const ovsdb::Table& table_in(const ovsdb::Tables& tables, const std::string& name) {
  static const ovsdb::Table kEmpty;
  const auto found = tables.find(name);
  return found == tables.end() ? kEmpty : found->second;
}

Network::Network(ovsdb::Tables tables, Desired desired)
    : tables_(std::move(tables)), desired_(std::move(desired)), model_(rows::Overlay(tables_), &desired_) {
  for (const network::Row& port : model_.all(catalog::logical_switch_port()))
    if (!port.alias().empty()) ++aliases_[port.alias()];
  read_routers();
  for (const network::Row& row : model_.all(catalog::logical_switch())) read_switch(row);
  read_load_balancers();
  read_workloads();
  read_groups();
  index_addresses();
}

const ovsdb::Table& Network::table(const std::string& name) const {
  return table_in(tables_, name);
}

const ovsdb::Row& Network::row_of(const std::string& table_name, const Uuid& uuid) const {
  static const ovsdb::Row kMissing;
  const auto found = table(table_name).find(uuid);
  return found == table(table_name).end() ? kMissing : found->second;
}

void Network::read_routers() {
  for (const network::Row& port : model_.all(catalog::logical_router_port())) {
    router_macs_.insert(router_link(port).mac);
    protocol_ports_.insert(port.option("routing-protocol-redirect"));
    for (const Ip& ip : ips_of(port)) own_addresses_.insert(ip);
  }
  for (const network::Row& rule : model_.all(catalog::nat())) {
    const auto outer = Ip::parse(rule.text("external-ip"));
    const auto inner = Prefix::parse(rule.text("logical-ip"));
    if (const auto mac = parse_mac(rule.text("external-mac"))) router_macs_.insert(*mac);
    if (outer) own_addresses_.insert(*outer);
    if (outer && inner && rule.text("type") != "snat")
      translations_.push_back({.outer = {*outer}, .inner = {{inner->address}}, .router = rule.parent->uuid});
  }
  for (const auto& [uuid, row] : table("Logical_Router_Static_Route")) {
    const auto prefix = Prefix::parse(text_in(row, "ip_prefix"));
    const auto hop = Ip::parse(text_in(row, "nexthop"));
    if (!prefix || !hop) continue;
    routes_.push_back({text_in(row, "policy") == "src-ip" ? Prefix{prefix->address, 0} : *prefix, *hop});
  }
  for (const auto& [uuid, row] : table("Logical_Router_Policy"))
    for (const char* const name : {"nexthop", "nexthops"})
      for (const std::string& text : column(row, name).as_strings())
        if (const auto hop = Ip::parse(text)) routes_.push_back({{*hop, 0}, *hop});
}

void Network::read_switch(const network::Row& row) {
  Switch& added = switches_[row.uuid] = {name_of("Logical_Switch", row.uuid).name};
  for (const network::Link& link : model_.links_of(row))
    added.routers.push_back(router_link(*link.router_port));
  for (const network::Row* port : model_.localnets_of(row))
    added.localnets.push_back({physnet_of(*port), vlan_of(*port)});
  for (const network::Row& port : model_.children(row, catalog::logical_switch_port()))
    if (is_host_port(port) && !protocol_ports_.contains(port.name())) read_port(port);
}

void Network::read_port(const network::Row& row) {
  const Hop named = name_of("Logical_Switch_Port", row.uuid);
  Port& port = ports_[named.name] = {row.uuid, row.name(), named.name, row.parent->uuid, named.place.known()};
  for (const auto& [mac, ips] : addresses_of(row)) {
    if (!mac) continue;
    port.macs.insert(*mac);
    for (const auto& [ip, length] : ips)
      if (ip.is_unicast() && std::ranges::find(port.addresses, ip, &HostAddress::ip) == port.addresses.end())
        port.addresses.push_back({ip, *mac});
  }
  if (const network::Row* dhcp = model_.reference(row, "dhcpv4-options"))
    offer_subnet(Prefix::parse(dhcp->text("cidr")), Ip::parse(dhcp->option("router")), port);
  for (const RouterLink& link : switches_.at(port.on).routers)
    for (const Prefix& network : link.networks) offer_subnet(network, std::nullopt, port);
  offer_subnet(Prefix::parse(row.parent->entry("other-config", "subnet")), std::nullopt, port);
}

void Network::read_load_balancers() {
  for (const auto& [uuid, row] : table("Load_Balancer"))
    for (const auto& [vip, backends] : column(row, "vips").as_string_map()) {
      const std::optional<Via> outer = parse_via(vip);
      if (!outer) continue;
      own_addresses_.insert(outer->ip);
      if (outer->port != 0 && text_in(row, "protocol") == "sctp") continue;
      Translation& added = translations_.emplace_back(
          Translation{*outer, text_in(row, "protocol") == "udp" ? Protocol::udp : Protocol::tcp});
      for (const std::string& backend : split(backends, ','))
        if (const auto inner = parse_via(backend)) added.inner.push_back(*inner);
    }
}

void Network::read_workloads() {
  for (const auto& [name, workload] : desired_.workloads) {
    const auto found = ports_.find(workload.port);
    if (found == ports_.end()) continue;
    Port& port = found->second;
    port.workload = name;
    port.node = workload.node;
    const std::vector<std::string> ips = workload.ips();
    std::vector<std::string> gateways = workload.other_gateways;
    gateways.insert(gateways.begin(), workload.gateway);
    gateways.resize(ips.size());
    for (std::size_t at = 0; at < ips.size(); ++at) {
      const std::optional<Prefix> own = Prefix::parse(ips[at]);
      if (!own || port.macs.empty()) continue;
      auto address = std::ranges::find(port.addresses, own->address, &HostAddress::ip);
      // The workload has the addresses of its port, which may be others than the configuration would
      // allocate.
      if (address == port.addresses.end() && workload.has_default_ips) {
        address = std::ranges::find_if(port.addresses,
                                       [&](const HostAddress& one) { return own->contains(one.ip); });
        if (address == port.addresses.end()) continue;
      }
      if (address == port.addresses.end())
        address = port.addresses.insert(address, {own->address, *port.macs.begin()});
      address->subnet = own->network();
      address->gateway = Ip::parse(gateways[at]);
    }
  }
}

void Network::read_groups() {
  std::map<Uuid, Port*> by_uuid;
  for (auto& [label, port] : ports_) by_uuid[port.uuid] = &port;
  for (const network::Row& group : model_.all(catalog::port_group()))
    for (const network::Row* member : model_.references(group, "ports"))
      if (const auto port = by_uuid.find(member->uuid); port != by_uuid.end())
        port->second->groups.insert(group.name());
}

void Network::index_addresses() {
  for (const auto& [uuid, each] : switches_)
    for (const RouterLink& link : each.routers)
      for (const Prefix& network : link.networks)
        if (each.localnets.empty()) inner_subnets_.insert(network.network());
  for (const auto& [label, port] : ports_)
    for (const HostAddress& address : port.addresses) {
      owners_.emplace(address.ip, label);
      own_addresses_.insert(address.ip);
      // Without a known subnet the usual size is assumed, so that a mistyped address is not taken as outside.
      if (switches_.at(port.on).localnets.empty())
        inner_subnets_.insert(address.subnet.value_or(Prefix{address.ip, address.ip.v6 ? 64 : 24}.network()));
    }
  for (std::size_t at = 0; at < translations_.size(); ++at) {
    by_outer_.emplace(translations_[at].outer.ip, at);
    for (const Via& inner : translations_[at].inner) by_inner_.emplace(inner.ip, at);
  }
}

const std::set<Uuid>& Network::unmanaged_ports(const Selector& selector) const {
  const auto [known, is_new] = selected_.try_emplace({selector.kind, selector.name});
  if (is_new && !config::is_defined(selector, desired_))
    for (const network::Row* port :
         ports_named_by(model_, selector).value_or(std::vector<const network::Row*>()))
      known->second.insert(port->uuid);
  return known->second;
}

std::vector<const Port*> Network::owners(const Ip& ip) const {
  std::vector<const Port*> found;
  for (auto [at, end] = owners_.equal_range(ip); at != end; ++at) found.push_back(&ports_.at(at->second));
  return found;
}

std::vector<const Translation*> Network::translations_of(const Ip& ip, const Service& service) const {
  std::vector<const Translation*> found;
  for (auto [at, end] = by_outer_.equal_range(ip); at != end; ++at)
    if (translations_[at->second].covers(service)) found.push_back(&translations_[at->second]);
  return found;
}

std::vector<const Translation*> Network::translations_to(const Ip& ip) const {
  std::vector<const Translation*> found;
  for (auto [at, end] = by_inner_.equal_range(ip); at != end; ++at)
    found.push_back(&translations_[at->second]);
  return found;
}

bool Network::is_outside(const Ip& ip) const {
  if (own_addresses_.contains(ip)) return false;
  for (int length = 0; length <= ip.width(); ++length)
    if (inner_subnets_.contains(Prefix{ip, length}.network())) return false;
  return true;
}

bool Network::has_outside() const {
  return std::ranges::any_of(switches_, [](const auto& each) { return !each.second.localnets.empty(); }) ||
         std::ranges::any_of(routes_, [&](const Route& route) { return owners_.contains(route.next_hop); });
}

bool Network::needs_route_back(Mac router_mac, const Ip& destination) const {
  for (const auto& [uuid, each] : switches_)
    for (const RouterLink& link : each.routers)
      if (link.mac == router_mac && !each.localnets.empty())
        return option_in(row_of("Logical_Router", link.router), "dynamic-routing") != "true" &&
               std::ranges::none_of(link.networks,
                                    [&](const Prefix& own) { return own.contains(destination); });
  return false;
}

Hop Network::name_of(const std::string& table_name, const Uuid& uuid) const {
  const ovsdb::Row& row = row_of(table_name, uuid);
  const auto& kinds = catalog::row_kinds();
  const auto kind =
      std::ranges::find_if(kinds, [&](const RowKind* each) { return each->table == table_name; });
  const std::string called = kind == kinds.end() ? table_name : (*kind)->one;
  const auto id =
      read_owner_mark(desired_.cluster.name, column(row, "external_ids").at(kOwnerKey).value_or(""));
  if (const RowKind* const marked = id ? catalog::find_row_kind(id->kind) : nullptr) {
    const RowSpec* const spec = desired_.find(*marked, id->name);
    return {called,
            id->name,
            id->text(),
            "",
            spec ? spec->places.self : Span{},
            false,
            spec ? spec->origin.text() : ""};
  }
  std::string name = kind == kinds.end() ? "" : network::Row(**kind, row).alias();
  // The name of a port is its key, so it must stand for one port.
  const bool is_port = table_name == catalog::logical_switch_port().table;
  if (name.empty() || (is_port && (aliases_.at(name) > 1 || model_.named(**kind, name) != nullptr ||
                                   desired_.find(**kind, name) != nullptr || Ip::parse(name))))
    name = text_in(row, "name");
  return {"unmanaged " + called, name.empty() ? uuid.text() : name, table_name + '/' + uuid.text(), "", {}};
}

}  // namespace kiln::checks

#include "checks/paths/network.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/ip.h"
#include "base/option_flag.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "catalog/global_options.h"
#include "config/checks/check_traffic.h"
#include "model/id.h"
#include "network/gateways.h"
#include "network/ports.h"
#include "network/selectors.h"
#include "ovsdb/value.h"

namespace kiln::checks {
namespace {

using ovsdb::column;

bool can_be_probed(const Translation& translation) {
  return translation.protocol != Protocol::sctp;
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

TextMap global_options(const ovsdb::Tables& tables) {
  TextMap options;
  for (const auto& [uuid, row] : table_in(tables, "NB_Global"))
    options = ovsdb::column(row, "options").as_string_map();
  std::erase_if(options, [](const auto& option) {
    return catalog::is_generated_by_northd(option.first) || catalog::is_overwritten_by_northd(option.first);
  });
  return options;
}

Network::Network(ovsdb::Tables tables, Desired desired)
    : tables_(std::move(tables)),
      desired_(std::move(desired)),
      model_(rows::Overlay(tables_), &desired_),
      translations_(model_, can_be_probed) {
  for (const network::Row& port : model_.all(catalog::logical_switch_port()))
    if (!port.alias().empty()) ++aliases_[port.alias()];
  read_routers();

  read_ports();
  index_addresses();
  index_physical_owners();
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
    router_macs_.insert(parse_mac(port.text("mac")).value_or(0));
    protocol_ports_.insert(port.option("routing-protocol-redirect"));
    for (const Ip& ip : ips_of(port)) router_addresses_.emplace(port.parent->uuid, ip);
  }
  for (const network::Row& rule : model_.all(catalog::nat())) {
    if (const auto mac = parse_mac(rule.text("external-mac"))) router_macs_.insert(*mac);
    if (const auto nat = read_nat(rule)) router_addresses_.emplace(rule.parent->uuid, nat->external);
  }
  for (const network::Row& router : model_.all(catalog::logical_router()))
    for (const Translation& vip : vips_on(model_, router))
      router_addresses_.emplace(router.uuid, vip.outer.ip);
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

void Network::read_links(const network::Row& row, const std::map<Uuid, std::set<std::string>>& groups) {
  const auto as_port = [&](const network::Row& port) {
    const auto found = groups.find(port.uuid);
    return Port{.uuid = port.uuid,
                .name = port.name(),
                .label = {},
                .on = row.uuid,
                .groups = found == groups.end() ? std::set<std::string>() : found->second};
  };
  Switch& added = switches_[row.uuid] = {name_of("Logical_Switch", row.uuid).name};
  for (const network::Link& link : model_.links_of(row)) {
    const network::PortAddress own = addresses_of(*link.router_port).front();
    RouterLink& router = added.routers.emplace_back(RouterLink{
        link.router().uuid, own.mac.value_or(0), own.ips, link.router_port, as_port(*link.switch_port)});
    router.is_distributed = is_distributed(model_, *link.router_port);
    for (const Prefix& network : own.ips)
      router.port.addresses.push_back({network.address, router.mac, network});
  }
  for (const network::Row* port : model_.localnets_of(row))
    added.localnets.push_back(
        {physnet_of(*port), vlan_of(*port), outside_interface(physnet_of(*port)), as_port(*port)});
}

void Network::read_port(network::SwitchHosts& hosts, const network::Row& row, const WorkloadSpec* workload) {
  const Hop named = name_of("Logical_Switch_Port", row.uuid);
  Port& port = ports_[named.name] = {row.uuid, row.name(), named.name, row.parent->uuid, named.place.known()};
  port.is_enabled = row.flag("enabled");
  port.is_local = row.text("type") == "localport";
  port.is_remote = row.text("type") == "remote";
  port.is_gateway = !is_host_port(row) && !port.is_remote;
  configure_host(model_, hosts, row, workload, port);
  for (const network::Row* parent : virtual_parents(model_, row))
    port.parents.push_back(name_of("Logical_Switch_Port", parent->uuid).name);
}

void Network::read_ports() {
  std::map<Uuid, std::set<std::string>> groups;
  for (const network::Row& group : model_.all(catalog::port_group()))
    for (const network::Row* member : model_.references(group, "ports"))
      groups[member->uuid].insert(group.name());
  std::map<std::string_view, const WorkloadSpec*> workloads;
  for (const auto& [name, workload] : desired_.workloads) workloads[workload.port] = &workload;
  for (const network::Row& row : model_.all(catalog::logical_switch())) {
    read_links(row, groups);
    network::SwitchHosts hosts(model_, row);
    for (const network::Row& port : model_.children(row, catalog::logical_switch_port())) {
      const auto workload = port.marked_key().empty() ? workloads.end() : workloads.find(port.marked_key());
      if (has_simulated_host(port) && !protocol_ports_.contains(port.name()))
        read_port(hosts, port, workload == workloads.end() ? nullptr : workload->second);
    }
  }
  for (auto& [label, port] : ports_) {
    port.groups = groups[port.uuid];
    for (const std::string& name : port.parents)
      if (const auto parent = ports_.find(name); parent != ports_.end() && !parent->second.macs.empty())
        for (const HostAddress& address : port.addresses)
          parent->second.allowed.push_back({Prefix::of(address.ip), *parent->second.macs.begin()});
  }
  for (const auto& [label, port] : ports_) {
    Switch& on = switches_.at(port.on);
    on.hosts.push_back(&port);
    members_[{Selector::Kind::whole_switch, on.label}].push_back(&port);
    for (const std::string& group : port.groups) members_[{Selector::Kind::group, group}].push_back(&port);
    if (!port.allowed.empty() && port.parents.empty()) on.sharing.push_back(&port);
    if (!port.is_secured && port.parents.empty() && port.is_enabled) on.unsecured = &port;
    if (port.is_gateway &&
        std::ranges::count(address_entries(*model_.find(catalog::logical_switch_port(), port.uuid)),
                           "unknown") > 0)
      on.localnets.push_back({"", 0, label, port});
  }
  for (const auto& [uuid, each] : switches_) {
    if (!each.localnets.empty()) physical_switches_.emplace_back(uuid, &each);
    if (!each.sharing.empty()) sharing_switches_.push_back(uuid);
  }
}

void Network::index_physical_owners() {
  std::multimap<Uuid, Uuid> physical_switches;  // by router
  for (const auto& [uuid, each] : switches_)
    for (const RouterLink& link : each.routers)
      if (!each.localnets.empty()) physical_switches.emplace(link.router, uuid);
  for (const auto& [router, ip] : router_addresses_)
    for (auto [at, end] = physical_switches.equal_range(router); at != end; ++at)
      for (const RouterLink& link : switches_.at(at->second).routers)
        if (link.router == router && link.has_in_subnet(ip)) physical_owners_.emplace(ip, at->second);
  for (const auto& [ip, port] : owners_)
    if (const Uuid& on = port->on; !switches_.at(on).localnets.empty()) physical_owners_.emplace(ip, on);
  outside_macs_.insert(kOutsideMac);
  for (const network::Row& binding : model_.all(catalog::static_mac_binding()))
    if (const auto ip = Ip::parse(binding.text("ip")); ip && is_outside(*ip))
      outside_macs_.insert(parse_mac(binding.text("mac")).value_or(kOutsideMac));
}

void Network::index_addresses() {
  for (const auto& [router, ip] : router_addresses_) own_addresses_.insert(ip);
  for (const auto& [uuid, each] : switches_)
    for (const RouterLink& link : each.routers)
      for (const Prefix& network : link.networks)
        if (each.localnets.empty()) inner_subnets_.insert(network.network());
  for (const network::Row& port : model_.all(catalog::logical_router_port()))
    if (!peer_of(port).empty() && port.spec() != nullptr && port.spec()->generated)
      for (const Prefix& link : networks_of(port)) inner_subnets_.insert(link.network());
  for (const auto& [label, port] : ports_)
    if (port.link_local && port.parents.empty()) owners_.emplace(*port.link_local, &port);
  for (const auto& [label, port] : ports_)
    for (const HostAddress& address : port.addresses) {
      if (port.parents.empty()) owners_.emplace(address.ip, &port);
      own_addresses_.insert(address.ip);
      // Without a known subnet the usual size is assumed, so that a mistyped address is not taken as outside.
      if (switches_.at(port.on).localnets.empty())
        inner_subnets_.insert(address.subnet.value_or(Prefix{address.ip, address.ip.v6 ? 64 : 24}.network()));
    }
  for (const auto& [label, port] : ports_)
    for (const AllowedAddresses& entry : port.allowed)
      if (const Ip& ip = entry.prefix.address;
          entry.prefix == Prefix::of(ip) && !holders(port.on, ip).empty())
        own_addresses_.insert(ip);
  for (const Prefix& subnet : inner_subnets_) inner_lengths_.insert(subnet.length);
  for (const Translation& translation : model_.translations().all())
    own_addresses_.insert(translation.outer.ip);
}

const std::set<Uuid>& Network::unmanaged_ports(const Selector& selector) const {
  const auto [known, is_new] = selected_.try_emplace({selector.kind, selector.name});
  if (is_new && !config::is_defined(selector, desired_))
    for (const network::Row* port :
         ports_named_by(model_, selector).value_or(std::vector<const network::Row*>()))
      known->second.insert(port->uuid);
  return known->second;
}

const std::vector<const Port*>& Network::members_of(const Selector& selector) const {
  static const std::vector<const Port*> kNone;
  const auto found = members_.find({selector.kind, selector.name});
  return found == members_.end() ? kNone : found->second;
}

std::vector<Ip> Network::group_addresses(const std::string& group) const {
  std::vector<Ip> ips;
  if (const network::Row* const row = model_.named(catalog::port_group(), group))
    for (const network::Row* member : model_.references(*row, "ports"))
      std::ranges::copy(ips_of(*member), std::back_inserter(ips));
  return ips;
}

std::vector<const Port*> Network::owners(const Ip& ip) const {
  std::vector<const Port*> found;
  for (auto [at, end] = owners_.equal_range(ip); at != end; ++at) found.push_back(at->second);
  return found;
}

std::vector<const Port*> Network::holders(const Uuid& on, const Ip& ip) const {
  const Switch& each = switches_.at(on);
  std::vector<const Port*> found;
  for (const Port* const port : each.sharing) {
    const std::optional<HostAddress> address = port->address(ip);
    if (!address || (address->subnet && !address->subnet->contains(ip))) continue;
    // A port that may use the whole subnet does not take the addresses of physical hosts.
    const auto is_its_own = [&](const AllowedAddresses& entry) {
      return entry.prefix.contains(ip) &&
             (entry.prefix == Prefix::of(ip) ||
              (address->subnet && (each.localnets.empty() || !entry.prefix.includes(*address->subnet))));
    };
    if (std::ranges::any_of(port->allowed, is_its_own)) found.push_back(port);
  }
  if (!found.empty() && (std::ranges::count(owners(ip), on, &Port::on) > 0 ||
                         std::ranges::any_of(each.routers, [&](const RouterLink& link) {
                           return is_address_of_router(link.router, ip);
                         })))
    found.clear();
  return found;
}

std::vector<const Port*> Network::users(const Ip& ip) const {
  std::vector<const Port*> found = owners(ip);
  for (const Uuid& uuid : sharing_switches_) std::ranges::copy(holders(uuid, ip), std::back_inserter(found));
  return found;
}

std::vector<Uuid> Network::physical_owners(const Ip& ip) const {
  std::vector<Uuid> found;
  for (auto at = physical_owners_.lower_bound({ip, {}}); at != physical_owners_.end() && at->first == ip;
       ++at)
    found.push_back(at->second);
  for (const Uuid& uuid : sharing_switches_)
    if (!switches_.at(uuid).localnets.empty() && !holders(uuid, ip).empty()) found.push_back(uuid);
  return found;
}

bool Network::share_link(const Uuid& one, const Uuid& other) const {
  return one == other || std::ranges::any_of(switches_.at(one).localnets, [&](const Localnet& localnet) {
           return std::ranges::any_of(switches_.at(other).localnets, [&](const Localnet& each) {
             return each.interface == localnet.interface && each.vlan == localnet.vlan;
           });
         });
}

bool Network::outside_answers(const std::string& interface, int vlan, const Ip& ip) const {
  const auto is_here = [&](const Uuid& on) {
    return std::ranges::any_of(switches_.at(on).localnets, [&](const Localnet& localnet) {
      return localnet.interface == interface && localnet.vlan == vlan;
    });
  };
  const bool is_router = ip.is_link_local() &&
                         std::ranges::any_of(router_macs_, [&](Mac mac) { return link_local_of(mac) == ip; });
  return !is_translated(ip) && !is_router && std::ranges::none_of(physical_owners(ip), is_here);
}

std::vector<const Translation*> Network::translations_of(const Ip& ip, const Service& service) const {
  std::vector<const Translation*> found = translations_of(ip);
  std::erase_if(found, [&](const Translation* translation) {
    return !translation->covers(service.protocol, service.port);
  });
  return found;
}

std::vector<Via> Network::translated_from(const Via& outer, Protocol protocol) const {
  std::vector<Via> found{outer};
  for (std::size_t at = 0; at < found.size(); ++at)
    for (const Translation* const translation : translations_of(found[at].ip, {protocol, found[at].port}))
      for (const Via& inner : translation->inner)
        if (const Via next{inner.ip, inner.port == 0 ? found[at].port : inner.port};
            std::ranges::count(found, next) == 0)
          found.push_back(next);
  found.erase(found.begin());
  return found;
}

bool Network::is_outside(const Ip& ip) const {
  if (own_addresses_.contains(ip)) return false;
  return std::ranges::none_of(inner_lengths_, [&](int length) {
    return length <= ip.width() && inner_subnets_.contains(Prefix{ip, length}.network());
  });
}

bool Network::has_outside() const {
  return !physical_switches_.empty() ||
         std::ranges::any_of(routes_, [&](const Route& route) { return owners_.contains(route.next_hop); });
}

bool Network::needs_route_back(Mac router_mac, const Ip& source, const Ip& destination) const {
  for (const auto& [uuid, each] : physical_switches_)
    for (const RouterLink& link : each->routers)
      if (link.mac == router_mac)
        return !turns_on(option_in(row_of("Logical_Router", link.router), "dynamic-routing")) &&
               !link.has_in_subnet(destination) && !link.has_in_subnet(source);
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

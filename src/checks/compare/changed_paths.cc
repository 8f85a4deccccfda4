#include "checks/compare/changed_paths.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/probes/host.h"
#include "checks/testbed/adapt.h"
#include "engine/checking/live_rows.h"
#include "network/filters.h"
#include "network/ports.h"

namespace kiln::checks {
namespace {

/// The ports that are in a group in only one version.
std::set<Uuid> regrouped_ports(const Network& one, const Network& other) {
  const auto members_of = [](const Network& network) {
    std::set<std::pair<std::string, Uuid>> members;
    for (const auto& [uuid, row] : network.table("Port_Group"))
      for (const Uuid& port : ovsdb::column(row, "ports").as_uuids())
        members.emplace(text_in(row, "name"), port);
    return members;
  };
  std::vector<std::pair<std::string, Uuid>> differing;
  std::ranges::set_symmetric_difference(members_of(one), members_of(other), std::back_inserter(differing));
  std::set<Uuid> ports;
  for (const auto& [group, port] : differing) ports.insert(port);
  return ports;
}

/// Adds the rows that refer to one of these, in any number of steps.
void add_holders(const Network& network, std::set<Uuid>& rows) {
  std::multimap<Uuid, Uuid> holders;
  for (const auto& [name, table] : network.tables())
    for (const auto& [uuid, row] : table)
      for (const auto& [column, value] : row)
        for (const Uuid& held : value.as_uuids()) holders.emplace(held, uuid);
  for (std::vector<Uuid> open(rows.begin(), rows.end()); !open.empty();) {
    auto [at, end] = holders.equal_range(open.back());
    for (open.pop_back(); at != end; ++at)
      if (rows.insert(at->second).second) open.push_back(at->second);
  }
}

/// True if the rows are equal apart from these columns.
bool differ_only_in(ovsdb::Row one, ovsdb::Row other, std::initializer_list<const char*> columns) {
  for (const char* const name : columns) one[name] = other[name] = {};
  return one == other;
}

/// True if a port of the first switch is not on the second, although the second's network has it.
bool has_moved_port(const ovsdb::Row& one, const ovsdb::Row& other, const Network& of_other) {
  const std::vector<Uuid> listed = ovsdb::column(other, "ports").as_uuids();
  const std::set<Uuid> kept(listed.begin(), listed.end());
  return std::ranges::any_of(ovsdb::column(one, "ports").as_uuids(), [&](const Uuid& port) {
    return !kept.contains(port) && of_other.table("Logical_Switch_Port").contains(port);
  });
}

/// True if the port has no effect on packets that are neither from nor for one of its addresses.
bool keeps_to_itself(const Port& port, const Network& network) {
  const network::Row& row = *network.model().find(catalog::logical_switch_port(), port.uuid);
  const Switch& on = network.switches().at(port.on);
  const auto shares_mac = [&](const Port* other) {
    return other != &port &&
           std::ranges::any_of(port.macs, [&](Mac mac) { return other->macs.contains(mac); });
  };
  return row.text("type").empty() && !row.is_set("parent-name") && port.is_secured &&
         port.allowed.size() == port.derived.size() && on.localnets.empty() &&
         std::ranges::count(address_entries(row), "unknown") == 0 &&
         std::ranges::none_of(on.hosts, shares_mac) &&
         std::ranges::none_of(port.macs, [&](Mac mac) { return network.is_router_mac(mac); });
}

/// The ports of `one` that keep to themselves, also in `other` if they are there.
std::map<Uuid, const Port*> plain_ports(const Network& one, const Network& other,
                                        const std::set<Uuid>& among) {
  std::map<Uuid, const Port*> found;
  for (const auto& [label, port] : one.ports()) {
    if (!among.contains(port.uuid) || !keeps_to_itself(port, one)) continue;
    const auto same = other.ports().find(label);
    if (same == other.ports().end() ? !other.table("Logical_Switch_Port").contains(port.uuid)
                                    : same->second.uuid == port.uuid && keeps_to_itself(same->second, other))
      found[port.uuid] = &port;
  }
  return found;
}

/// True if a load balancer has the same VIPs, and only their backends differ.
bool has_only_other_backends(const ovsdb::Row& one, const ovsdb::Row& other) {
  return differ_only_in(one, other, {"vips", "ip_port_mappings"}) &&
         std::ranges::equal(std::views::keys(ovsdb::column(one, "vips").as_string_map()),
                            std::views::keys(ovsdb::column(other, "vips").as_string_map()));
}

bool has_same_backend(const Network& other, const Translation& vip, const Via& backend) {
  return std::ranges::any_of(other.translations_to(backend.ip), [&](const Translation* same) {
    return same->row->uuid == vip.row->uuid && same->outer == vip.outer &&
           std::ranges::count(same->inner, backend) > 0;
  });
}

/// Adds the rows that name one of these ports. They depend on whether it exists, and where it is bound.
void add_rows_naming(const Network& network, const std::set<std::string>& ports, std::set<Uuid>& rows) {
  const auto add = [&](const char* table, const auto& names_in) {
    for (const auto& [uuid, row] : network.table(table))
      for (const std::string& name : names_in(row))
        if (ports.contains(name)) rows.insert(uuid);
  };
  add("NAT", [](const ovsdb::Row& row) { return ovsdb::column(row, "logical_port").as_strings(); });
  add("Forwarding_Group",
      [](const ovsdb::Row& row) { return ovsdb::column(row, "child_port").as_strings(); });
  for (const network::Row& port : network.model().all(catalog::logical_switch_port()))
    for (const network::Row* const parent : virtual_parents(network.model(), port))
      if (ports.contains(parent->name())) rows.insert(port.uuid);
  add("Load_Balancer", [](const ovsdb::Row& row) {
    std::vector<std::string> names;
    for (const auto& [backend, text] : ovsdb::column(row, "ip_port_mappings").as_string_map())
      names.push_back(network::read_backend_mapping(text).port);
    return names;
  });
}

/// The names of the switch ports that are added, removed or changed.
std::set<std::string> names_of_changed_ports(const Network& one, const Network& other) {
  std::set<std::string> names;
  for (const auto& [first, second] : {std::pair(&one, &other), std::pair(&other, &one)}) {
    const ovsdb::Table& others = second->table("Logical_Switch_Port");
    for (const auto& [uuid, row] : first->table("Logical_Switch_Port"))
      if (const auto same = others.find(uuid); same == others.end() || same->second != row)
        names.insert(text_in(row, "name"));
  }
  return names;
}

/// What the ACLs of a switch decide for all its packets: whether there are any, whether it tracks connections
/// or exempts some from that, and how many tiers each stage has.
std::set<std::string> traits_of(const std::vector<const network::Row*>& acls) {
  std::set<std::string> traits;
  for (const network::Row* const acl : acls) {
    const network::Rank rank = network::rank_of(*acl);
    const std::string& action = acl->text("action");
    traits.insert({fmt::format("{} {}", std::to_underlying(rank.stage), rank.tier),
                   action.starts_with("allow-") ? action : ""});
  }
  return traits;
}

/// What decides whether OVN accepts a rule that names this group or set, and does not ignore all of it.
struct Definition {
  bool exists = false;
  std::set<Uuid> switches = {};  ///< a group exists only where it has a port
  std::set<int> widths = {};     ///< of the elements of a set, which must fit the field; 0 for an invalid one
};

Definition definition_of(const match::Constant& constant, const Analysis& analysis) {
  const network::Model& model = analysis.network.model();
  Definition found;
  if (constant.kind == match::Constant::Kind::port_group) {
    const network::Row* const group = model.named(catalog::port_group(), constant.name);
    if (group == nullptr) return found;
    for (const network::Row* const on : model.switches_of(*group)) found.switches.insert(on->uuid);
  } else if (const network::Row* const set = model.named(catalog::address_set(), constant.name)) {
    for (const std::string& text : network::address_entries(*set))
      found.widths.insert(parse_address_pattern(text).value_or(AddressPattern{}).width);
  } else {
    const std::optional<match::GroupSet> of_group = match::group_set_named(constant.name);
    if (!of_group || model.named(catalog::port_group(), of_group->group) == nullptr) return found;
    if (!analysis.rules.matcher().address_set(constant.name).empty())
      found.widths = {Ip{of_group->v6}.width()};
  }
  found.exists = true;
  return found;
}

std::set<std::pair<Number, Number>> elements_of(const std::string& set, const Analysis& analysis) {
  std::set<std::pair<Number, Number>> elements;
  for (const Pattern& pattern : analysis.rules.matcher().address_set(set))
    elements.emplace(pattern.value & pattern.mask, pattern.mask);
  return elements;
}

}  // namespace

bool have_other_chassis(const Versions<const Network*>& networks, const std::set<std::string>& down) {
  const Chassis before(*networks.before, down);
  const Chassis after(*networks.after, down);
  return !before.is_equipped_like(after) ||
         std::ranges::any_of(chassis_named_in(networks.after->tables()), [&](const std::string& name) {
           return !name.empty() && (before.is_up(name) != after.is_up(name) ||
                                    before.is_unknown(name) != after.is_unknown(name));
         });
}

ChangedPaths::ChangedPaths(const Versions<const Analysis*>& analyses, const std::set<std::string>& down,
                           bool everything)
    : analyses_(analyses),
      everything_(everything ||
                  have_other_chassis({&analyses.before->network, &analyses.after->network}, down) ||
                  global_options(analyses.before->network.tables()) !=
                      global_options(analyses.after->network.tables())) {
  for (const auto& [one, other] :
       {std::pair(analyses.before, analyses.after), std::pair(analyses.after, analyses.before)}) {
    add_rows(one->network, other->network);
    add_acls(*one, *other);
    add_hosts(one->network, other->network);
    add_rules(*one, *other);
  }
  add_containers(analyses.before->network);
  add_containers(analyses.after->network);
  // A switch answers ARP for the addresses of its routers.
  const std::set<Uuid> changed = datapaths_;
  for (const Analysis* const analysis : {analyses.before, analyses.after})
    for (const auto& [uuid, each] : analysis->network.switches())
      if (std::ranges::any_of(each.routers,
                              [&](const RouterLink& link) { return changed.contains(link.router); }))
        datapaths_.insert(uuid);
  is_confined_ = !everything_ && find_changed_subnets(analyses.before->network) &&
                 find_changed_subnets(analyses.after->network);
}

/// Returns false if a path may meet a change without an end on a changed switch, or with a changed address.
bool ChangedPaths::find_changed_subnets(const Network& network) {
  std::set<Uuid> changed = datapaths_;
  changed.insert(with_other_acls_.begin(), with_other_acls_.end());
  for (const Uuid& uuid : changed) {
    if (network.table("Logical_Router").contains(uuid)) return false;
    const auto on = network.switches().find(uuid);
    if (on == network.switches().end()) continue;
    if (!on->second.localnets.empty() || on->second.routers.size() > 1) return false;
    for (const RouterLink& link : on->second.routers)
      subnets_.insert(link.networks.begin(), link.networks.end());
  }
  const auto is_met = [&](const Ip& ip) {
    return has_changed_address(ip) ||
           std::ranges::any_of(subnets_, [&](const Prefix& subnet) { return subnet.contains(ip); });
  };
  const network::Model& model = network.model();
  // A route may name its port and no next hop, and the source of a request may be translated to any address.
  const auto may_lead_anywhere = [&](const network::Row& row) {
    const network::Row* const port = model.named(catalog::logical_router_port(), row.text("output-port"));
    return row.is_set("output-port") && (port == nullptr || std::ranges::any_of(ips_of(*port), is_met));
  };
  const auto is_met_source = [&](const network::Row& row) {
    const std::optional<network::NatRule> nat = read_nat(row);
    return nat && is_met(nat->external);
  };
  const auto has_changed_router = [&](const network::Row& port) {
    return std::ranges::any_of(ips_of(port), [&](const Ip& ip) { return has_changed_address(ip); });
  };
  const auto forces_source = [](const network::Row& router) {
    return !router.option("lb_force_snat_ip").empty() || !router.option("dnat_force_snat_ip").empty();
  };
  const auto has_other_route = [&](const auto& named) {
    return std::ranges::any_of(named.second.addresses, [&](const HostAddress& address) {
      return std::ranges::any_of(
          address.routes.value_or(std::vector<HostRoute>()),
          [&](const HostRoute& route) { return route.gateway && has_changed_address(*route.gateway); });
    });
  };
  return std::ranges::none_of(network.routes(), is_met, &Route::next_hop) &&
         std::ranges::none_of(model.all(catalog::static_route()), may_lead_anywhere) &&
         std::ranges::none_of(model.all(catalog::router_policy()), may_lead_anywhere) &&
         std::ranges::none_of(model.all(catalog::nat()), is_met_source) &&
         std::ranges::none_of(model.all(catalog::logical_router_port()), has_changed_router) &&
         std::ranges::none_of(model.all(catalog::logical_router()), forces_source) &&
         std::ranges::none_of(network.translations(), is_met, &Translation::hairpin_source) &&
         std::ranges::none_of(network.ports(), has_other_route);
}

bool ChangedPaths::has_changed_address(const Ip& ip) const {
  return std::ranges::any_of(addresses_,
                             [&](const auto& one) { return (ip.value & one.second) == one.first; });
}

bool ChangedPaths::may_reach(const End& end) const {
  if (!is_confined_) return true;
  const auto [known, is_new] = reached_.try_emplace(end);
  if (!is_new) return known->second;
  std::vector<Ip> addresses{end.ip};
  bool is_near = has_changed_end(end);
  for (const Analysis* const analysis : {analyses_.before, analyses_.after}) {
    const Network& network = analysis->network;
    // The other backends of a VIP are on the paths to this one.
    for (std::size_t at = 0; at < addresses.size(); ++at) {
      std::vector<Ip> next;
      for (const Translation* const translation : network.translations_to(addresses[at]))
        next.push_back(translation->outer.ip);
      for (const Translation* const translation : network.translations_of(addresses[at])) {
        for (const Via& inner : translation->inner) next.push_back(inner.ip);
        if (translation->has_health_check(network.model()))
          for (const auto& [backend, text] : translation->row->map("ip-port-mappings"))
            next.push_back(network::read_backend_mapping(text).source.value_or(end.ip));
      }
      for (const Ip& ip : next)
        if (std::ranges::count(addresses, ip) == 0) addresses.push_back(ip);
    }
    const auto port = network.ports().find(end.port);
    is_near = is_near || (port != network.ports().end() && is_changed(port->second.on));
  }
  return known->second = is_near || std::ranges::any_of(addresses, [&](const Ip& ip) {
                           return has_changed_address(ip) ||
                                  std::ranges::any_of(
                                      subnets_, [&](const Prefix& subnet) { return subnet.contains(ip); });
                         });
}

void ChangedPaths::add_address(const Ip& ip) {
  addresses_.emplace(ip.value, ~Number{0});
}

/// Takes out of `changed` the ports and load balancers that matter only for their own addresses.
void ChangedPaths::add_rows_by_address(const Network& one, const Network& other, std::set<Uuid>& changed) {
  for (const auto& [uuid, port] : plain_ports(one, other, changed)) {
    changed.erase(uuid);
    by_address_.insert(port->on);
    for (const HostAddress& address : port->addresses) add_address(address.ip);
    for (const HostAddress& address : port->derived) add_address(address.ip);
    if (port->link_local) add_address(*port->link_local);
  }
  const ovsdb::Table& balancers = other.table("Load_Balancer");
  std::set<Uuid> with_other_backends;
  for (const auto& [uuid, row] : one.table("Load_Balancer"))
    if (changed.contains(uuid) && balancers.contains(uuid) &&
        has_only_other_backends(row, balancers.at(uuid)) && option_in(row, "template").empty())
      with_other_backends.insert(uuid);
  for (const Translation& translation : one.translations()) {
    if (!with_other_backends.contains(translation.row->uuid)) continue;
    changed.erase(translation.row->uuid);
    by_address_.insert(translation.datapaths().begin(), translation.datapaths().end());
    add_address(translation.outer.ip);
    for (const Via& inner : translation.inner)
      if (!has_same_backend(other, translation, inner)) add_address(inner.ip);
  }
}

/// The switch of a monitored backend answers ARP for the source address of the health check.
void ChangedPaths::add_monitors(const Network& one, const Network& other, std::set<Uuid> changed) {
  add_holders(one, changed);
  const network::Model& model = one.model();
  for (const Translation& vip : one.translations()) {
    const auto is_applied_alike = [&](const Translation* same) {
      return same->row->uuid == vip.row->uuid && same->datapaths() == vip.datapaths();
    };
    if (vip.is_nat() || (!changed.contains(vip.row->uuid) &&
                         std::ranges::any_of(other.translations_of(vip.outer.ip), is_applied_alike)))
      continue;
    for (const auto& [backend, text] : ovsdb::column(*vip.row->columns, "ip_port_mappings").as_string_map()) {
      const network::BackendMapping mapping = network::read_backend_mapping(text);
      const network::Row* const port = model.named(catalog::logical_switch_port(), mapping.port);
      if (port == nullptr || !mapping.source) continue;
      by_address_.insert(port->parent->uuid);
      add_address(*mapping.source);
    }
  }
}

void ChangedPaths::add_rows(const Network& one, const Network& other) {
  std::set<Uuid> changed = regrouped_ports(one, other);
  for (const auto& [name, table] : one.tables())
    for (const auto& [uuid, row] : table) {
      // No probe of a connection is a DNS query.
      if (name == "NB_Global" || name == "DNS" || name == "ACL") continue;
      // A port that is added or removed is a change of its own.
      if (const auto same = other.table(name).find(uuid);
          same != other.table(name).end() &&
          (same->second == row ||
           (name == "Logical_Switch" && differ_only_in(same->second, row, {"ports", "acls"}) &&
            !has_moved_port(row, same->second, other))))
        continue;
      changed.insert(uuid);
      everything_ =
          everything_ || std::ranges::none_of(engine::kLogicalTables, [&](const engine::LogicalTable& each) {
            return each.name == name && each.is_local;
          });
    }
  add_rows_naming(one, names_of_changed_ports(one, other), changed);
  add_monitors(one, other, changed);
  add_rows_by_address(one, other, changed);
  add_holders(one, changed);
  for (const char* const table : {"Logical_Switch", "Logical_Router"})
    for (const auto& [uuid, row] : one.table(table))
      if (changed.contains(uuid)) datapaths_.insert(uuid);
}

void ChangedPaths::add_acls(const Analysis& one, const Analysis& other) {
  std::map<Uuid, std::vector<const network::Row*>> others;
  for (auto& [on, acls] : acls_by_switch(other.network.model())) others[on->uuid] = std::move(acls);
  for (const auto& [on, acls] : acls_by_switch(one.network.model())) {
    std::map<Uuid, const network::Row*> same;
    for (const network::Row* const acl : others[on->uuid]) same[acl->uuid] = acl;
    if (traits_of(acls) != traits_of(others[on->uuid])) datapaths_.insert(on->uuid);
    for (const network::Row* const acl : acls) {
      if (same.contains(acl->uuid) && *same.at(acl->uuid)->columns == *acl->columns) continue;
      with_other_acls_.insert(on->uuid);
      // kiln may fail to parse a match that OVN accepts.
      if (const auto rule = one.rules.all().find(acl->uuid); rule == one.rules.all().end())
        datapaths_.insert(on->uuid);
      else
        acls_[&one][on->uuid].push_back(&rule->second);
    }
  }
}

bool ChangedPaths::meets_changed_acl(const PairPath& path, const Analysis& analysis) const {
  // The health checks of a backend have addresses of their own.
  for (const Course& course : path.courses())
    if (std::ranges::any_of(course.datapaths,
                            [&](const Uuid& on) { return is_changed(on) || by_address_.contains(on); }) &&
        !monitored_vips(course, analysis.network).empty())
      return true;
  const auto changed = acls_.find(&analysis);
  if (changed == acls_.end()) return false;
  for (const Course& course : path.courses())
    for (const Uuid& on : course.datapaths)
      if (const auto rules = changed->second.find(on);
          rules != changed->second.end() &&
          std::ranges::any_of(rules->second, [&](const Rule* rule) { return path.may_match(*rule); }))
        return true;
  return false;
}

void ChangedPaths::add_hosts(const Network& one, const Network& other) {
  for (const auto& [label, port] : one.ports()) {
    const auto same = other.ports().find(label);
    const bool remains = same != other.ports().end();
    // add_rows() has dealt with a port whose row is added, removed or changed.
    const bool has_same_row =
        other.table("Logical_Switch_Port").contains(port.uuid) &&
        one.table("Logical_Switch_Port").at(port.uuid) == other.table("Logical_Switch_Port").at(port.uuid);
    const bool has_same_host = remains && port.has_same_host(same->second);
    if (has_same_row && !has_same_host) datapaths_.insert(port.on);
    if (!has_same_row || !has_same_host || port.groups != same->second.groups ||
        port.workload != same->second.workload)
      changed_ports_.insert(label);
  }
}

/// A container is bound where its parent is, which is often on another switch.
void ChangedPaths::add_containers(const Network& network) {
  const network::Model& model = network.model();
  for (const auto& [label, port] : network.ports()) {
    const std::string& name = model.find(catalog::logical_switch_port(), port.uuid)->text("parent-name");
    if (const network::Row* const parent = model.named(catalog::logical_switch_port(), name);
        parent != nullptr && changed_ports_.contains(network.name_of(parent->kind->table, parent->uuid).name))
      datapaths_.insert(port.on);
  }
}

/// A rule can change with the groups and address sets that it names.
void ChangedPaths::add_rules(const Analysis& one, const Analysis& other) {
  using Kind = match::Constant::Kind;
  std::map<std::string, bool> has_changed;
  const auto differs = [&](const std::string& set) {
    const auto [known, is_new] = has_changed.try_emplace(set);
    if (!is_new) return known->second;
    std::vector<std::pair<Number, Number>> differing;
    std::ranges::set_symmetric_difference(elements_of(set, one), elements_of(set, other),
                                          std::back_inserter(differing));
    addresses_.insert(differing.begin(), differing.end());
    return known->second = !differing.empty();
  };
  std::map<std::pair<Kind, std::string>, Versions<Definition>> definitions;
  const auto add_constant = [&](const Rule& rule, const match::Leaf& leaf, const match::Constant& constant) {
    const auto [known, is_new] = definitions.try_emplace({constant.kind, constant.name});
    if (is_new) known->second = {definition_of(constant, one), definition_of(constant, other)};
    const auto& [own, others] = known->second;
    for (const Uuid& on : rule.datapaths)
      if (own.exists != others.exists || own.widths != others.widths ||
          own.switches.contains(on) != others.switches.contains(on))
        datapaths_.insert(on);
    if (constant.kind == Kind::address_set && differs(constant.name))
      (!(tests_address(leaf) || leaf.field == "arp.tpa") || leaf.bits ? datapaths_ : by_address_)
          .insert(rule.datapaths.begin(), rule.datapaths.end());
  };
  for (const auto& [uuid, rule] : one.rules.all()) {
    // That depends on where a port is bound, which many rows decide.
    if (text_in(one.network.table(rule.table).at(uuid), "match").contains("is_chassis_resident"))
      datapaths_.insert(rule.datapaths.begin(), rule.datapaths.end());
    // That depends on the chains of all routers.
    if (const auto same = other.rules.all().find(uuid);
        same != other.rules.all().end() && same->second.jumps_to_other_router != rule.jumps_to_other_router)
      datapaths_.insert(rule.datapaths.begin(), rule.datapaths.end());
    for (const match::Leaf& leaf : rule.leaves)
      for (const match::Constant& constant : leaf.constants)
        if (constant.kind == Kind::address_set || constant.kind == Kind::port_group)
          add_constant(rule, leaf, constant);
  }
}

bool ChangedPaths::touches(const Course& course) const {
  return touches_more_than_acls(course) || std::ranges::any_of(course.datapaths, [&](const Uuid& uuid) {
           return with_other_acls_.contains(uuid);
         });
}

bool ChangedPaths::touches_more_than_acls(const Course& course) const {
  const auto passes = [&](const std::set<Uuid>& some) {
    return std::ranges::any_of(course.datapaths, [&](const Uuid& uuid) { return some.contains(uuid); });
  };
  const auto has_changed = [&](const Ip& ip) { return has_changed_address(ip); };
  return course.is_cut_short || passes(datapaths_) ||
         (passes(by_address_) && (std::ranges::any_of(course.sources, has_changed) ||
                                  std::ranges::any_of(course.neighbours, has_changed) ||
                                  std::ranges::any_of(course.destinations, has_changed, &Via::ip)));
}

/// A path need not reach the rows that make its target what it is.
bool ChangedPaths::has_changed_end(const End& end) const {
  const Network& before = analyses_.before->network;
  const Network& after = analyses_.after->network;
  const auto is_same = [](const Translation* one, const Translation* other) {
    return one->row->uuid == other->row->uuid && one->outer == other->outer &&
           one->protocol == other->protocol;
  };
  if (!end.port.empty()) return changed_ports_.contains(end.port);
  return before.is_outside(end.ip) != after.is_outside(end.ip) ||
         !std::ranges::equal(before.translations_of(end.ip), after.translations_of(end.ip), is_same);
}

bool ChangedPaths::has(const PairPath& before, const PairPath& after) const {
  // Rows elsewhere decide who answers on a physical network, and where the physical routers deliver.
  const auto is_unchanged = [&](const Course& one, const Course& other) {
    return !touches_more_than_acls(one) && !touches_more_than_acls(other) &&
           one.datapaths == other.datapaths && one.endings == other.endings &&
           one.open.size() == other.open.size() && one.unassigned == other.unassigned;
  };
  const Probe& probe = before.probe();
  return everything_ || probe != after.probe() || has_changed_end(probe.from) || has_changed_end(probe.to) ||
         (probe.via && has_changed_end({"", probe.via->ip})) ||
         !std::ranges::equal(before.courses(), after.courses(), is_unchanged) ||
         meets_changed_acl(before, *analyses_.before) || meets_changed_acl(after, *analyses_.after);
}

bool ChangedPaths::has(const PairPath& before) const {
  const std::map<std::string, Port>& ports = analyses_.after->network.ports();
  const auto remains = [&](const End& end) {
    return end.port.empty() || (ports.contains(end.port) && ports.at(end.port).address(end.ip));
  };
  const Probe& probe = before.probe();
  return everything_ || !remains(probe.from) || !remains(probe.to) ||
         has(before, PairPath(*analyses_.after, probe));
}

bool ChangedPaths::is_near(const EndVersions& host) const {
  const auto has_changed = [&](const std::optional<End>& end, const Network& network) {
    if (!addresses_.empty() && (!end || may_reach(*end))) return true;
    if (!end || end->port.empty()) return !datapaths_.empty() || !with_other_acls_.empty();
    if (changed_ports_.contains(end->port)) return true;
    return is_changed(network.ports().at(end->port).on);
  };
  // A DHCP request is from the first address to the last.
  return everything_ || has_changed_address({false, 0}) || has_changed_address({false, 0xffffffff}) ||
         has_changed(host.before, analyses_.before->network) ||
         has_changed(host.after, analyses_.after->network);
}

}  // namespace kiln::checks

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/address_pool.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "network/host_settings.h"
#include "network/losses/comparison.h"
#include "network/ports.h"

// A running guest holds its MAC address, its IP addresses and its gateway, and its interface holds the name
// of its port. It does not notice when a plan changes one of them.

namespace kiln::network {
namespace {

std::string quoted_ips(const std::vector<Ip>& ips) {
  std::vector<std::string> texts;
  texts.reserve(ips.size());
  for (const Ip& ip : ips) texts.push_back('"' + ip.text() + '"');
  return texts.size() == 1 ? texts.front() : '[' + join(texts, ", ") + ']';
}

std::string to_keep(const char* key, const std::string& value, const Row& now) {
  return now.spec() == nullptr
             ? ""
             : fmt::format("to keep it, set {} = {} in {} {}", key, value, now.kind->one, now.label());
}

/// `ranges` is such as "10.0.0.2 10.0.0.5..10.0.0.9".
bool is_in_ranges(const Ip& ip, const std::string& ranges) {
  return std::ranges::any_of(words_of(ranges), [&](const std::string& word) {
    const std::optional<IpRange> range = IpRange::parse(word);
    return range && range->contains(ip);
  });
}

bool may_send_as(const Row& port, Mac mac) {
  const std::vector<std::string> entries = port.value("port-security").as_strings();
  return entries.empty() || std::ranges::any_of(entries, [&](const std::string& entry) {
           return parse_mac(entry.substr(0, entry.find_first_of(" ,"))) == mac;
         });
}

bool may_send_from(const Row& port, const Prefix& network) {
  const std::optional<std::vector<Prefix>> allowed = allowed_networks(port);
  return !allowed || std::ranges::any_of(*allowed, [&](const Prefix& one) { return one.includes(network); });
}

/// True if port security drops what the port sends from its own addresses, as after an edit of one column.
bool is_muted(const Row& port) {
  const std::vector<Ip> ips = ips_of(port);
  const std::optional<Mac> mac = parse_mac(mac_of(port));
  return (mac && !may_send_as(port, *mac)) || (!ips.empty() && std::ranges::none_of(ips, [&](const Ip& ip) {
           return may_send_from(port, Prefix::of(ip));
         }));
}

/// The router ports that a guest on the switch can use.
std::vector<const Row*> routers_near(const Model& model, const Row& on) {
  std::vector<const Row*> ports;
  for (const Row* each : model.segment_of(on))
    for (const Link& link : model.links_of(*each))
      if (link.is_enabled()) ports.push_back(link.router_port);
  return ports;
}

/// The addresses of a router port in the networks of a guest's address.
std::vector<Ip> gateways_for(const Row& router_port, const Ip& guest) {
  std::vector<Ip> ips;
  for (const Prefix& network : networks_of(router_port))
    if (network.contains(guest)) ips.push_back(network.address);
  return ips;
}

/// Equal in two versions if the switch gives its ports the same.
std::vector<const void*> surroundings_of(const Model& model, const Row& on) {
  std::vector<const void*> rows;
  for (const Row* port : routers_near(model, on)) rows.push_back(port->columns);
  for (const Row* port : model.localnets_of(on)) rows.push_back(port->columns);
  return rows;
}

/// The hosts on the switches of one version.
class HostsOfVersion {
 public:
  explicit HostsOfVersion(const Model& model) : model_(model) {}
  SwitchHosts& near(const Row& port) {
    return hosts_.try_emplace(port.parent, model_, *port.parent).first->second;
  }

 private:
  const Model& model_;
  std::map<const Row*, SwitchHosts> hosts_;
};

/// The losses of one guest.
class GuestLosses {
 public:
  GuestLosses(Comparison& comparison, const Row& old, Guest guest)
      : to_(comparison), old_(old), guest_(std::move(guest)), now_(to_.next_port(old, guest_)) {}

  void add(HostsOfVersion& before, HostsOfVersion& after) {
    if (!keeps_binding() || is_muted(old_)) return;
    if (!guest_.is_readdressed) check_addresses();
    check_link();
    const std::vector<HostAddress> later = after.near(*now_).learned_addresses(*now_);
    for (const HostAddress& held : before.near(old_).learned_addresses(old_)) {
      auto next = std::ranges::find(later, held.ip, &HostAddress::ip);
      if (next == later.end())
        next = std::ranges::find(later, held.ip.v6, [](const HostAddress& one) { return one.ip.v6; });
      check_gateways(held, next == later.end() ? held : *next);
    }
    if (guest_.is_readdressed || to_.cut_off.contains(&old_)) return;
    check_setup();
    if (before.near(old_).learned_resolver(old_) && !after.near(*now_).learned_resolver(*now_))
      to_.lose(to_.port_subject(old_), "its resolver", "the switch offers none");
  }

 private:
  /// With `effect`, the loss is also an impact.
  void cut_off(std::string what, std::string cause, const std::string& fix = {}, const char* effect = nullptr,
               const Row* also = nullptr) {
    to_.cut_off.insert(&old_);
    to_.lose(old_, std::move(what), std::move(cause), also).fix = fix;
    if (effect != nullptr)
      to_.list(effect, "bound port",
               old_.name() + (guest_.chassis.empty() ? "" : " on " + guest_.chassis) +
                   (fix.empty() ? "" : " (" + fix + ')'));
  }

  bool may_be_bound_here() const {
    const std::vector<std::string> requested = split(now_->option("requested-chassis"), ',');
    if (requested.empty() || now_->option("requested-chassis") == old_.option("requested-chassis"))
      return true;
    const auto known = to_.after.environment.chassis.find(guest_.chassis);
    const std::string hostname = known == to_.after.environment.chassis.end() ? "" : known->second.hostname;
    const std::string own = guest_.chassis.empty() ? old_.option("requested-chassis") : guest_.chassis;
    return std::ranges::any_of(requested,
                               [&](const std::string& one) { return one == own || one == hostname; });
  }

  std::string rename_advice() const {
    if (!to_.creates(*old_.kind)) return "";
    const bool has_new_switch = to_.later(*old_.parent) == nullptr && to_.creates(*old_.parent->kind);
    return fmt::format(
        "if it is only renamed, set name = \"{}\" in the new port{}", old_.name(),
        has_new_switch ? ", and moved = \"" + old_.parent->label() + "\" in the new switch" : "");
  }

  bool keeps_virtual_parents() const {
    const std::vector<std::string> remaining = split(now_->option("virtual-parents"), ',');
    const auto stays = [&](const std::string& name) {
      const Row* const parent = to_.before.model.named(*old_.kind, name);
      const std::optional<Guest> guest = parent == nullptr ? std::nullopt : to_.guest_on(*parent);
      const Row* const next =
          guest && guest->chassis == guest_.chassis ? to_.next_port(*parent, *guest) : nullptr;
      return next == nullptr || std::ranges::count(remaining, next->name()) > 0;
    };
    return now_->option("virtual-ip") == old_.option("virtual-ip") &&
           std::ranges::all_of(split(old_.option("virtual-parents"), ','), stays);
  }

  bool keeps_binding() {
    constexpr const char* kBinding = "its binding";
    if (const Row* same = to_.later(old_); now_ == nullptr && same == nullptr)
      cut_off(kBinding, "the plan deletes the port", rename_advice(), "the plan deletes");
    else if (same != nullptr && same != now_)
      cut_off(kBinding,
              fmt::format("its interface has the name {}, and the plan renames the port to {}", old_.name(),
                          same->name()),
              to_keep("name", '"' + old_.name() + '"', *same), "the plan renames, and so disconnects,");
    else if (!now_->flag("enabled"))
      cut_off(kBinding, "the plan disables the port");
    else if (now_->text("type") != old_.text("type") ||
             now_->text("parent-name") != old_.text("parent-name") ||
             (old_.is_set("parent-name") && vlan_of(*now_) != vlan_of(old_)))
      cut_off(kBinding, "the plan changes the type, parent or tag of the port");
    else if (old_.text("type") == "virtual" && !keeps_virtual_parents())
      cut_off(kBinding, "the plan changes the virtual IP of the port, or removes a bound parent");
    else if (!may_be_bound_here())
      cut_off(kBinding, "only chassis " + now_->option("requested-chassis") + " may bind the port");
    return !to_.cut_off.contains(&old_);
  }

  bool is_outside_of_subnets(const Ip& ip) const {
    const RowSpec* const on = now_->parent->spec();
    return on != nullptr && !on->texts("subnet").empty() &&
           std::ranges::none_of(addresses_in_option(join(on->texts("subnet"), " ")),
                                [&](const Prefix& one) { return one.contains(ip); });
  }
  std::string subnet_advice() const {
    return "to keep it, leave its network in `subnet` of switch " + now_->parent->label();
  }

  /// The planned row still has what ovn-northd assigned, which it may now take back.
  std::vector<PortAddress> next_addresses() const {
    std::vector<PortAddress> listed = addresses_of(*now_);
    const std::string* const text = now_->column("dynamic_addresses").only_string();
    if (text == nullptr || !parse_mac(text->substr(0, text->find(' ')))) return listed;
    PortAddress assigned = listed.back();
    listed.pop_back();
    if (!is_dynamic(*now_)) return listed;
    if (!listed.empty() && listed.front().mac) assigned.mac = listed.front().mac;
    const auto setting = [](const Row& port, const char* key) {
      return port.parent->entry("other-config", key);
    };
    std::erase_if(assigned.ips, [&](const Prefix& one) {
      if (one.address.v6) return setting(old_, "ipv6_prefix") != setting(*now_, "ipv6_prefix");
      const std::optional<Prefix> subnet = Prefix::parse(setting(*now_, "subnet"));
      return !subnet || !subnet->contains(one.address) ||
             is_in_ranges(one.address, setting(*now_, "exclude_ips"));
    });
    listed.push_back(std::move(assigned));
    return listed;
  }

  void check_addresses() {
    const std::vector<PortAddress> listed = next_addresses();
    const bool takes_any = listed.empty() && std::ranges::count(address_entries(*now_), "unknown") > 0;
    const RowSpec* const spec = now_->spec();
    const auto advice = [&](const char* key, const std::string& value) {
      return spec == nullptr || spec->derives_mac || spec->places.has("mac") || listed.empty()
                 ? to_keep(key, value, *now_)
                 : fmt::format("to keep it, leave {} in `addresses` of port {}", value, now_->label());
    };
    if (const std::optional<Mac> mac = parse_mac(mac_of(old_));
        mac && ((!takes_any && std::ranges::count(listed, mac, &PortAddress::mac) == 0) ||
                !may_send_as(*now_, *mac)))
      cut_off("its MAC address " + mac_text(*mac), "the port no longer has it",
              advice("mac", '"' + mac_text(*mac) + '"'), "the plan changes the MAC address of");
    const std::vector<Ip> held = ips_of(old_);
    for (const Ip& ip : held) {
      const auto has_it = [&](const PortAddress& one) {
        return std::ranges::count(one.ips, ip, &Prefix::address) > 0;
      };
      if (!takes_any && std::ranges::none_of(listed, has_it))
        cut_off("its address " + ip.text(), "the port no longer has it",
                is_outside_of_subnets(ip) ? subnet_advice() : advice("ip", quoted_ips(held)),
                "the plan changes the IP address of");
    }
    std::vector<Prefix> used;
    std::ranges::transform(held, std::back_inserter(used), Prefix::of);
    for (const Prefix& network : allowed_networks(old_).value_or(used))
      if (!may_send_from(*now_, network))
        to_.lose(old_, "its address " + network.text(), "port security no longer allows it");
  }

  void check_link() {
    const Row& on = *old_.parent;
    const Row& next = *now_->parent;
    const std::set<std::string> remaining = physical_networks_of(to_.after.model, next);
    if (is_mapped(to_.before, on, guest_.chassis)) {
      for (const std::string& network : physical_networks_of(to_.before.model, on))
        if (!remaining.contains(network))
          to_.lose(
              old_, "its physical network " + network,
              remaining.empty() ? "its switch no longer has one" : "its switch is on " + *remaining.begin());
      if (!remaining.empty() && !is_mapped(to_.after, next, guest_.chassis))
        to_.lose(old_, "its link to other hosts", why_unmapped(to_.after, next, guest_.chassis));
    }
    if (next.uuid == on.uuid || guest_.is_readdressed || !remaining.empty() ||
        to_.moved_whole.contains({&on, &next}))
      return;
    for (const Row& other : to_.before.model.children(on, *old_.kind))
      if (const std::optional<Guest> neighbour = to_.guest_on(other))
        if (const Row* port = to_.next_port(other, *neighbour); port != nullptr && port->parent != &next)
          return cut_off("its neighbours",
                         "the port moves to " + next.subject() + ", without " + to_.port_subject(other));
    to_.moved_whole.emplace(&on, &next);
  }

  std::string gateway_advice(const std::vector<Ip>& ips, const Row* same) const {
    const Row& on = *now_->parent;
    if (to_.later(*old_.parent) == nullptr && to_.before.model.find(*on.kind, on.uuid) == nullptr)
      return to_keep("moved", '"' + old_.parent->label() + '"', on);
    if (same == nullptr && routers_near(to_.after.model, on).empty()) return "";
    if (is_outside_of_subnets(ips.front())) return subnet_advice();
    if (on.spec() != nullptr && on.spec()->places.has("subnet"))
      return to_keep("gateway", quoted_ips(ips), on);
    return same == nullptr ? ""
                           : fmt::format("to keep it, leave {} in `networks` of router port {}",
                                         quoted_ips(ips), same->label());
  }

  /// Returns false if the guest loses this gateway.
  bool check_router(const Row& router_port, const HostAddress& held, const HostAddress& next) {
    constexpr const char* kEffect = "the plan changes the gateway of";
    const std::vector<Ip> ips = gateways_for(router_port, held.ip);
    const std::string what = "its gateway " + ips.front().text();
    const std::vector<const Row*> routers = routers_near(to_.after.model, *now_->parent);
    const auto same = std::ranges::find_if(routers, [&](const Row* port) {
      return guest_.is_readdressed ? !gateways_for(*port, next.ip).empty()
                                   : std::ranges::count(gateways_for(*port, held.ip), ips.front()) > 0;
    });
    const auto has_address = [&](const Row* port) {
      return std::ranges::count(ips_of(*port), ips.front()) > 0;
    };
    if (same == routers.end() && !is_outside_of_subnets(held.ip) &&
        std::ranges::any_of(routers, has_address)) {
      cut_off(what, "that address will be in another subnet than " + held.ip.text(),
              "to keep it, leave both addresses in one subnet", kEffect, &router_port);
    } else if (same == routers.end()) {
      cut_off(what,
              routers.empty() ? now_->parent->subject() + " loses its router"
                              : "no router on its switch has that address",
              gateway_advice(ips_of(router_port), to_.later(router_port)), kEffect, &router_port);
    } else if (const std::string mac = mac_of(router_port); !guest_.is_readdressed && mac_of(**same) != mac) {
      cut_off(what, "the plan changes the MAC address of the gateway",
              (*same)->parent->uuid == router_port.parent->uuid && now_->parent->uuid != old_.parent->uuid
                  ? gateway_advice(ips, *same)
                  : to_keep("mac", '"' + mac + '"', **same),
              kEffect, &router_port);
    } else if ((*same)->parent->uuid != router_port.parent->uuid) {
      if (const auto lost = to_.lost_way(*router_port.parent, *(*same)->parent, {{held.ip.v6, 0}, 0},
                                         Comparison::Others::need_same_next_hop))
        to_.lose(old_, lost->what, "its switch gets another router: " + lost->cause, lost->port);
    }
    return same != routers.end();
  }

  void check_gateways(const HostAddress& held, const HostAddress& next) {
    const std::vector<HostRoute> routes = held.routes.value_or(std::vector<HostRoute>());
    for (const Row* port : routers_near(to_.before.model, *old_.parent)) {
      const std::vector<Ip> ips = gateways_for(*port, held.ip);
      const auto is_through_it = [&](const HostRoute& route) {
        return route.gateway && (std::ranges::count(ips, *route.gateway) > 0 ||
                                 route.gateway == link_local_of(parse_mac(mac_of(*port)).value_or(0)));
      };
      if (!ips.empty() && (!held.routes || std::ranges::any_of(routes, is_through_it)) &&
          !check_router(*port, held, next))
        return;
    }
    if (!next.routes || guest_.is_readdressed || to_.cut_off.contains(&old_)) return;
    for (const HostRoute& route : routes)
      if (route.gateway &&
          to_.old_ways.neighbour(*old_.parent, *route.gateway).kind != Neighbour::Kind::nobody &&
          std::ranges::none_of(*next.routes, [&](const HostRoute& one) {
            return one.gateway == route.gateway && one.prefix.includes(route.prefix);
          })) {
        if (route.prefix.length > 0)
          to_.lose(to_.port_subject(old_), "its route to " + route.prefix.text(), "it is no longer offered");
        else
          cut_off("its gateway " + route.gateway->text(), "it is no longer offered as the default route",
                  routers_near(to_.after.model, *now_->parent).empty()
                      ? to_keep("gateway", quoted_ips({*route.gateway}), *now_->parent)
                      : "",
                  "the plan changes the gateway of");
      }
  }

  /// Why the port gets no answer to DHCP, or "".
  std::string why_no_dhcp(const Version& version, const Row& port, bool v6) {
    if (!v6 && !port.parent->entry("other-config", "dhcp_relay_port").empty()) return "";
    const Row* options = version.model.reference(port, v6 ? "dhcpv6-options" : "dhcpv4-options");
    if (options == nullptr) return "the port has no DHCP options";
    const std::optional<Prefix> subnet = dhcp_offer(*options).subnet;
    if (std::ranges::none_of(ips_of(old_), [&](const Ip& ip) { return subnet && subnet->contains(ip); }))
      return "its address is outside of the subnet of its DHCP options";
    return to_.problem_of(version, *options);
  }

  void check_setup() {
    for (const bool v6 : {false, true})
      if (const std::string why = why_no_dhcp(to_.after, *now_, v6);
          !why.empty() && why_no_dhcp(to_.before, old_, v6).empty())
        to_.lose(old_, v6 ? "DHCPv6" : "DHCP", why);
    const auto advertises = [](const Model& model, const Row& port) {
      const std::vector<const Row*> routers = routers_near(model, *port.parent);
      return std::pair(!advertised_offer(model, *port.parent).routes.empty(),
                       std::ranges::any_of(routers, [](const Row* one) { return advertises_slaac(*one); }));
    };
    const auto [had_router, had_slaac] = advertises(to_.before.model, old_);
    const auto [has_router, has_slaac] = advertises(to_.after.model, *now_);
    if (had_router && !has_router)
      to_.lose(old_, "its router advertisements", "no router on its switch sends them");
    else if (had_slaac && !has_slaac)
      to_.lose(old_, "its SLAAC address", "the router advertisements no longer offer SLAAC");
  }

  Comparison& to_;
  const Row& old_;
  Guest guest_;
  const Row* now_;
};

}  // namespace

void add_port_losses(Comparison& comparison) {
  const Model& model = comparison.before.model;
  HostsOfVersion before(model);
  HostsOfVersion after(comparison.after.model);
  std::set<const Row*> segments;  // a router on one of their switches serves them all
  for (const Region* region : comparison.changed_regions())
    for (const Row* member : region->members)
      if (member->kind == &catalog::logical_switch()) segments.insert(model.segment_of(*member).front());
  for (const Row& on : model.all(catalog::logical_switch())) {
    if (!segments.contains(model.segment_of(on).front()) || !comparison.has_guest(on)) continue;
    const Row* now = comparison.later(on);
    const bool affects_all = comparison.have_chassis_changed() || now == nullptr ||
                             on.value("other-config") != now->value("other-config") ||
                             surroundings_of(model, on) != surroundings_of(comparison.after.model, *now);
    for (const Row& port : model.children(on, catalog::logical_switch_port()))
      if (affects_all || comparison.changed().contains(&port))
        if (std::optional<Guest> guest = comparison.guest_on(port))
          GuestLosses(comparison, port, std::move(*guest)).add(before, after);
  }
}

void add_node_losses(Comparison& comparison) {
  const Usage& usage = comparison.usage;
  if (usage.stopped.empty()) return;
  std::map<std::string, std::vector<const Row*>> ports;  // by node
  for (const Row& port : comparison.before.model.all(catalog::logical_switch_port()))
    if (const std::optional<Guest> guest = comparison.guest_on(port);
        guest && usage.stopped.contains(guest->chassis))
      ports[guest->chassis].push_back(&port);
  for (const auto& [node, bound] : ports) {
    const std::string start = usage.stopped.at(node) + ' ' + node + " disconnects";
    Loss& loss = comparison.lose("node/" + node, "its tunnels and its ability to bind ports", "");
    std::vector<std::string> names;
    for (const Row* port : bound) {
      names.push_back(comparison.port_subject(*port));
      comparison.list(start, "bound port",
                      port->name() + (port->manager() == Manager::configuration ? "" : " (unmanaged)"));
      if (usage.removed.contains(node)) loss.paths.push_back({port->uuid});
    }
    std::ranges::sort(names, natural_less);
    loss.cause = fmt::format("{} {}: {}", start, count_of(names.size(), "bound port", "bound ports"),
                             join(names, ", "));
  }
}

/// A name that is derived from the key of a port follows that key.
void add_name_losses(Comparison& comparison) {
  const auto addresses_for = [&](const Row& on, const std::string& name) {
    std::vector<Prefix> addresses;
    for (const Row* set : comparison.after.model.references(on, "dns-records"))
      std::ranges::copy(addresses_in_option(set->entry("records", name)), std::back_inserter(addresses));
    return addresses;
  };
  const auto keeps_records = [](const Row& old, const Row& now) {
    return now.columns == old.columns ||
           std::ranges::includes(now.value("records").pairs(), old.value("records").pairs());
  };
  const Model& model = comparison.before.model;
  for (const Row& on : model.all(catalog::logical_switch()))
    for (const Row* set : model.references(on, "dns-records")) {
      const Row* const same = comparison.later(*set);
      const Row* const next = comparison.later(on);
      const bool is_attached =
          same != nullptr && next != nullptr && next->value("dns-records") == on.value("dns-records");
      if ((is_attached && keeps_records(*set, *same)) || !comparison.has_guest(on)) continue;
      for (const auto& [name, value] : set->map("records"))
        for (const Prefix& address : addresses_in_option(value))
          for (const auto& [ip, old] : model.ports_in(Prefix::of(address.address))) {
            const std::optional<Guest> guest = old->parent == &on ? comparison.guest_on(*old) : std::nullopt;
            const Row* now =
                guest && !comparison.cut_off.contains(old) ? comparison.next_port(*old, *guest) : nullptr;
            if (now == nullptr || !addresses_for(*now->parent, name).empty()) continue;
            if (now->label() == old->label())
              comparison.lose(comparison.port_subject(*old), "its DNS name " + name,
                              "its switch no longer has that record");
            else if (std::ranges::count(comparison.found.renamed_names, name) == 0)
              comparison.found.renamed_names.push_back(name);
          }
    }
}

}  // namespace kiln::network

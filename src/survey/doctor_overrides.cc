#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/address.h"
#include "base/number.h"
#include "base/text.h"
#include "base/visible_text.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/works_parts.h"
#include "network/address_owners.h"
#include "network/gateways.h"
#include "network/ports.h"
#include "network/row.h"
#include "resources/nb/rows.h"
#include "rows/map_keys.h"
#include "survey/doctor_parts.h"

// The check `overrides`: unmanaged rows that take traffic away from a managed router or switch. A row that
// only adds something, such as a route to another network, is not reported.

namespace kiln::survey {
namespace {

bool is_managed_row(const network::Row& row) {
  return row.manager() != network::Manager::other;
}

bool is_managed_guest(const network::Row& port) {
  return is_managed_row(port) && port.flag("enabled") && port.column("up").as_bool() == true &&
         port.text("type").empty();
}

/// A key of `options` (ovn-nb(5)) that can take traffic from a row.
struct SteeringOption {
  const char* key;
  const char* effect;
  bool (*applies)(const std::string& value) = [](const std::string& value) { return value != "false"; };
};

const std::map<const RowKind*, std::vector<SteeringOption>>& steering_options() {
  static constexpr int kLeastIpv6Mtu = 1280;
  static const std::map<const RowKind*, std::vector<SteeringOption>> kOptions = {
      {&catalog::logical_router(),
       {{"chassis", "makes it a gateway router, which runs only on that chassis"},
        {"dnat_force_snat_ip", "changes the source of its DNAT traffic"},
        {"lb_force_snat_ip", "changes the source of its load balancers' traffic"},
        {"snat-ct-zone", "moves its SNAT connections to that conntrack zone"}}},
      {&catalog::logical_router_port(),
       {{"gateway_mtu", "refuses larger packets",
         [](const std::string& value) {
           return number_in<int>(value).value_or(kLeastIpv6Mtu) < kLeastIpv6Mtu;
         }},
        {"redirect-type", "sends its traffic to the gateway over the physical network",
         [](const std::string& value) { return value == "bridged"; }},
        {"requested-chassis", "binds it only on that chassis"},
        {"reside-on-redirect-chassis", "routes its traffic only on the gateway chassis"},
        {"route_table", "looks up the routes of its traffic in that table"}}},
      {&catalog::nat(), {{"stateless", "turns off connection tracking for it"}}},
      {&catalog::load_balancer(),
       {{"hairpin_snat_ip", "changes the source with which a backend reaches itself"},
        {"neighbor_responder", "stops routers from answering ARP requests for its VIPs",
         [](const std::string& value) { return value == "none"; }},
        {"skip_snat", "keeps the source of its traffic"},
        {"template", "makes OVN read its VIPs as templates"}}}};
  return kOptions;
}

class OverrideFinder {
 public:
  explicit OverrideFinder(const network::Model& model) : model_(model) {}

  Examination run() && {
    for (const network::Row& router : model_.all(catalog::logical_router())) {
      if (!is_managed_row(router) || (router.spec() != nullptr && router.spec()->flag("partly-managed")))
        continue;
      find_policies(router);
      find_routes(router);
      find_translations(router);
      find_restrictions(router, catalog::nat(),
                        {"allowed-ext-ips", "exempted-ext-ips", "match", "external-port-range"});
      find_restrictions(router, catalog::static_route(), {"route-table", "bfd"});
      find_load_balancers(router);
      find_router_ports(router);
      check_options(router);
      for (const RowKind* kind : {&catalog::logical_router_port(), &catalog::nat()})
        for (const network::Row& row : model_.children(router, *kind)) check_options(row);
    }
    for (const network::Row& on : model_.all(catalog::logical_switch())) {
      if (!is_managed_row(on)) continue;
      find_load_balancers(on);
      find_localnets(on);
      find_dns_records(on);
      for (const network::Row& qos : model_.children(on, catalog::qos()))
        if (!qos.column("bandwidth").empty())
          add(on, "qos_rules", qos, "limits the bandwidth of `" + qos.text("match") + '`');
    }
    for (const network::Row& balancer : model_.all(catalog::load_balancer())) check_options(balancer);
    for (const network::Row& binding : model_.all(catalog::static_mac_binding())) check_binding(binding);
    return std::move(found_);
  }

 private:
  void add(const network::Row& holder, const char* column, const network::Row& row,
           const std::string& effect) {
    if (is_managed_row(row) || row.is_meant()) return;
    found_.warn(visible_text(health::provider_subject(holder)),
                visible_text(fmt::format("an unmanaged {} {}", row.kind->one, effect)),
                fmt::format("run `ovn-nbctl remove {} {} {} {}`{}", holder.kind->table, holder.uuid.text(),
                            column, row.uuid.text(),
                            network::or_meant(fmt::format("{} {}", row.kind->table, row.uuid.text()))));
  }

  /// The plan leaves these columns alone unless the configuration sets them.
  void find_restrictions(const network::Row& router, const RowKind& kind,
                         const std::vector<std::string>& keys) {
    for (const network::Row& row : model_.children(router, kind)) {
      if (row.spec() == nullptr || row.is_meant()) continue;
      for (const std::string& key : keys)
        if (!row.value(key).empty() && row.value(key).as_string() != "" &&
            !network::Row(*row.spec()).is_set(key))
          found_.warn(visible_text(row.subject()),
                      "its `" + key + "` was set outside kiln, and limits the traffic that it applies to",
                      "clear that column, or add the key to the configuration" +
                          network::or_meant(fmt::format("{} {}", kind.table, row.uuid.text())));
    }
  }

  /// The plan keeps the keys of other tools.
  void check_options(const network::Row& row) {
    if (!is_managed_row(row) || row.value("options").empty() || row.is_meant()) return;
    const std::vector<std::string> own = split(rows::seen_note(*row.columns), ' ');
    for (const auto& [key, effect, applies] : steering_options().at(row.kind)) {
      const std::string& value = row.option(key);
      if (value.empty() || !applies(value) || std::ranges::count(own, std::string("options:") + key) > 0 ||
          (row.spec() != nullptr && !network::Row(*row.spec()).option(key).empty()))
        continue;
      // A router without a gateway port may get its gateway by hand.
      if (std::string_view(key) == "chassis" && !has_gateway_port(row)) continue;
      const std::string where = fmt::format("{} {}", row.kind->table, row.uuid.text());
      found_.warn(
          visible_text(health::provider_subject(row)),
          fmt::format("options:{}={} was set outside kiln, and {}", key, visible_text(value), effect),
          fmt::format("run `ovn-nbctl remove {} options {}`{}", where, key, network::or_meant(where)));
    }
  }

  bool has_gateway_port(const network::Row& router) const {
    return std::ranges::any_of(
        model_.children(router, catalog::logical_router_port()),
        [&](const network::Row& port) { return network::is_gateway_port(model_, port); });
  }

  void find_router_ports(const network::Row& router) {
    const auto ports = model_.children(router, catalog::logical_router_port());
    for (const network::Row& port : ports) {
      if (is_managed_row(port) || !port.flag("enabled")) continue;
      for (const Prefix& added : network::networks_of(port))
        for (const network::Row& other : ports)
          for (const Prefix& network : network::networks_of(other))
            if (is_managed_row(other) && network.includes(added))
              add(router, "ports", port,
                  fmt::format("`{}` ({}) takes traffic from the network {}", port.label(), added.text(),
                              network.network().text()));
    }
  }

  void find_localnets(const network::Row& on) {
    const std::vector<const network::Row*>& localnets = model_.localnets_of(on);
    // Without a managed guest, the switch may just be a handle for what others attach to it.
    if (localnets.empty() ||
        std::ranges::any_of(localnets, [](const network::Row* port) { return is_managed_row(*port); }) ||
        std::ranges::none_of(model_.children(on, catalog::logical_switch_port()), is_managed_guest))
      return;
    add(on, "ports", *localnets.front(),
        fmt::format("`{}` sends the traffic between its chassis to physnet {} instead of the tunnels",
                    localnets.front()->label(), network::physnet_of(*localnets.front())));
  }

  void find_dns_records(const network::Row& on) {
    const std::vector<const network::Row*> sets = model_.references(on, "dns-records");
    for (const network::Row* set : sets) {
      if (is_managed_row(*set)) continue;
      for (const auto& [name, addresses] : set->map("records"))
        for (const network::Row* other : sets)
          if (const std::string& own = other->entry("records", name);
              is_managed_row(*other) && !own.empty() && own != addresses)
            add(on, "dns_records", *set,
                fmt::format("has {} for {}, but a managed one has {}", addresses, name, own));
    }
  }

  void find_policies(const network::Row& router) {
    for (const network::Row& policy : model_.children(router, catalog::router_policy()))
      if (const std::string& action = policy.text("action"); action == "drop" || action == "reroute")
        add(router, "policies", policy, action + "s `" + policy.text("match") + '`');
  }

  void find_routes(const network::Row& router) {
    std::vector<Prefix> managed;
    for (const network::Row& port : model_.children(router, catalog::logical_router_port()))
      for (const Prefix& network : network::networks_of(port)) managed.push_back(network.network());
    const auto routes = model_.children(router, catalog::static_route());
    for (const network::Row& route : routes)
      if (const auto prefix = Prefix::parse(route.text("ip-prefix")); prefix && is_managed_row(route))
        managed.push_back(*prefix);
    for (const network::Row& route : routes) {
      const auto prefix = Prefix::parse(route.text("ip-prefix"));
      if (!prefix || is_managed_row(route) || !route.text("route-table").empty()) continue;
      const auto shadowed = std::ranges::find_if(managed, [&](const Prefix& network) {
        return network.includes(*prefix) && (network.length > 0 || prefix->length <= 1);
      });
      if (route.text("nexthop") == "discard")
        add(router, "static_routes", route, "discards the traffic of " + prefix->text());
      else if (shadowed != managed.end())
        add(router, "static_routes", route,
            fmt::format("({} via {}) takes traffic from the route to {}", prefix->text(),
                        route.text("nexthop"), shadowed->text()));
    }
  }

  void find_translations(const network::Row& router) {
    const auto rules = model_.children(router, catalog::nat());
    for (const network::Row& rule : rules) {
      const auto inside = is_managed_row(rule) ? std::nullopt : Prefix::parse(rule.text("logical-ip"));
      const auto competes = [&](const network::Row& other) {
        const auto covered = is_managed_row(other) ? Prefix::parse(other.text("logical-ip")) : std::nullopt;
        if (!covered) return false;
        if (rule.text("external-ip") == other.text("external-ip")) return rule.text("type") != "snat";
        return rule.text("type") == "snat" ? covered->includes(*inside)
                                           : covered == inside && rule.text("type") != "dnat";
      };
      if (inside && std::ranges::any_of(rules, competes))
        add(router, "nat", rule,
            fmt::format("({} {} {}) competes with a managed one", rule.text("type"), rule.text("external-ip"),
                        rule.text("logical-ip")));
    }
  }

  void find_load_balancers(const network::Row& holder) {
    const std::vector<const network::Row*> balancers = model_.load_balancers_of(holder);
    for (const network::Row* balancer : balancers) {
      if (is_managed_row(*balancer)) continue;
      for (const auto& entry : balancer->map("vips")) {
        const auto serves_it = [&](const network::Row* other) {
          return is_managed_row(*other) &&
                 (other->text("protocol") == "udp") == (balancer->text("protocol") == "udp") &&
                 !other->entry("vips", entry.first).empty();
        };
        if (std::ranges::any_of(balancers, serves_it) || is_floating_ip(holder, entry.first) ||
            is_guest_address(holder, entry.first))
          add(holder, "load_balancer", *balancer,
              '`' + balancer->label() + "` takes the traffic for " + entry.first +
                  ", which a managed row serves");
      }
    }
  }

  /// True for the address of a managed port behind one of the holder's routers.
  bool is_guest_address(const network::Row& holder, const std::string& vip) {
    const auto endpoint = Endpoint::parse(vip);
    if (!endpoint) return false;
    if (!guest_switches_) {
      guest_switches_.emplace();
      for (const network::Row& port : model_.all(catalog::logical_switch_port()))
        if (is_managed_guest(port))
          for (const Ip& ip : network::ips_of(port)) guest_switches_->emplace(ip, port.parent);
    }
    const auto [first, end] = guest_switches_->equal_range(*Ip::parse(endpoint->address.text));
    for (auto on = first; on != end; ++on)
      for (const network::Link& link : model_.links_of(*on->second))
        for (const network::Link& own : model_.links_of(holder))
          if (on->second != &holder && &own.router() == &link.router()) return true;
    return false;
  }

  bool is_floating_ip(const network::Row& holder, const std::string& vip) const {
    const auto endpoint = Endpoint::parse(vip);
    if (!endpoint || holder.kind != &catalog::logical_router()) return false;
    const auto [first, end] = model_.nat_of(holder).equal_range(*Ip::parse(endpoint->address.text));
    return std::any_of(first, end, [](const auto& rule) {
      return is_managed_row(*rule.second) && rule.second->text("type") != "snat";
    });
  }

  void check_binding(const network::Row& binding) {
    const network::Row* port =
        model_.named(catalog::logical_router_port(), text_in(*binding.columns, "logical_port"));
    const auto ip = Ip::parse(binding.text("ip"));
    if (is_managed_row(binding) || port == nullptr || !is_managed_row(*port) || !ip) return;
    for (const network::Link& link : model_.links_of(*port->parent))
      if (const auto mac = link.router_port == port ? network::mac_for(model_, *link.on, *ip) : std::nullopt;
          mac && mac != parse_mac(binding.text("mac")))
        found_.warn(visible_text(health::provider_subject(*port)),
                    fmt::format("an unmanaged static MAC binding has {} for {}, whose port has {}",
                                visible_text(binding.text("mac")), ip->text(), mac_text(*mac)),
                    "run `ovn-nbctl destroy Static_MAC_Binding " + binding.uuid.text() + '`');
  }

  const network::Model& model_;
  std::optional<std::multimap<Ip, const network::Row*>> guest_switches_;  ///< built on first use
  Examination found_{"overrides", {}, {}};
};

}  // namespace

Examination examine_overrides(const Patient& patient) {
  return OverrideFinder(resources::live_model(patient.context)).run();
}

}  // namespace kiln::survey

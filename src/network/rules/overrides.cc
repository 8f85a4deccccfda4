#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/lower_case.h"
#include "base/number.h"
#include "base/option_flag.h"
#include "base/text.h"
#include "network/address_owners.h"
#include "network/gateways.h"
#include "network/rules.h"
#include "network/translations.h"
#include "rows/map_keys.h"

// Unmanaged rows that take traffic away from a managed router or switch. A row that
// only adds something, such as a route to another network, is not reported.

namespace kiln::network {
namespace {

bool is_managed_row(const Row& row) {
  return row.manager() != Manager::other;
}

bool is_managed_guest(const Row& port) {
  return is_managed_row(port) && port.flag("enabled") && port.column("up").as_bool() == true &&
         port.text("type").empty();
}

/// A key of `options` (ovn-nb(5)) that can take traffic from a row.
struct SteeringOption {
  const char* key;
  const char* effect;
  bool (*applies)(const std::string& value) = [](const std::string& value) { return !turns_off(value); };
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
         [](const std::string& value) { return lower_case(value) == "bridged"; }},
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
  explicit OverrideFinder(Report& report) : report_(report), model_(report.model) {}

  void run() {
    for (const Row& router : model_.all(catalog::logical_router())) {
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
        for (const Row& row : model_.children(router, *kind)) check_options(row);
    }
    for (const Row& on : model_.all(catalog::logical_switch())) {
      if (!is_managed_row(on)) continue;
      find_load_balancers(on);
      find_localnets(on);
      find_dns_records(on);
      for (const Row& qos : model_.children(on, catalog::qos()))
        if (!qos.column("bandwidth").empty())
          add(on, "qos_rules", qos, "limits the bandwidth of `" + qos.text("match") + '`');
    }
    for (const Row& balancer : model_.all(catalog::load_balancer())) check_options(balancer);
    for (const Row& binding : model_.all(catalog::static_mac_binding())) check_binding(binding);
  }

 private:
  void add(const Row& holder, const char* column, const Row& row, const std::string& effect) {
    if (is_managed_row(row) || row.is_meant()) return;
    warn(holder, row, fmt::format("an unmanaged {} {}", row.kind->one, effect),
         fmt::format("run `ovn-nbctl remove {} {} {}`{}", holder.record(), column, row.uuid.text(),
                     or_meant(row.record())));
  }

  void warn(const Row& harmed, const Row& cause, const std::string& effect, std::string fix) {
    report_.problem("overridden-row", harmed, "", effect, std::move(fix)).about(effect).other = &cause;
  }

  /// The plan leaves these columns alone unless the configuration sets them.
  void find_restrictions(const Row& router, const RowKind& kind, const std::vector<std::string>& keys) {
    for (const Row& row : model_.children(router, kind)) {
      if (row.spec() == nullptr || row.is_meant()) continue;
      for (const std::string& key : keys)
        if (!row.value(key).empty() && row.value(key).as_string() != "" && !Row(*row.spec()).is_set(key))
          warn(row, row, "its `" + key + "` was set outside kiln, and limits the traffic that it applies to",
               "clear that column, or add the key to the configuration" + or_meant(row.record()));
    }
  }

  /// The plan keeps the keys of other tools.
  void check_options(const Row& row) {
    if (!is_managed_row(row) || row.value("options").empty() || row.is_meant()) return;
    const std::vector<std::string> own = split(rows::seen_note(*row.columns), ' ');
    for (const auto& [key, effect, applies] : steering_options().at(row.kind)) {
      const std::string& value = row.option(key);
      if (value.empty() || !applies(value) || std::ranges::count(own, std::string("options:") + key) > 0 ||
          (row.spec() != nullptr && !Row(*row.spec()).option(key).empty()))
        continue;
      // A router without a gateway port may get its gateway by hand.
      if (std::string_view(key) == "chassis" && !has_gateway_port(row)) continue;
      warn(row, row, fmt::format("options:{}={} was set outside kiln, and {}", key, value, effect),
           fmt::format("run `ovn-nbctl remove {} options {}`{}", row.record(), key, or_meant(row.record())));
    }
  }

  bool has_gateway_port(const Row& router) const {
    return std::ranges::any_of(model_.children(router, catalog::logical_router_port()),
                               [&](const Row& port) { return is_gateway_port(model_, port); });
  }

  void find_router_ports(const Row& router) {
    const auto ports = model_.children(router, catalog::logical_router_port());
    for (const Row& port : ports) {
      if (is_managed_row(port) || !port.flag("enabled")) continue;
      for (const Prefix& added : networks_of(port))
        for (const Row& other : ports)
          for (const Prefix& network : networks_of(other))
            if (is_managed_row(other) && network.includes(added))
              add(router, "ports", port,
                  fmt::format("`{}` ({}) takes traffic from the network {}", port.label(), added.text(),
                              network.network().text()));
    }
  }

  void find_localnets(const Row& on) {
    const std::vector<const Row*>& localnets = model_.localnets_of(on);
    // Without a managed guest, the switch may just be a handle for what others attach to it.
    if (localnets.empty() ||
        std::ranges::any_of(localnets, [](const Row* port) { return is_managed_row(*port); }) ||
        std::ranges::none_of(model_.children(on, catalog::logical_switch_port()), is_managed_guest))
      return;
    add(on, "ports", *localnets.front(),
        fmt::format("`{}` sends the traffic between its chassis to physnet {} instead of the tunnels",
                    localnets.front()->label(), physnet_of(*localnets.front())));
  }

  void find_dns_records(const Row& on) {
    const std::vector<const Row*> sets = model_.references(on, "dns-records");
    for (const Row* set : sets) {
      if (is_managed_row(*set)) continue;
      for (const auto& [name, addresses] : set->map("records"))
        for (const Row* other : sets)
          if (const std::string& own = other->entry("records", name);
              is_managed_row(*other) && !own.empty() && own != addresses)
            add(on, "dns_records", *set,
                fmt::format("has {} for {}, but a managed one has {}", addresses, name, own));
    }
  }

  void find_policies(const Row& router) {
    for (const Row& policy : model_.children(router, catalog::router_policy()))
      if (const std::string& action = policy.text("action"); action == "drop" || action == "reroute")
        add(router, "policies", policy, action + "s `" + policy.text("match") + '`');
  }

  void find_routes(const Row& router) {
    std::vector<Prefix> managed;
    for (const Row& port : model_.children(router, catalog::logical_router_port()))
      for (const Prefix& network : networks_of(port)) managed.push_back(network.network());
    const auto routes = model_.children(router, catalog::static_route());
    for (const Row& route : routes)
      if (const auto prefix = Prefix::parse(route.text("ip-prefix")); prefix && is_managed_row(route))
        managed.push_back(*prefix);
    for (const Row& route : routes) {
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

  void find_translations(const Row& router) {
    const auto rules = model_.children(router, catalog::nat());
    for (const Row& rule : rules) {
      const std::optional<NatRule> added = is_managed_row(rule) ? std::nullopt : read_nat(rule);
      const auto competes = [&](const Row& other) {
        const std::optional<NatRule> own = is_managed_row(other) ? read_nat(other) : std::nullopt;
        if (!own || own->external == added->external) return own && added->is_inbound;
        return added->is_inbound ? own->internal == added->internal && added->is_outbound
                                 : own->internal.includes(added->internal);
      };
      if (added && std::ranges::any_of(rules, competes))
        add(router, "nat", rule,
            fmt::format("({} {} {}) competes with a managed one", rule.text("type"), rule.text("external-ip"),
                        rule.text("logical-ip")));
    }
  }

  void find_load_balancers(const Row& holder) {
    for (const Row* balancer : model_.load_balancers_of(holder))
      for (const Translation& vip :
           is_managed_row(*balancer) ? std::vector<Translation>() : vips_of(*balancer))
        if (is_translated(holder, vip) || is_guest_address(holder, vip.outer.ip))
          add(holder, "load_balancer", *balancer,
              '`' + balancer->label() + "` takes the traffic for " + vip.name +
                  ", which a managed row serves");
  }

  /// True if a managed floating IP or VIP of the holder serves the same traffic.
  bool is_translated(const Row& holder, const Translation& vip) const {
    const Translations& index = model_.translations();
    return std::ranges::any_of(index.from(vip.outer.ip), [&](const Translation* own) {
      return is_managed_row(*own->row) &&
             (own->is_nat() ? own->row->parent == &holder
                            : own->outer == vip.outer && own->protocol == vip.protocol &&
                                  index.holds(&holder, *own->row));
    });
  }

  /// True for the address of a managed port behind one of the holder's routers.
  bool is_guest_address(const Row& holder, const Ip& ip) const {
    return std::ranges::any_of(model_.ports_with(ip), [&](const Row* port) {
      return is_managed_guest(*port) && port->parent != &holder && model_.share_router(*port->parent, holder);
    });
  }

  void check_binding(const Row& binding) {
    const Row* port = model_.named(catalog::logical_router_port(), text_in(*binding.columns, "logical_port"));
    const auto ip = Ip::parse(binding.text("ip"));
    if (is_managed_row(binding) || port == nullptr || !is_managed_row(*port) || !ip) return;
    for (const Link& link : model_.links_of(*port->parent))
      if (const auto mac = link.router_port == port ? mac_for(model_, *link.on, *ip) : std::nullopt;
          mac && mac != parse_mac(binding.text("mac")))
        warn(*port, binding,
             fmt::format("an unmanaged static MAC binding has {} for {}, whose port has {}",
                         binding.text("mac"), ip->text(), mac_text(*mac)),
             "run `ovn-nbctl destroy Static_MAC_Binding " + binding.uuid.text() + '`');
  }

  Report& report_;
  const Model& model_;
};

}  // namespace

void check_overrides(Report& report) {
  OverrideFinder(report).run();
}

}  // namespace kiln::network

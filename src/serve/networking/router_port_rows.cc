#include "serve/networking/router_port_rows.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "network/gateways.h"
#include "network/provider_gateways.h"
#include "network/recipes/default_options.h"
#include "network/recipes/mtu_bypass.h"
#include "resources/nb/rows.h"
#include "rows/map_keys.h"
#include "serve/networking/dhcp.h"
#include "serve/networking/port_rows.h"
#include "serve/networking/routers.h"
#include "serve/networking/zones.h"

namespace kiln::serve {
namespace {

const std::string& physnet_of_network(const Object& network) {
  return text(network.doc, "provider:physical_network");
}

RouterNetworks read_networks(Call& call, const Object& router) {
  RouterNetworks networks;
  for (const Object* port : call.draft.find(Type::port, "device_id", router.id())) {
    const Object* network = call.draft.get(Type::network, text(port->doc, "network_id"));
    if (network == nullptr || !is_router_port(port->doc)) continue;
    const bool is_gateway = text(port->doc, "device_owner") == kGatewayOwner;
    // The networks of oVirt's provider may not state the MTU that their guests use.
    const int mtu = call.settings.is_ovirt ? 0 : number(network->doc, "mtu");
    networks.least_mtu = networks.least_mtu == 0 ? mtu : std::min(networks.least_mtu, mtu);
    if (is_gateway) {
      networks.has_ipv6_gateway = std::ranges::any_of(
          port->doc.at("fixed_ips"), [](const Json& fixed) { return ip_in(fixed, "ip_address").v6; });
    } else {
      networks.largest_inner_mtu = std::max(networks.largest_inner_mtu, mtu);
      networks.has_inner_overlay = networks.has_inner_overlay || physnet_of_network(*network).empty();
    }
  }
  return networks;
}

class RouterPortRows {
 public:
  RouterPortRows(Call& call, const Object& port, const Object& network, const Object& router, RowSet& rows)
      : call_(call), settings_(call.settings), port_(port), network_(network), router_(router), rows_(rows) {}

  void add() {
    const std::vector<std::string> ips = ip_texts_in(port_.doc.at("fixed_ips"));
    TextMap options{{"router-port", router_port_name(port_.id())}};
    if (is_gateway() && settings_.provider.defaults.announce)
      options.merge(network::announcement_options(false));
    rows_.add_main(port_,
                   {{"name", port_.id()},
                    {"type", "router"},
                    {"addresses", std::vector<std::string>{"router"}},
                    {"enabled", flag(port_.doc, "admin_state_up")}},
                   {{"port_security", {}}, {"dhcpv4_options", {}}, {"dhcpv6_options", {}}}, network_.row);
    set_port_options(port_, options, rows_);
    // `kiln apply` allocates no address that this key lists.
    rows_.set_keys(port_.row, "external_ids", {{resources::kAllocatedKey, join(ips, " ")}});
    if (!ips.empty()) add_router_port();
  }

 private:
  bool is_gateway() const { return text(port_.doc, "device_owner") == kGatewayOwner; }

  const RouterNetworks& networks() {
    const auto [known, is_new] = call_.router_networks.try_emplace(router_.id());
    if (is_new) known->second = read_networks(call_, router_);
    return known->second;
  }

  std::vector<std::string> gateway_chassis(const Object& outer) const {
    return gateway_chassis_of(call_, router_.doc, outer);
  }

  int gateway_mtu() {
    return network::gateway_mtu_for(settings_.provider.defaults.gateway_mtu.value_or(networks().least_mtu),
                                    networks().has_ipv6_gateway);
  }

  void add_larger_networks(network::MtuBypass& bypass) {
    for (const Object* port : ports_of_router(call_, router_.id(), kInterfaceOwner)) {
      const Object* const inner = call_.draft.get(Type::network, text(port->doc, "network_id"));
      if (inner == nullptr || number(inner->doc, "mtu") <= gateway_mtu()) continue;
      const bool fits = number(inner->doc, "mtu") <= number(network_.doc, "mtu");
      for (const Json& fixed : port->doc.at("fixed_ips")) {
        const Object* const subnet = call_.draft.get(Type::subnet, text(fixed, "subnet_id"));
        if (subnet == nullptr) continue;
        bypass.add_network(prefix_in(subnet->doc, "cidr"), fits);
        for (const Json& route : router_.doc.at("routes"))
          if (prefix_in(subnet->doc, "cidr").contains(ip_in(route, "nexthop")))
            bypass.add_network(prefix_in(route, "destination"), fits);
      }
    }
  }

  TextMap gateway_options(const Uuid& row) {
    TextMap options = network::mtu_options(gateway_mtu());
    const ovsdb::Row& stored = call_.draft.store().columns_of(catalog::logical_router_port(), row);
    const bool is_set_by_another =
        ovsdb::column(stored, "options").find("gateway_mtu") != nullptr &&
        !std::ranges::count(words_of(rows::seen_note(stored)), "options:gateway_mtu");
    if (options.empty() || settings_.provider.defaults.gateway_mtu || settings_.defaults < 5 ||
        is_set_by_another || number(network_.doc, "mtu") <= gateway_mtu() ||
        networks().largest_inner_mtu <= gateway_mtu())
      return options;
    network::MtuBypass bypass;
    add_larger_networks(bypass);
    for (const Json& fixed : port_.doc.at("fixed_ips"))
      if (flag(router_.doc.at("external_gateway_info"), "enable_snat") && !ip_in(fixed, "ip_address").v6)
        bypass.add_translation(ip_in(fixed, "ip_address"), Prefix{});
    for (const Object* floating : call_.draft.find(Type::floating_ip, "router_id", router_.id()))
      for (const Ip& target : targets_of(call_, *floating))
        bypass.add_translation(ip_in(floating->doc, "floating_ip_address"), Prefix::of(target));
    if (!bypass.empty()) options.merge(bypass.options(router_port_name(port_.id())));
    return options;
  }

  /// Returns the value for `ha_chassis_group`.
  ovsdb::Value add_gateway_chassis() {
    const bool translates = flag(router_.doc.at("external_gateway_info"), "enable_snat");
    if (settings_.is_ovirt && !translates) return {};
    const Uuid group = rows_.uuid_for("gateways");
    const std::vector<std::string> chassis = gateway_chassis(network_);
    const std::string zones = join(texts_in(router_.doc.at("availability_zone_hints")), " ");
    if (chassis.empty()) {
      // A server whose configuration lacks the nodes must not take every router off the network.
      const bool has_group = call_.draft.store().row(catalog::ha_chassis_group(), group) != nullptr;
      if (has_group || translates)
        rows_.keep_rows(
            "the configuration has no gateway node for router " + router_.id() +
            (zones.empty() ? "; set `gateway-nodes` in [provider]" : " in its availability zones: " + zones));
      return has_group ? ovsdb::Value(group) : ovsdb::Value();
    }
    rows_.add(catalog::ha_chassis_group(), group, {}, {{"name", "gateway-" + port_.id()}});

    rows_.set_keys(group, "external_ids",
                   {{network::kZonesKey, zones.empty() ? std::nullopt : std::optional(zones)}});
    std::map<std::string, int> current;
    for (const std::string& name : chassis)
      if (const ovsdb::Row* const row = call_.draft.store().row(
              catalog::ha_chassis(), rows_.uuid_for(network::gateway_member_role(name))))
        current[name] = static_cast<int>(ovsdb::column(*row, "priority").as_integer().value_or(0));
    for (const auto& [name, priority] : network::gateway_priorities(router_.id(), chassis, current))
      rows_.add(catalog::ha_chassis(), rows_.uuid_for(network::gateway_member_role(name)),
                {{"chassis-name", name}, {"priority", priority}}, {}, group);
    return group;
  }

  TextMap interface_options() {
    const int own = number(network_.doc, "mtu");
    const bool is_limit = !settings_.is_ovirt && own < std::max(networks().largest_inner_mtu, gateway_mtu());
    TextMap options =
        network::mtu_options(is_limit && settings_.provider.defaults.gateway_mtu != 0 ? own : 0);
    const Object* outer =
        call_.draft.get(Type::network, text(router_.doc.at("external_gateway_info"), "network_id"));
    if (networks().has_inner_overlay || outer == nullptr || settings_.is_ovirt ||
        !settings_.provider.defaults.reside_on_gateway)
      return options;
    const std::string& physnet = physnet_of_network(network_);
    const network::NodeLists& mapped = settings_.gateways.by_physnet;
    const auto reaches_network = [&](const std::string& chassis) {
      return physnet == physnet_of_network(*outer) ||
             (mapped.contains(physnet) && std::ranges::count(mapped.at(physnet), chassis) > 0);
    };
    if (const std::vector<std::string> gateways = gateway_chassis(*outer);
        !gateways.empty() && std::ranges::all_of(gateways, reaches_network))
      options.merge(network::physical_network_options());
    return options;
  }

  void add_router_port() {
    std::vector<std::string> addresses;
    TextMap advertisements;
    for (const Json& fixed : port_.doc.at("fixed_ips")) {
      const Object* subnet = call_.draft.get(Type::subnet, text(fixed, "subnet_id"));
      if (subnet == nullptr) return rows_.keep_rows("its subnet is missing");
      const Ip ip = ip_in(fixed, "ip_address");
      if (!prefix_in(subnet->doc, "cidr").contains(ip))
        return rows_.keep_rows("its address " + ip.text() +
                               " is outside its subnet; give it another one through the API");
      addresses.push_back(cidr_text({ip, prefix_in(subnet->doc, "cidr").length}));
      if (ip.v6 && !is_gateway() &&
          (settings_.is_ovirt || !subnet->doc.at("ipv6_ra_mode").is_null() ||
           (!subnet->doc.at("ipv6_address_mode").is_null() && settings_.defaults > kFirstDefaults)))
        advertisements = announcements_of(call_, subnet->doc).router_advertisements();
    }
    const std::string name = router_port_name(port_.id());
    const std::vector<Uuid> existing = call_.draft.store().named(catalog::logical_router_port(), name);
    const Uuid uuid = existing.empty() ? rows_.uuid_for("router port") : existing.front();
    // The gateway of oVirt's provider has no chassis, unless someone has given it some.
    ovsdb::Row columns;
    if (const ovsdb::Value group = is_gateway() ? add_gateway_chassis() : ovsdb::Value();
        !settings_.is_ovirt || !group.empty() || has_own_group())
      columns["ha_chassis_group"] = group;
    rows_.add(catalog::logical_router_port(), uuid,
              {{"name", name}, {"mac", text(port_.doc, "mac_address")}, {"networks", std::move(addresses)}},
              std::move(columns), router_.row);
    OwnKeys own{{"address_mode", {}}, {"send_periodic", {}}, {"mtu", {}}, {"rdnss", {}}, {"dnssl", {}}};
    for (const auto& [key, value] : advertisements) own[key] = value;
    rows_.set_keys(uuid, "ipv6_ra_configs", own);
    rows_.set_default_options(uuid, is_gateway() ? gateway_options(uuid) : interface_options());
  }

  bool has_own_group() const {
    return call_.draft.store().row(catalog::ha_chassis_group(), rows_.uuid_for("gateways")) != nullptr;
  }

  Call& call_;
  const Settings& settings_;
  const Object& port_;
  const Object& network_;
  const Object& router_;
  RowSet& rows_;
};

}  // namespace

GatewayState gateway_state(Call& call, const Object& port) {
  using std::chrono::seconds;
  const Store& store = call.draft.store();
  const RowKind& kind = catalog::logical_router_port();
  if (call.draft.changed().contains({Type::port, port.id()}) || !port.is_writable() ||
      port.doc.at("fixed_ips").empty())
    return GatewayState::up;
  const std::vector<Uuid> found = store.named(kind, router_port_name(port.id()));
  if (found.empty()) return GatewayState::down;
  const ovsdb::Row& row = *store.row(kind, found.front());
  if (!network::has_chassis_group({kind, row})) {
    const Object* const router = call.draft.get(Type::router, text(port.doc, "device_id"));
    return router != nullptr && flag(router->doc.at("external_gateway_info"), "enable_snat")
               ? GatewayState::down
               : GatewayState::up;
  }
  // OVN reports the chassis since 23.09.
  if (!store.has_column(kind.table, "status") ||
      ovsdb::column(row, "status").find("hosting-chassis") != nullptr)
    return GatewayState::up;
  // Clients expect a new router to be active at once, and a chassis needs a moment to claim it.
  const std::string& created = text(port.doc, "created_at");
  return created >= format_utc(call.now - seconds(3))    ? GatewayState::up
         : created >= format_utc(call.now - seconds(30)) ? GatewayState::starting
                                                         : GatewayState::down;
}

void add_router_port_rows(Call& call, const Object& port, const Object& network, const Object& router,
                          RowSet& rows) {
  RouterPortRows(call, port, network, router, rows).add();
}

}  // namespace kiln::serve

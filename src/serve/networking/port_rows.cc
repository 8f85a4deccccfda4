#include "serve/networking/port_rows.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "catalog/port_security.h"
#include "config/sugar/default_options.h"
#include "config/sugar/uplink_rows.h"
#include "model/bgp.h"
#include "resources/nb/rows.h"
#include "serve/networking/dhcp.h"
#include "serve/networking/dhcp_exceptions.h"
#include "serve/networking/migration.h"
#include "serve/networking/pools.h"
#include "serve/networking/routers.h"
#include "serve/networking/security_groups.h"

namespace kiln::serve {
namespace {

class PortRows {
 public:
  PortRows(Call& call, const Object& port, const Object& network, RowSet& rows)
      : call_(call), store_(call.draft.store()), port_(port), doc_(port.doc), network_(network), rows_(rows) {
    for (const Json& fixed : doc_.at("fixed_ips"))
      if (const Object* subnet = call.draft.get(Type::subnet, text(fixed, "subnet_id")))
        addresses_.emplace_back(ip_in(fixed, "ip_address"), subnet);
  }

  void add() {
    if (const Object* router =
            is_router_port(doc_) ? call_.draft.get(Type::router, text(doc_, "device_id")) : nullptr)
      add_router_link(*router);
    else
      add_host_port();
  }

 private:
  std::string ip_words() const {
    std::vector<std::string> words;
    for (const auto& [ip, subnet] : addresses_) words.push_back(ip.text());
    return join(words, " ");
  }

  void add_host_port() {
    const std::string& mac = text(doc_, "mac_address");
    const bool is_secured = flag(doc_, "port_security_enabled");
    std::vector<std::string> entries{addresses_.empty() ? mac : mac + ' ' + ip_words()};
    // Without port security, a port may use other MAC addresses, and must get their traffic.
    if (!is_secured && !call_.settings.is_ovirt) entries.emplace_back("unknown");
    std::vector<std::string> allowed;
    for (const Json& pair : doc_.at("allowed_address_pairs")) {
      const std::string& other = text(pair, "mac_address");
      const bool is_own = other == mac && !addresses_.empty();
      allowed.push_back(is_own ? text(pair, "ip_address") : other + ' ' + text(pair, "ip_address"));
      if (other != mac && std::ranges::count(entries, other) == 0) entries.push_back(other);
    }
    TextMap options;
    if (const std::string& host = text(doc_, "binding:host_id"); !host.empty())
      options["requested-chassis"] =
          requested_chassis(store_.row(catalog::logical_switch_port(), port_.row), host);
    // The other MAC addresses are only destinations; alone in `port_security`, they would allow every IP
    // address.
    RowSpec security(catalog::logical_switch_port());
    // A MAC address alone allows every IP address, which only the owner of the network may use.
    const bool must_have_no_ip = addresses_.empty() && doc_.at("project_id") != network_.doc.at("project_id");
    security["addresses"] = std::vector{must_have_no_ip ? mac + " 0.0.0.0" : entries.front()};
    security["port-security"] = is_secured;
    security["allowed-addresses"] = std::move(allowed);
    rows_.add_main(port_,
                   {{"name", port_.id()},
                    {"type", ""},
                    {"addresses", std::move(entries)},
                    {"enabled", flag(doc_, "admin_state_up")},
                    {"options", std::move(options)}},
                   {{"port_security", catalog::port_security(security)},
                    {"dhcpv4_options", dhcp_set(false)},
                    {"dhcpv6_options", dhcp_set(true)}},
                   network_.row);
  }

  std::optional<Uuid> dhcp_row_of(const Object& subnet) const {
    const DeclaredNetwork* declared = store_.declared(network_.row);
    if (subnet.origin != Origin::declared || declared == nullptr) return subnet.row;
    const std::vector<Uuid> sets =
        store_.marked(catalog::dhcp_options(), declared->dhcp_marks.at(text(subnet.doc, "cidr")));
    return sets.empty() ? std::nullopt : std::optional(sets.front());
  }

  /// OVN serves one subnet of each IP version to a port. A port with its own options gets its own set.
  ovsdb::Value dhcp_set(bool v6) {
    for (const auto& [ip, subnet] : addresses_) {
      if (ip.v6 != v6 || !flag(subnet->doc, "enable_dhcp") || ipv6_mode_of(subnet->doc) == "slaac") continue;
      const std::optional<Uuid> shared = dhcp_row_of(*subnet);
      if (!shared) continue;
      TextMap options = extra_dhcp_options_of(doc_, v6);
      if (options.empty()) return *shared;
      options.merge(
          subnet->origin == Origin::declared
              ? ovsdb::column(*store_.row(catalog::dhcp_options(), *shared), "options").as_string_map()
              : dhcp_options_of(call_, subnet->doc));
      const Uuid own = rows_.uuid_for(v6 ? "dhcpv6" : "dhcpv4");
      rows_.add(catalog::dhcp_options(), own,
                {{"cidr", text(subnet->doc, "cidr")}, {"options", std::move(options)}});
      return own;
    }
    return {};
  }

  /// Routers start at different chassis, which spreads their traffic.
  ovsdb::Value add_gateway_chassis(const Object& router) {
    std::vector<std::string> chassis =
        call_.settings.gateways_for(text(network_.doc, "provider:physical_network"));
    if (chassis.empty() ||
        (call_.settings.is_ovirt && !flag(router.doc.at("external_gateway_info"), "enable_snat")))
      return {};
    std::ranges::rotate(
        chassis, chassis.begin() + static_cast<std::ptrdiff_t>(stable_number(router.id()) % chassis.size()));
    const Uuid group = rows_.uuid_for("gateways");
    rows_.add(catalog::ha_chassis_group(), group, {}, {{"name", "gateway-" + port_.id()}});
    for (std::size_t at = 0; at < chassis.size(); ++at)
      rows_.add(catalog::ha_chassis(), rows_.uuid_for("gateway " + chassis[at]),
                {{"chassis-name", chassis[at]}, {"priority", config::gateway_priority(at)}}, {}, group);
    return group;
  }

  /// The networks of oVirt's provider may not state the MTU that their guests use.
  std::set<int> mtus_of(const Object& router, std::string_view owner) const {
    std::set<int> mtus;
    for (const Object* port : ports_of_router(call_, router.id(), owner))
      if (const Object* network = call_.draft.get(Type::network, text(port->doc, "network_id"));
          network != nullptr && !call_.settings.is_ovirt)
        mtus.insert(number(network->doc, "mtu"));
    return mtus;
  }

  int gateway_mtu(const Object& router) const {
    std::set<int> mtus = mtus_of(router, kInterfaceOwner);
    mtus.merge(mtus_of(router, kGatewayOwner));
    const bool has_ipv6 =
        std::ranges::any_of(ports_of_router(call_, router.id(), kGatewayOwner), [](const Object* port) {
          return std::ranges::any_of(port->doc.at("fixed_ips"),
                                     [](const Json& fixed) { return ip_in(fixed, "ip_address").v6; });
        });
    return config::gateway_mtu_for(
        call_.settings.provider.defaults.gateway_mtu.value_or(mtus.empty() ? 0 : *mtus.begin()), has_ipv6);
  }

  bool has_only_physical_networks(const Object& router) const {
    return std::ranges::all_of(ports_of_router(call_, router.id(), kInterfaceOwner), [&](const Object* port) {
      const Object* network = call_.draft.get(Type::network, text(port->doc, "network_id"));
      return network != nullptr && !text(network->doc, "provider:physical_network").empty();
    });
  }

  TextMap interface_options(const Object& router) const {
    const Settings& settings = call_.settings;
    const std::set<int> mtus = mtus_of(router, kInterfaceOwner);
    const int own = number(network_.doc, "mtu");
    const bool is_limit = !mtus.empty() && own < std::max(*mtus.rbegin(), gateway_mtu(router));
    TextMap options = config::mtu_options(is_limit && settings.provider.defaults.gateway_mtu != 0 ? own : 0);
    const std::string& physnet = text(network_.doc, "provider:physical_network");
    const Object* outer =
        call_.draft.get(Type::network, text(router.doc.at("external_gateway_info"), "network_id"));
    if (physnet.empty() || outer == nullptr || settings.is_ovirt ||
        !settings.provider.defaults.reside_on_gateway)
      return options;
    const std::string& outer_physnet = text(outer->doc, "provider:physical_network");
    const std::vector<std::string> gateways = settings.gateways_for(outer_physnet);
    const auto mapped = settings.physnet_chassis.find(physnet);
    const auto reaches_network = [&](const std::string& chassis) {
      return physnet == outer_physnet ||
             (mapped != settings.physnet_chassis.end() && std::ranges::count(mapped->second, chassis) > 0);
    };
    if (!gateways.empty() && has_only_physical_networks(router) &&
        std::ranges::all_of(gateways, reaches_network))
      options.merge(config::physical_network_options());
    return options;
  }

  void add_router_link(const Object& router) {
    const bool is_gateway = text(doc_, "device_owner") == kGatewayOwner;
    const std::string name = router_port_name(port_.id());
    TextMap options{{"router-port", name}};
    if (is_gateway && call_.settings.provider.defaults.announce)
      options.merge(config::announcement_options(false));
    // `kiln apply` allocates no address that this key lists.
    rows_.add_main(port_,
                   {{"name", port_.id()},
                    {"type", "router"},
                    {"addresses", std::vector<std::string>{"router"}},
                    {"enabled", flag(doc_, "admin_state_up")},
                    {"options", std::move(options)}},
                   {{"port_security", {}},
                    {"dhcpv4_options", {}},
                    {"dhcpv6_options", {}},
                    {"external_ids", ovsdb::Value::string_map({{resources::kAllocatedKey, ip_words()}})}},
                   network_.row);
    if (addresses_.empty()) return;
    std::vector<std::string> networks;
    TextMap advertisements;
    for (const auto& [ip, subnet] : addresses_) {
      networks.push_back(cidr_text({ip, prefix_in(subnet->doc, "cidr").length}));
      // In Neutron, a subnet without `ipv6_ra_mode` has another router that advertises it.
      if (ip.v6 && !is_gateway && (call_.settings.is_ovirt || !subnet->doc.at("ipv6_ra_mode").is_null()))
        advertisements = announcements_of(call_, subnet->doc).router_advertisements();
    }
    const std::vector<Uuid> existing = store_.named(catalog::logical_router_port(), name);
    const Uuid uuid = existing.empty() ? rows_.uuid_for("router port") : existing.front();
    rows_.add(catalog::logical_router_port(), uuid,
              {{"name", name},
               {"mac", text(doc_, "mac_address")},
               {"networks", std::move(networks)},
               {"ipv6-ra-configs", std::move(advertisements)}},
              {{"ha_chassis_group", is_gateway ? add_gateway_chassis(router) : ovsdb::Value()}}, router.row);
    rows_.set_default_options(
        uuid, is_gateway ? config::mtu_options(gateway_mtu(router)) : interface_options(router));
  }

  Call& call_;
  const Store& store_;
  const Object& port_;
  const Json& doc_;
  const Object& network_;
  RowSet& rows_;
  std::vector<std::pair<Ip, const Object*>> addresses_;  ///< each with its subnet
};

}  // namespace

void add_port_rows(Call& call, const Object* before, const Object* after, RowSet& rows) {
  if (before != nullptr)
    for (const Uuid& uuid :
         call.draft.store().named(catalog::logical_router_port(), router_port_name(before->id())))
      rows.adopt(catalog::logical_router_port(), uuid);
  const Object* network =
      after == nullptr ? nullptr : call.draft.get(Type::network, text(after->doc, "network_id"));
  if (before != nullptr && after == nullptr)
    keep_dhcp_exceptions(call, text(before->doc, "network_id"), true, rows);
  if (network == nullptr) return;
  PortRows(call, *after, *network, rows).add();
  if (!network->is_writable()) rows.guard_ports(network->row);
  add_memberships(call, before, *after, rows);
  if (flag(after->doc, "port_security_enabled")) keep_dhcp_exceptions(call, network->id(), false, rows);
}

}  // namespace kiln::serve

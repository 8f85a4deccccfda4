#include "serve/settings.h"

#include <algorithm>
#include <optional>
#include <variant>

#include "base/address.h"
#include "base/address_pool.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/topology.h"
#include "config/sugar/subnet_options.h"
#include "config/sugar/wiring.h"
#include "model/spec.h"
#include "serve/networking/pools.h"

namespace kiln::serve {
namespace {

std::set<Ip> declared_service_addresses(const Desired& desired) {
  std::set<Ip> addresses = config::nat_addresses(desired);
  for (const auto& [name, balancer] : desired.rows_of(catalog::load_balancer())) {
    for (const auto& [vip, backends] : std::get<TextMap>(balancer.at("vips")))
      if (const auto endpoint = Endpoint::parse(vip))
        addresses.insert(config::valid_ip(endpoint->address.text));
    for (const auto& [backend, mapping] : std::get<TextMap>(balancer.at("ip-port-mappings")))
      if (const auto source = config::read_backend_mapping(mapping).source)
        addresses.insert(config::valid_ip(source->text));
  }
  return addresses;
}

std::optional<Ip> declared_gateway(const config::Wiring& wiring, const RowSpec& on, const Prefix& network) {
  std::vector<std::string> candidates = on.texts("gateway");
  for (const RowSpec* port : wiring.router_ports_on(on.name))
    candidates.insert(candidates.end(), port->texts("networks").begin(), port->texts("networks").end());
  for (const std::string& candidate : candidates)
    if (const Ip ip = config::valid_prefix(candidate).address; network.contains(ip)) return ip;
  return std::nullopt;
}

/// The set that `subnet` generates, or else one that a port of the switch uses.
const RowSpec* declared_dhcp(const Desired& desired, const RowSpec& on, const Prefix& network) {
  const RowKind& kind = catalog::dhcp_options();
  if (const RowSpec* set = desired.find(kind, on.name + '.' + config::as_key_part(network.text())))
    return set;
  for (const RowSpec* port : desired.rows_in(on, catalog::logical_switch_port()))
    if (const RowSpec* set =
            desired.find(kind, port->text(network.address.v6 ? "dhcpv6-options" : "dhcpv4-options"));
        set != nullptr && config::valid_prefix(set->text("cidr")) == network)
      return set;
  return nullptr;
}

Json declared_subnet(const RowSpec& on, const Prefix& network, const std::optional<Ip>& gateway,
                     bool has_dhcp) {
  Json pools = Json::array();
  for (const std::string& range : on.texts("pool"))
    if (const std::vector<std::string> ends = split(range, '-');
        network.contains(config::valid_ip(ends.front())))
      pools.push_back({{"start", ends.front()}, {"end", ends.back()}});
  // Without a gateway, the first address is that of the DHCP server.
  if (pools.empty()) pools = default_pools(network, gateway.value_or(IpRange::hosts_of(network).first));
  const Json mode = network.address.v6 && !on.texts("subnet").empty() ? Json(on.text("ipv6-mode")) : Json();
  return {{"name", on.name},
          {"cidr", cidr_text(network)},
          {"ip_version", network.address.v6 ? 6 : 4},
          {"gateway_ip", gateway ? Json(gateway->text()) : Json()},
          {"allocation_pools", pools},
          {"enable_dhcp", has_dhcp},
          {"ipv6_address_mode", mode},
          {"ipv6_ra_mode", mode}};
}

}  // namespace

Settings Settings::from(const Desired& desired) {
  Settings settings{.provider = desired.provider,
                    .is_ovirt = desired.provider.compat == "ovirt",
                    .declared = {},
                    .physnet_chassis = {}};
  if (settings.is_ovirt && !desired.provider.defaults.places.has("port-security"))
    settings.provider.defaults.port_security = false;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    for (const auto& [name, bridge] : node->bridges)
      if (!bridge.physnet.empty()) settings.physnet_chassis[bridge.physnet].push_back(node->name);
  const config::Wiring wiring(desired);
  const std::set<Ip> services = declared_service_addresses(desired);
  const auto mark_of = [&](const RowSpec& row) {
    return owner_mark(desired.cluster.name, {row.kind->name, row.key()});
  };
  for (const auto& [name, on] : desired.rows_of(catalog::logical_switch())) {
    DeclaredNetwork& declared = settings.declared[mark_of(on)];
    declared.shared = std::ranges::count(desired.provider.shared_networks, name) > 0;
    declared.external = std::ranges::count(desired.provider.external_networks, name) > 0;
    declared.mtu = std::get<std::optional<int>>(on.at("mtu"))
                       .value_or(on.text("physnet").empty() ? config::kOverlayMtu : 1500);
    for (const Prefix& network : wiring.subnets_of(on)) {
      const RowSpec* dhcp = declared_dhcp(desired, on, network);
      declared.subnets.push_back(
          declared_subnet(on, network, declared_gateway(wiring, on, network), dhcp != nullptr));
      if (dhcp != nullptr) declared.dhcp_marks[cidr_text(network)] = mark_of(*dhcp);
      for (auto ip = services.lower_bound(network.address); ip != services.end() && network.contains(*ip);
           ++ip)
        declared.reserved.insert(*ip);
    }
  }
  return settings;
}

std::vector<std::string> Settings::gateways_for(const std::string& physnet) const {
  const auto found = physnet_chassis.find(physnet);
  return !provider.gateway_nodes.empty() || found == physnet_chassis.end() ? provider.gateway_nodes
                                                                           : found->second;
}

int Settings::default_mtu(bool is_physical) const {
  const int usual = is_ovirt ? 1442 : is_physical ? 1500 : config::kOverlayMtu;
  return std::min(provider.defaults.mtu.value_or(usual), provider.limits.max_mtu);
}

}  // namespace kiln::serve

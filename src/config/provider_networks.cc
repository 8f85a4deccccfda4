#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <variant>
#include <vector>

#include <map>
#include <string>
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/provider_files.h"
#include "config/sugar/wiring.h"
#include "model/bgp.h"
#include "network/host_settings.h"
#include "network/ports.h"
#include "network/provider_gateways.h"

namespace kiln::config {
namespace {

std::set<Ip> declared_service_addresses(const Desired& desired) {
  std::set<Ip> addresses = nat_addresses(desired);
  for (const auto& [name, balancer] : desired.rows_of(catalog::load_balancer())) {
    for (const network::Translation& vip : network::vips_of(balancer)) addresses.insert(vip.outer.ip);
    for (const auto& [backend, mapping] : std::get<TextMap>(balancer.at("ip-port-mappings")))
      if (const auto source = network::read_backend_mapping(mapping).source) addresses.insert(*source);
  }
  return addresses;
}

/// `kiln import` writes the rows that `subnet` generated, without that key. These are such a
/// switch's DHCP sets, which still have their generated names.
using ImportedSubnets = std::map<Prefix, const RowSpec*>;

ImportedSubnets imported_subnets(const Desired& desired, const RowSpec& on) {
  ImportedSubnets subnets;
  if (!on.texts("subnet").empty()) return subnets;
  const auto& sets = desired.rows_of(catalog::dhcp_options());
  const std::string start = on.name + '.';
  for (auto set = sets.lower_bound(start); set != sets.end() && set->first.starts_with(start); ++set)
    if (const Prefix network = valid_prefix(set->second.text("cidr"));
        set->first == start + as_key_part(network.text()))
      subnets[network] = &set->second;
  return subnets;
}

nlohmann::json declared_ipv6_mode(const RowSpec& on, const Prefix& network, const ImportedSubnets& imported) {
  if (!network.address.v6) return nullptr;
  if (!on.texts("subnet").empty()) return on.text("ipv6-mode");
  if (!imported.contains(network)) return nullptr;
  return std::get<TextMap>(imported.at(network)->at("options")).contains("dhcpv6_stateless")
             ? "dhcpv6-stateless"
             : "dhcpv6-stateful";
}

std::optional<Ip> declared_gateway(const network::Model& model, const RowSpec& on, const Prefix& network) {
  for (const std::string& text : on.texts("gateway"))
    if (const Ip ip = valid_prefix(text).address; network.contains(ip)) return ip;
  for (const network::Link& link : model.links_of(model.at(on)))
    for (const Ip& ip : ips_of(*link.router_port))
      if (network.contains(ip)) return ip;
  return std::nullopt;
}

/// The set that `subnet` generates, or else one that a port of the switch uses.
const RowSpec* declared_dhcp(const Desired& desired, const RowSpec& on, const Prefix& network) {
  const RowKind& kind = catalog::dhcp_options();
  if (const RowSpec* set = desired.find(kind, on.name + '.' + as_key_part(network.text()))) return set;
  for (const RowSpec* port : desired.rows_in(on, catalog::logical_switch_port()))
    if (const RowSpec* set =
            desired.find(kind, port->text(network.address.v6 ? "dhcpv6-options" : "dhcpv4-options"));
        set != nullptr && valid_prefix(set->text("cidr")) == network)
      return set;
  return nullptr;
}

nlohmann::json declared_subnet(const RowSpec& on, const Prefix& network, const std::optional<Ip>& gateway,
                               bool has_dhcp, const nlohmann::json& mode) {
  nlohmann::json pools = nlohmann::json::array();
  for (const std::string& range : on.texts("pool"))
    if (const std::vector<std::string> ends = split(range, '-'); network.contains(valid_ip(ends.front())))
      pools.push_back({{"start", ends.front()}, {"end", ends.back()}});
  return {{"name", on.name},
          {"cidr", cidr_text(network)},
          {"ip_version", network.address.v6 ? 6 : 4},
          {"gateway_ip", gateway ? nlohmann::json(gateway->text()) : nlohmann::json()},
          {"allocation_pools", pools},
          {"enable_dhcp", has_dhcp},
          {"ipv6_address_mode", mode},
          {"ipv6_ra_mode", mode}};
}

}  // namespace

std::string provider_networks(const Desired& desired, bool with_digests) {
  using Json = nlohmann::json;
  const Json physnets = network::nodes_by_physnet(desired);
  const network::Model model(desired);
  const std::set<Ip> services = declared_service_addresses(desired);
  const auto mark_of = [&](const RowSpec& row) {
    return owner_mark(desired.cluster.name, {row.kind->name, row.key()});
  };
  Json networks = Json::object();
  for (const auto& [name, on] : desired.rows_of(catalog::logical_switch())) {
    Json& declared = networks[mark_of(on)];
    declared["shared"] = std::ranges::count(desired.provider.shared_networks, name) > 0;
    declared["external"] = std::ranges::count(desired.provider.external_networks, name) > 0;
    const ImportedSubnets imported = imported_subnets(desired, on);
    const bool has_imported_dhcp = !imported.empty() && !imported.begin()->first.address.v6;
    declared["mtu"] =
        (has_imported_dhcp ? network::dhcp_offer(*imported.begin()->second).mtu : network::mtu_of_switch(on))
            .value_or(network::kEthernetMtu);
    std::set<Prefix> subnets = subnets_of(model, on);
    for (const auto& [network, set] : imported) subnets.insert(network);
    Json rows = Json::array();
    for (const network::Row* port : model.localnets_of(model.at(on))) rows.push_back(physnet_of(*port));
    for (const Prefix& network : subnets) {
      const RowSpec* dhcp = declared_dhcp(desired, on, network);
      declared["subnets"].push_back(declared_subnet(on, network, declared_gateway(model, on, network),
                                                    dhcp != nullptr,
                                                    declared_ipv6_mode(on, network, imported)));
      if (dhcp != nullptr) declared["dhcp_marks"][cidr_text(network)] = mark_of(*dhcp);
      if (dhcp != nullptr && with_digests) rows.emplace_back(std::get<TextMap>(dhcp->at("options")));
      for (auto ip = services.lower_bound(network.address); ip != services.end() && network.contains(*ip);
           ++ip)
        declared["reserved"].push_back(ip->text());
    }
    if (with_digests) declared["digest"] = stable_number(rows.dump());
  }
  return Json{{"format", kProviderNetworksFormat}, {"networks", networks}, {"physnets", physnets}}.dump(1) +
         '\n';
}

}  // namespace kiln::config

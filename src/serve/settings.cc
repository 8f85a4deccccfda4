#include "serve/settings.h"

#include <algorithm>
#include <utility>

#include "base/address_pool.h"
#include "config/provider_files.h"
#include "config/sugar/subnet_options.h"
#include "serve/networking/pools.h"

namespace kiln::serve {
namespace {

DeclaredNetwork declared_network(const Json& network) {
  DeclaredNetwork declared{.shared = flag(network, "shared"),
                           .external = flag(network, "external"),
                           .mtu = number(network, "mtu"),
                           .subnets = {},
                           .dhcp_marks = {},
                           .reserved = {}};
  for (Json subnet : member(network, "subnets")) {
    if (!subnet.is_object()) continue;
    const Prefix cidr = prefix_in(subnet, "cidr");
    // Without a gateway, the first address is that of the DHCP server.
    if (subnet["allocation_pools"].empty())
      subnet["allocation_pools"] =
          default_pools(cidr, gateway_of(subnet).value_or(IpRange::hosts_of(cidr).first));
    declared.dhcp_marks[text(subnet, "cidr")] = text(member(network, "dhcp_marks"), text(subnet, "cidr"));
    declared.subnets.push_back(std::move(subnet));
  }
  for (const Json& address : member(network, "reserved"))
    declared.reserved.insert(Ip::parse(text(address)).value_or(Ip{}));
  return declared;
}

}  // namespace

Result<Settings> Settings::from(const ProviderSpec& provider, const std::string& networks) {
  Settings settings{
      .provider = provider, .is_ovirt = provider.compat == "ovirt", .declared = {}, .physnet_chassis = {}};
  if (settings.is_ovirt && !provider.defaults.places.has("port-security"))
    settings.provider.defaults.port_security = false;
  const Json all = Json::parse(networks, nullptr, false);
  if (member(all, "format") != config::kProviderNetworksFormat)
    return fail(ErrorCode::precondition, "the file of --networks is damaged, or is from a newer kiln");
  for (const auto& [mark, network] : member(all, "networks").items())
    settings.declared[mark] = declared_network(network);
  for (const auto& [physnet, nodes] : member(all, "physnets").items())
    for (const Json& node : nodes) settings.physnet_chassis[physnet].push_back(text(node));
  return settings;
}

std::vector<std::string> Settings::gateways_for(const std::string& physnet) const {
  const auto found = physnet_chassis.find(physnet);
  return !provider.gateway_nodes.empty() || found == physnet_chassis.end() ? provider.gateway_nodes
                                                                           : found->second;
}

int Settings::default_mtu(bool is_physical) const {
  const int usual = is_ovirt ? 1442 : is_physical ? config::kEthernetMtu : config::kOverlayMtu;
  return std::min(provider.defaults.mtu.value_or(usual), max_mtu());
}

}  // namespace kiln::serve

#include "serve/settings.h"

#include <algorithm>
#include <utility>

#include "base/address_pool.h"
#include "config/provider_files.h"
#include "network/host_settings.h"
#include "serve/applied.h"
#include "serve/networking/pools.h"

namespace kiln::serve {
namespace {

DeclaredNetwork declared_network(const Json& network) {
  DeclaredNetwork declared{.id = text(network, "id"),
                           .shared = flag(network, "shared"),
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

network::NodeLists node_lists_in(const Json& object) {
  network::NodeLists lists;
  for (const auto& [name, nodes] : object.items()) lists[name] = texts_in(nodes);
  return lists;
}

}  // namespace

Result<Settings> Settings::from(const ProviderSpec& provider, const std::string& networks) {
  Settings settings;
  settings.provider = provider;
  settings.is_ovirt = provider.compat == "ovirt";
  const ProviderDefaults& defaults = provider.defaults;
  if (settings.is_ovirt && !defaults.places.has("port-security"))
    settings.provider.defaults.port_security = false;
  if (Json all = Json::parse(networks, nullptr, false); all.is_object()) {
    all.update({{kDefaultsKey, kCurrentDefaults},
                {"compat", provider.compat},
                {"gateway_nodes", provider.gateway_nodes},
                {"zones", network::ProviderGateways::of(provider, {}).by_zone},
                {"requested_chassis", provider.requested_chassis},
                {"dns_servers", defaults.dns_servers},
                {"router_options", defaults.router_options},
                {"gateway_mtu", defaults.gateway_mtu ? Json(*defaults.gateway_mtu) : Json()},
                {"announce", defaults.announce},
                {"reside_on_gateway", defaults.reside_on_gateway}});
    if (provider.indirect_snat) all["indirect_snat"] = true;
    if (std::optional<Settings> complete = settings.with_shared(to_text(all))) return std::move(*complete);
  }
  return fail(ErrorCode::precondition, "the file of --networks is damaged, or is from a newer kiln");
}

std::optional<Settings> Settings::with_shared(const std::string& other) const {
  const Json all = Json::parse(other, nullptr, false);
  if (member(all, "format") != config::kProviderNetworksFormat) return std::nullopt;
  Settings settings = *this;
  settings.shared = other;
  settings.defaults = number(all, kDefaultsKey, kFirstDefaults + 1);  // the second release stated none
  settings.declared.clear();
  for (const auto& [mark, network] : member(all, "networks").items())
    settings.declared[mark] = declared_network(network);
  settings.gateways = {.listed = texts_in(member(all, "gateway_nodes")),
                       .by_physnet = node_lists_in(member(all, "physnets")),
                       .by_zone = node_lists_in(member(all, "zones"))};
  settings.provider.requested_chassis = flag(all, "requested_chassis");
  settings.provider.indirect_snat = flag(all, "indirect_snat");
  ProviderDefaults& usual = settings.provider.defaults;
  usual.dns_servers = texts_in(member(all, "dns_servers"));
  usual.router_options.clear();
  for (const auto& [name, value] : member(all, "router_options").items())
    usual.router_options[name] = text(value);
  usual.gateway_mtu =
      member(all, "gateway_mtu").is_null() ? std::nullopt : std::optional(number(all, "gateway_mtu"));
  usual.announce = flag(all, "announce");
  usual.reside_on_gateway = flag(all, "reside_on_gateway");
  return settings;
}

int Settings::default_mtu(bool is_physical) const {
  const int usual = is_ovirt ? 1442 : is_physical ? network::kEthernetMtu : network::kOverlayMtu;
  return std::min(provider.defaults.mtu.value_or(usual), max_mtu());
}

}  // namespace kiln::serve

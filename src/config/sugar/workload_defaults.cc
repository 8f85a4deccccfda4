#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/address.h"
#include "catalog/catalog.h"
#include "config/sugar/expand.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/network_index.h"
#include "network/ports.h"

// What a workload takes from its port and its switch: addresses, gateways and the MTU.

namespace kiln::config {
namespace {

/// The networks of one switch.
struct SwitchNetworks {
  network::NetworkIndex subnets;
  network::NetworkIndex routers;  ///< the addresses of the router ports on it, or else its `gateway`
};

std::vector<IpInterface> parse_networks(const std::vector<std::string>& texts) {
  std::vector<IpInterface> networks;
  for (const std::string& text : texts)
    if (const auto network = IpInterface::parse(text))
      networks.push_back(*network);
    else if (const auto host = IpAddress::parse(text))
      networks.push_back({.address = *host, .prefix_length = host->v6 ? 128 : 32});
  return networks;
}

network::NetworkIndex gateways_on(const network::Model& model, const RowSpec& on) {
  const std::vector<network::Link>& links = model.links_of(model.at(on));
  if (links.empty()) return network::NetworkIndex(parse_networks(on.texts("gateway")));
  std::vector<Prefix> networks;
  for (const network::Link& link : links)
    std::ranges::copy(network::networks_of(*link.router_port), std::back_inserter(networks));
  return network::NetworkIndex(networks);
}

std::optional<int> find_prefix_length(const IpAddress& address, const SwitchNetworks& networks,
                                      const RowSpec* dhcp_options) {
  for (const network::NetworkIndex* index : {&networks.subnets, &networks.routers})
    if (const auto found = index->first_containing(address)) return index->at(*found).prefix_length;
  const auto cidr = dhcp_options == nullptr ? std::nullopt : IpInterface::parse(dhcp_options->text("cidr"));
  return cidr && cidr->contains(address) ? std::optional(cidr->prefix_length) : std::nullopt;
}

/// The addresses that the port lists after the workload's MAC, if their prefix length is known.
std::vector<std::string> default_ips(const Desired& desired, const RowSpec& port, int mtu,
                                     const SwitchNetworks& networks) {
  constexpr int kLeastMtuForIpv6 = 1280;
  const RowSpec* dhcp_options = desired.find(catalog::dhcp_options(), port.text("dhcpv4-options"));
  const std::optional<Mac> mac = parse_mac(network::mac_of(port));
  std::vector<std::string> ips;
  for (const network::PortAddress& entry : network::addresses_of(port)) {
    if (!mac || entry.mac != mac) continue;
    for (const Prefix& ip : entry.ips) {
      const IpAddress address{ip.address.text(), ip.address.v6};
      if (address.v6 && mtu < kLeastMtuForIpv6) continue;
      if (const auto length = find_prefix_length(address, networks, dhcp_options))
        ips.push_back(IpInterface{.address = address, .prefix_length = *length}.text());
    }
  }
  return ips;
}

std::string find_gateway(const std::string& ip, network::NetworkIndex& routers) {
  const auto own = IpInterface::parse(ip);
  if (!own) return {};
  const auto& inside = routers.inside(*own);
  // The workload may be the gateway itself.
  return inside.empty() || routers.at(inside.front()).address == own->address
             ? ""
             : routers.at(inside.front()).address.text;
}

}  // namespace

void complete_workloads(Desired& desired) {
  if (desired.workloads.empty()) return;
  const network::Model model(desired);
  std::map<std::string, SwitchNetworks> by_switch;
  for (auto& [name, workload] : desired.workloads) {
    const RowSpec* port = desired.find(catalog::logical_switch_port(), workload.port);
    const RowSpec* on = port == nullptr ? nullptr : desired.find(catalog::logical_switch(), port->parent);
    if (on == nullptr) continue;
    if (!by_switch.contains(on->name))
      by_switch.emplace(on->name,
                        SwitchNetworks{.subnets = network::NetworkIndex(parse_networks(on->texts("subnet"))),
                                       .routers = gateways_on(model, *on)});
    SwitchNetworks& networks = by_switch.at(on->name);
    if (!workload.places.has("mtu"))
      workload.mtu = std::get<std::optional<int>>(on->at("mtu")).value_or(workload.mtu);
    workload.has_default_ips = !workload.places.has("ip") && workload.ip.empty();
    if (workload.has_default_ips) workload.set_ips(default_ips(desired, *port, workload.mtu, networks));
    workload.gateway = find_gateway(workload.ip, networks.routers);
    workload.other_gateways.clear();
    for (const std::string& ip : workload.other_ips)
      workload.other_gateways.push_back(find_gateway(ip, networks.routers));
  }
}

}  // namespace kiln::config

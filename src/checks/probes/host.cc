#include "checks/probes/host.h"

#include <algorithm>
#include <cstddef>

#include "base/address_pool.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "network/ports.h"

namespace kiln::checks {
namespace {

using network::default_route_by;

void configure_by_workload(const WorkloadSpec& workload, Port& port) {
  port.workload = workload.name;
  port.node = workload.node;
  const std::vector<std::string> ips = workload.ips();
  std::vector<std::string> gateways = workload.other_gateways;
  gateways.insert(gateways.begin(), workload.gateway);
  gateways.resize(ips.size());
  const bool is_static = workload.has_namespace() && !workload.dhcp;
  for (std::size_t at = 0; at < ips.size(); ++at) {
    const std::optional<Prefix> own = Prefix::parse(ips[at]);
    if (!own || port.macs.empty()) continue;
    auto address = std::ranges::find(port.addresses, own->address, &HostAddress::ip);
    // The workload has the addresses of its port, which may be others than the configuration would allocate.
    if (address == port.addresses.end() && workload.has_default_ips) {
      address =
          std::ranges::find_if(port.addresses, [&](const HostAddress& one) { return own->contains(one.ip); });
      if (address == port.addresses.end()) continue;
    }
    if (address == port.addresses.end())
      address = port.addresses.insert(address, {own->address, *port.macs.begin()});
    if (!is_static && address->routes) continue;
    address->subnet = own->network();
    address->routes.reset();
    if (const auto gateway = Ip::parse(gateways[at])) address->routes = {{default_route_by(*gateway)}};
  }
  for (HostAddress& address : port.addresses)
    if (is_static) address.mtu = workload.mtu;
}

/// An entry of port security with IPv4 addresses alone drops IPv6. A network whose host bits are set allows
/// only that address.
void read_port_security(const network::Row& row, Port& port) {
  const std::vector<std::string> entries = row.column("port_security").as_strings();
  port.is_secured = !entries.empty();
  bool has_ipv6 = entries.empty();
  for (std::string entry : entries) {
    std::ranges::replace(entry, ',', ' ');
    const std::optional<Mac> mac = parse_mac(entry.substr(0, entry.find(' ')));
    if (!mac) continue;
    port.macs.insert(*mac);
    const std::vector<Prefix> listed =
        addresses_in_option(entry.substr(std::min(entry.find(' '), entry.size())));
    has_ipv6 = has_ipv6 || listed.empty() ||
               std::ranges::any_of(listed, [](const Prefix& one) { return one.address.v6; });
    for (const Prefix& written : listed)
      if (const Prefix prefix = written == written.network() ? written : Prefix::of(written.address);
          prefix != Prefix::of(prefix.address) || !port.is_assigned(prefix.address))
        port.allowed.push_back({prefix, *mac});
  }
  if (has_ipv6 && !port.addresses.empty()) port.link_local = link_local_of(port.addresses.front().mac);
  // Without port security, only the configuration knows the shared addresses.
  if (row.spec() != nullptr && !port.is_secured && !port.macs.empty())
    for (const std::string& text : row.spec()->texts("shared-addresses"))
      if (const auto ip = Ip::parse(text)) port.allowed.push_back({Prefix::of(*ip), *port.macs.begin()});
}

/// Adds the addresses of SLAAC, and the link-local ones of further MAC addresses, as far as port security
/// lets them pass.
void add_derived_addresses(network::SwitchHosts& hosts, const network::Row& row,
                           const std::vector<network::Link>& links, Port& port) {
  if (!port.link_local) return;
  const auto names_no_address = [](const std::string& entry) { return addresses_in_option(entry).empty(); };
  const bool may_use_any = std::ranges::all_of(row.column("port_security").as_strings(), names_no_address);
  for (const network::Link& link : links) {
    if (!may_use_any || !network::advertises_slaac(*link.router_port)) continue;
    for (const Prefix& subnet : networks_of(*link.router_port))
      for (const Mac mac : port.macs)
        if (subnet.address.v6 && subnet.length == 64 && !port.is_assigned(eui64_address(subnet, mac)))
          port.derived.push_back(hosts.learned_address(row, eui64_address(subnet, mac), mac));
  }

  for (const Mac mac : port.macs)
    if (const Ip ip = link_local_of(mac); ip != port.link_local)
      port.derived.push_back({ip, mac, Prefix{ip, 64}.network(), std::vector<HostRoute>()});
  for (const HostAddress& address : port.derived)
    port.allowed.push_back({Prefix::of(address.ip), address.mac});
}

}  // namespace

bool Port::is_assigned(const Ip& ip) const {
  return std::ranges::find(addresses, ip, &HostAddress::ip) != addresses.end();
}

std::optional<HostAddress> Port::address(const Ip& ip) const {
  if (const auto own = std::ranges::find(addresses, ip, &HostAddress::ip); own != addresses.end())
    return *own;
  if (const auto own = std::ranges::find(derived, ip, &HostAddress::ip); own != derived.end()) return *own;
  if (ip == link_local)
    return HostAddress{ip, addresses.front().mac, Prefix{ip, 64}.network(), std::vector<HostRoute>(),
                       addresses.front().mtu};
  const auto entry =
      std::ranges::find_if(allowed, [&](const AllowedAddresses& one) { return one.prefix.contains(ip); });
  if (entry == allowed.end()) return std::nullopt;
  auto like = std::ranges::find_if(
      addresses, [&](const HostAddress& one) { return one.subnet && one.subnet->contains(ip); });
  if (like == addresses.end())
    like = std::ranges::find_if(addresses, [&](const HostAddress& one) { return one.ip.v6 == ip.v6; });
  HostAddress further = like == addresses.end() ? HostAddress{} : *like;
  further.ip = ip;
  further.mac = entry->mac;
  return further;
}

bool has_simulated_host(const network::Row& port) {
  const std::string& type = port.text("type");
  return is_host_port(port) || type == "remote" || type == "l2gateway" || type == "vtep";
}

std::vector<const network::Row*> virtual_parents(const network::Model& model, const network::Row& port) {
  std::vector<const network::Row*> parents;
  if (port.text("type") != "virtual") return parents;
  for (const std::string& name : split(port.option("virtual-parents"), ','))
    if (const network::Row* parent = model.named(catalog::logical_switch_port(), std::string(trim(name)));
        parent != nullptr && parent->parent == port.parent && parent->text("type").empty())
      parents.push_back(parent);
  return parents;
}

void configure_host(const network::Model& model, network::SwitchHosts& hosts, const network::Row& row,
                    const WorkloadSpec* workload, Port& port) {
  for (const network::PortAddress& address : addresses_of(row))
    if (address.mac) port.macs.insert(*address.mac);
  port.addresses = hosts.learned_addresses(row);
  if (const network::Row* const dhcp = model.reference(row, "dhcpv4-options"))
    if (const network::Offer offer = network::dhcp_offer(*dhcp);
        offer.router && offer.routes != std::vector{default_route_by(*offer.router)})
      port.unused_gateway = offer.router;
  if (workload != nullptr) configure_by_workload(*workload, port);
  read_port_security(row, port);
  add_derived_addresses(hosts, row, model.links_of(*row.parent), port);
}

}  // namespace kiln::checks

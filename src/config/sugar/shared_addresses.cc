#include "config/sugar/shared_addresses.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "base/address_pool.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/sugar/wiring.h"

// A shared address has no port of its own. OVN passes ARP and neighbour discovery for it to the guests, and
// routers follow their gratuitous ARP. Neutron needs a port of type `virtual` only because it reserves the
// address with a port. Such a port is unreachable until a guest announces the address again, so adding one
// would cut off a running service.

namespace kiln::config {
namespace {

using AddressesOfSwitch = std::map<Ip, SharedAddress>;

void add_user(SharedAddress& address, const Ip& ip, const RowSpec& port) {
  address.ip = ip;
  if (address.users.empty() || address.users.back() != &port) address.users.push_back(&port);
}

void read_allowed_addresses(RowSpec& port, AddressesOfSwitch& addresses) {
  for (const std::string& entry : port.texts("allowed-addresses"))
    for (const std::string& word : split(entry, ' '))
      if (const std::optional<Prefix> allowed = Prefix::parse(word);
          allowed && allowed->length == allowed->address.width())
        add_user(addresses[allowed->address], allowed->address, port);
  const std::vector<std::string> shared = port.texts("shared-addresses");
  for (const std::string& text : shared) addresses[valid_ip(text)].vrrp_peers.push_back(&port);
  if (!port.flag("port-security"))
    std::erase_if(std::get<std::vector<std::string>>(port["allowed-addresses"]),
                  [&](const std::string& entry) { return std::ranges::count(shared, entry) > 0; });
}

/// OVN answers ARP for the address of a port itself, unless the port is virtual.
void add_owner(Expansion& to, const network::Row& owner, AddressesOfSwitch& addresses) {
  const bool is_switch_port = owner.kind == &catalog::logical_switch_port();
  if (is_switch_port && owner.text("type") == "virtual") return;
  for (const Ip& ip : ips_of(owner)) {
    const auto found = addresses.find(ip);
    if (found == addresses.end()) continue;
    SharedAddress& address = found->second;
    if (std::ranges::count(address.users, owner.spec()) == 0) address.users.push_back(owner.spec());
    if (address.vrrp_peers.empty()) continue;
    Diag& diag = to.diags().error(
        "duplicate-ip", address.vrrp_peers.front()->places.at("shared-addresses"),
        fmt::format("shared address {} is the address of {}, so it cannot move", ip.text(), owner.subject()));
    diag.notes.push_back({.text = "that port is defined here", .span = owner.place()});
    diag.help = "share an address that no port has";
  }
}

/// Returns false for an address that may belong to a host elsewhere.
bool check_subnet(Expansion& to, const RowSpec& on, const SharedAddress& address) {
  const std::set<Prefix> subnets = subnets_of(to.model(), on);
  const bool is_inside = std::ranges::any_of(
      subnets, [&](const Prefix& subnet) { return IpRange::hosts_of(subnet).contains(address.ip); });
  if (address.vrrp_peers.empty()) return is_inside && to.model().localnets_of(to.model().at(on)).empty();
  if (!is_inside && !subnets.empty())
    to.diags()
        .error("bad-address", address.vrrp_peers.front()->places.at("shared-addresses"),
               fmt::format("shared address {} is not a host address in a subnet of switch `{}`",
                           address.ip.text(), on.name))
        .help = "use a free address of the subnet; an address from elsewhere belongs in `allowed-addresses`";
  return true;
}

}  // namespace

void allow_shared_addresses(Expansion& to) {
  for (auto& [key, port] : to.rows(catalog::logical_switch_port()))
    for (const std::string& text : std::vector(port.texts("shared-addresses"))) {
      to.at(port.places.at("shared-addresses"));
      to.append(port, "allowed-addresses", text);
    }
}

std::vector<SharedAddress> check_shared_addresses(Expansion& to) {
  std::map<std::string, AddressesOfSwitch> by_switch;
  for (auto& [key, port] : to.rows(catalog::logical_switch_port()))
    if (!port.texts("allowed-addresses").empty()) read_allowed_addresses(port, by_switch[port.parent]);
  std::vector<SharedAddress> all;
  for (auto& [name, addresses] : by_switch) {
    const RowSpec& on = *to.desired().find(catalog::logical_switch(), name);
    for (const RowSpec* port : to.desired().rows_in(on, catalog::logical_switch_port()))
      add_owner(to, *port, addresses);
    for (const network::Link& link : to.model().links_of(to.model().at(on)))
      add_owner(to, *link.router_port, addresses);
    for (auto& [ip, address] : addresses)
      if (check_subnet(to, on, address)) all.push_back(std::move(address));
  }
  return all;
}

}  // namespace kiln::config

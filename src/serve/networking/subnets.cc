#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "serve/networking/addresses.h"
#include "serve/networking/dhcp.h"
#include "serve/networking/handlers.h"
#include "serve/networking/pools.h"
#include "serve/networking/subnet_pools.h"

// A subnet is a DHCP option set. Ports refer to it only if `enable_dhcp` is true.

namespace kiln::serve {
namespace {

Outcome<> check_ipv6_modes(const Json& subnet, const Json& network) {
  const std::string& address_mode = text(subnet, "ipv6_address_mode");
  const std::string& ra_mode = text(subnet, "ipv6_ra_mode");
  const Prefix cidr = prefix_in(subnet, "cidr");
  if (cidr.address.v6 && number(network, "mtu") < 1280)
    return conflict("NetworkMTUSubnetConflict",
                    "An IPv6 subnet needs a network with an mtu of at least 1280.");
  if (address_mode.empty() && ra_mode.empty()) return {};
  const char* const key = address_mode.empty() ? "ipv6_ra_mode" : "ipv6_address_mode";
  if (!cidr.address.v6) return bad_input(key, "it needs ip_version 6");
  if (!address_mode.empty() && !ra_mode.empty() && address_mode != ra_mode)
    return bad_input(key, "it differs from ipv6_ra_mode");
  if (!flag(subnet, "enable_dhcp")) return bad_input(key, "it needs enable_dhcp");
  if (uses_slaac(subnet) && cidr.length != 64)
    return bad_input("cidr", "the EUI-64 address format requires the prefix to be /64");
  return {};
}

Outcome<> check_cidr(Call& call, const Json& subnet, const Object& network) {
  const Prefix cidr = prefix_in(subnet, "cidr");
  if (number(subnet, "ip_version") != (cidr.address.v6 ? 6 : 4))
    return bad_input("ip_version", "it does not match cidr " + cidr_text(cidr));
  // oVirt's own examples use reserved ranges.
  if (cidr.length == 0 || (!call.settings.is_ovirt && !IpRange::hosts_of(cidr).first.is_unicast()))
    return bad_input("cidr", "it is not a network of unicast addresses");
  for (const Object* other : call.draft.find(Type::subnet, "network_id", network.id())) {
    if (call.settings.is_ovirt)
      return bad_request("Unable to create more than one subnet for network " + network.id());
    if (overlap(prefix_in(other->doc, "cidr"), cidr))
      return bad_input(
          "cidr", fmt::format("Requested subnet with cidr: {} for network: {} overlaps with another subnet",
                              cidr_text(cidr), network.id()));
  }
  return {};
}

Outcome<> check_pools(const Call& call, const Json& subnet) {
  const IpRange hosts = IpRange::hosts_of(prefix_in(subnet, "cidr"));
  const std::optional<Ip> gateway = gateway_of(subnet);
  // The first IPv6 address is that of the subnet's routers (RFC 4291, 2.6.1).
  const bool needs_host_address = !hosts.first.v6 || call.settings.is_ovirt;
  if (gateway &&
      (gateway->v6 != hosts.first.v6 || gateway->value == 0 ||
       (needs_host_address && prefix_in(subnet, "cidr").contains(*gateway) && !hosts.contains(*gateway))))
    return bad_input("gateway_ip", gateway->text() + " is not a host address for the subnet");
  std::vector<IpRange> ranges;
  for (const Json& pool : subnet.at("allocation_pools")) {
    const IpRange range = range_of(pool);
    if (!hosts.contains(range.first) || !hosts.contains(range.last) || range.last < range.first)
      return bad_input("allocation_pools", to_text(pool) + " is not a range of host addresses in the subnet");
    if (std::ranges::any_of(ranges, [&](const IpRange& other) {
          return other.contains(range.first) || range.contains(other.first);
        }))
      return conflict("OverlappingAllocationPools", "Two allocation_pools overlap.");
    if (gateway && range.contains(*gateway))
      return conflict("GatewayConflictWithAllocationPools",
                      "gateway_ip " + gateway->text() + " is in allocation pool " + to_text(pool));
    ranges.push_back(range);
  }
  for (const Json& route : subnet.at("host_routes"))
    if (ip_in(route, "nexthop").v6 != hosts.first.v6 ||
        prefix_in(route, "destination").address.v6 != hosts.first.v6)
      return bad_input("host_routes", "a route has another IP version than the subnet");
  return {};
}

/// Gives the ports of the network an address in a new subnet that assigns them without being asked.
Outcome<> address_existing_ports(Call& call, const Json& subnet, const Object& network) {
  if (!uses_slaac(subnet) && !call.settings.is_ovirt) return {};
  Allocator allocator(call, network, "");
  for (const Object* port : call.draft.find(Type::port, "network_id", network.id())) {
    if (is_router_port(port->doc) || !port->is_writable()) continue;
    Json doc = port->doc;
    KILN_TRY_ASSIGN(const Ip ip, allocator.next(subnet, text(doc, "mac_address")));
    doc["fixed_ips"].push_back(fixed_ip(subnet, ip));
    call.revise(Type::port, std::move(doc));
  }
  return {};
}

Outcome<> check_gateway_is_free(Call& call, const Revision& subnet) {
  const std::optional<Ip> old = gateway_of(*subnet.before);
  if (!old || !subnet.changes("gateway_ip")) return {};
  for (const Object* port : call.draft.find(Type::port, "network_id", text(subnet.doc, "network_id")))
    if (address_in(port->doc, subnet.id()) == old)
      return conflict("GatewayIpInUse",
                      fmt::format("Current gateway_ip {} is in use by port {}.", old->text(), port->id()));
  return {};
}

Outcome<> check_subnet(Call& call, Revision& subnet) {
  Json& doc = subnet.doc;
  const bool is_ovirt = call.settings.is_ovirt;
  const std::string network_id = text(doc, "network_id");
  if (is_ovirt && call.draft.get(Type::network, network_id) == nullptr)
    return bad_request("Subnet can not be created, network " + network_id + " does not exist");
  KILN_TRY_ASSIGN(const Object* const network, call.owned(Type::network, network_id));
  if (network->origin == Origin::declared) KILN_TRY(call.writable(Type::network, network_id));
  if (subnet.is_new()) KILN_TRY(take_from_subnet_pool(call, subnet));
  const Prefix cidr = prefix_in(doc, "cidr");
  if (subnet.is_new()) KILN_TRY(check_cidr(call, doc, *network));
  if (subnet.is_new() && !subnet.given.contains("gateway_ip") && !is_ovirt)
    doc["gateway_ip"] = IpRange::hosts_of(cidr).first.text();
  // oVirt's engine knows no pools, so they follow the gateway.
  if (!subnet.given.contains("allocation_pools") &&
      (subnet.is_new() || (is_ovirt && subnet.changes("gateway_ip"))))
    doc["allocation_pools"] = default_pools(cidr, gateway_of(doc));
  if (is_ovirt && !flag(doc, "enable_dhcp"))
    return bad_request("Setting enable_dhcp value to False is not supported");
  if (is_ovirt && subnet.is_new() && cidr.address.v6 && doc["ipv6_ra_mode"].is_null())
    doc["ipv6_address_mode"] = ipv6_mode_of(doc);
  KILN_TRY(check_ipv6_modes(doc, network->doc));
  KILN_TRY(check_pools(call, doc));
  if (!doc["host_routes"].empty() && (cidr.address.v6 || !flag(doc, "enable_dhcp")))
    warn_of_no_effect(call, subnet, "host_routes", "only DHCPv4 announces routes");
  if (!host_routes_fit(doc))
    warn_of_no_effect(call, subnet, "host_routes", "DHCP leaves out the routes beyond 255 bytes");
  if (!doc["dns_nameservers"].empty() && !flag(doc, "enable_dhcp"))
    warn_of_no_effect(call, subnet, "dns_nameservers", "enable_dhcp is false");
  else if (std::ranges::any_of(doc["dns_nameservers"], [&](const Json& server) {
             return text(server).contains(':') != cidr.address.v6;
           }))
    warn_of_no_effect(call, subnet, "dns_nameservers",
                      "a subnet announces only the servers of its IP version");
  call.touch(Type::network, network_id);
  return subnet.is_new() ? address_existing_ports(call, doc, *network) : check_gateway_is_free(call, subnet);
}

Outcome<> release_subnet(Call& call, const Json& subnet) {
  const std::string& id = text(subnet, "id");
  const std::string& network = text(subnet, "network_id");
  const auto refusal = [&](const std::string& user) {
    return call.in_use(
        "SubnetInUse",
        fmt::format("Unable to complete operation on subnet {}: {} has an IP allocation from this subnet.",
                    id, user));
  };
  for (const Object* floating : call.draft.find(Type::floating_ip, "floating_network_id", network))
    if (text(floating->doc, "subnet_id") == id) return refusal("floating IP " + floating->id());
  for (const Object* port : call.draft.find(Type::port, "network_id", network)) {
    if (!address_in(port->doc, id)) continue;
    const bool gives_way = uses_slaac(subnet) || call.settings.is_ovirt;
    const bool is_translated = number(subnet, "ip_version") == 4 &&
                               (call.draft.has(Type::floating_ip, "port_id", port->id()) ||
                                call.draft.has(Type::port_forwarding, "internal_port_id", port->id()));
    if (!gives_way || is_translated || is_router_port(port->doc) || !port->is_writable())
      return refusal("port " + port->id());
    Json doc = port->doc;
    std::erase_if(doc["fixed_ips"].get_ref<Json::array_t&>(),
                  [&](const Json& fixed) { return text(fixed, "subnet_id") == id; });
    call.revise(Type::port, std::move(doc));
  }
  call.touch(Type::network, network);
  return {};
}

void present_subnet(Call& call, const Object& subnet, Json& shown) {
  const Object* const network = call.draft.get(Type::network, text(subnet.doc, "network_id"));
  shown["shared"] = network != nullptr && flag(network->doc, "shared");
  shown["router:external"] = network != nullptr && flag(network->doc, "router:external");
  // The engine's client fails on any subnet that has one.
  if (call.settings.is_ovirt) shown["host_routes"] = Json::array();
}

void add_subnet_rows(Call& call, const Object* /*before*/, const Object* after, RowSet& rows) {
  if (after == nullptr) return;
  if (call.draft.get(Type::network, text(after->doc, "network_id")) == nullptr)
    return rows.keep_rows("its network is missing");
  rows.add_main(*after, {{"cidr", text(after->doc, "cidr")}, {"options", dhcp_options_of(call, after->doc)}});
  rows.set_keys(after->row, "external_ids", {{kKeysKey, note_of_optional_dhcp_options(call, after->doc)}});
}

}  // namespace

Handlers subnet_handlers() {
  return {.check = check_subnet,
          .release = release_subnet,
          .present = present_subnet,
          .add_rows = add_subnet_rows};
}

}  // namespace kiln::serve

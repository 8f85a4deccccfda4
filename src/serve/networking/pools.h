#pragma once

#include <optional>

#include "base/address_pool.h"
#include "base/ip.h"
#include "serve/api/json.h"

/// The addresses of a subnet.

namespace kiln::serve {

/// `allocation_pools` with all host addresses but the gateway.
inline Json default_pools(const Prefix& network, const std::optional<Ip>& gateway) {
  const IpRange hosts = IpRange::hosts_of(network);
  Json pools = Json::array();
  const auto add = [&](Number first, Number last) {
    pools.push_back({{"start", Ip{hosts.first.v6, first}.text()}, {"end", Ip{hosts.first.v6, last}.text()}});
  };
  if (!gateway || !hosts.contains(*gateway)) {
    add(hosts.first.value, hosts.last.value);
    return pools;
  }
  if (hosts.first < *gateway) add(hosts.first.value, gateway->value - 1);
  if (*gateway < hosts.last) add(gateway->value + 1, hosts.last.value);
  return pools;
}

inline IpRange range_of(const Json& pool) {
  return {ip_in(pool, "start"), ip_in(pool, "end")};
}

inline std::optional<Ip> gateway_of(const Json& subnet) {
  return Ip::parse(text(subnet, "gateway_ip"));
}

/// `ipv6_address_mode`, or else `ipv6_ra_mode`, or else stateful.
inline std::string ipv6_mode_of(const Json& subnet) {
  for (const char* key : {"ipv6_address_mode", "ipv6_ra_mode"})
    if (!text(subnet, key).empty()) return text(subnet, key);
  return "dhcpv6-stateful";
}

inline bool has_dhcp(const Json& subnet) {
  return flag(subnet, "enable_dhcp") && ipv6_mode_of(subnet) != "slaac";
}

/// True if hosts make their address from their MAC address.
inline bool uses_slaac(const Json& subnet) {
  return ipv6_mode_of(subnet) != "dhcpv6-stateful";
}

}  // namespace kiln::serve

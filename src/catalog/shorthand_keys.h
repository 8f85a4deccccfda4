#pragma once

#include <array>
#include <vector>

#include "model/field.h"
#include "model/row.h"

/// Keys that have no column. config/sugar/ expands them to other keys and rows.

namespace kiln::catalog {

/// The keys of a switch that need its `subnet`.
inline constexpr std::array kKeysOfSubnets{
    "router", "gateway", "pool", "dhcp", "dhcp-options", "dhcpv6-options", "ipv6-mode", "mtu", "dns-servers"};

std::vector<RowKey> switch_shorthands();
std::vector<RowKey> switch_port_shorthands();
std::vector<RowKey> router_shorthands();
std::vector<RowKey> load_balancer_shorthands();

/// The keys of `health-check-options`, and of the `options` of a plain health check.
std::vector<Field> health_check_settings();

}  // namespace kiln::catalog

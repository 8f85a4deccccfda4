#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/ip.h"
#include "checks/network.h"
#include "checks/probe.h"

/// How a simulated host hands a packet to the network.

namespace kiln::checks {

/// The MAC address of every host on a physical network.
inline constexpr Mac kOutsideMac = 0x026b696c6e01;

/// The name of a physical network's interface. No port's label contains a space.
inline std::string outside_interface(const std::string& physnet) {
  return "physical network " + physnet;
}
inline bool is_outside_interface(const std::string& interface) {
  return interface.starts_with(outside_interface(""));
}

struct FirstHop {
  std::string interface;  ///< a port's label, or outside_interface()
  int vlan = 0;
  Mac source_mac = 0;
  /// Either the neighbour's MAC address, or the IP address to resolve with ARP or neighbour discovery.
  std::optional<Mac> mac = {};
  Ip neighbour = {};
};

/// The ways in which `source` can send to `destination`. A port has one, unless its switch has several
/// routers and nothing selects a gateway, and none if it has no route. An outside host can send to every
/// router and port on a physical network, and through every port that a route leads to it by.
std::vector<FirstHop> first_hops(const End& source, const Ip& destination, const Network& network);

}  // namespace kiln::checks

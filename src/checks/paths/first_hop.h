#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/ip.h"
#include "checks/paths/network.h"
#include "checks/probes/probe.h"

/// How a simulated host hands a packet to the network.

namespace kiln::checks {

struct FirstHop {
  std::string interface;  ///< a port's label, or Localnet::interface
  int vlan = 0;
  Mac source_mac = 0;
  /// Either the neighbour's MAC address, or the IP address to resolve with ARP or neighbour discovery.
  std::optional<Mac> mac = {};
  Ip neighbour = {};
  Uuid on = {};               ///< the switch that it enters
  bool is_arbitrary = false;  ///< the host may prefer any of its first hops, so all of them must work
};

/// Those of a probe's request.
std::vector<FirstHop> first_hops(const Probe& probe, const Network& network);
/// How an outside host on this localnet port sends to an address on its link, or else to a router.
FirstHop hop_from_outside(const Localnet& localnet, const Ip& destination,
                          const RouterLink* router = nullptr);

/// The only router of a host that has one subnet of that IP version, and sends all else there. Otherwise
/// null.
const RouterLink* only_gateway(const End& host, const Network& network);

/// The ways in which `source` can send to `destination`. A port has one, unless its switch has several
/// routers and nothing selects a gateway, and none if it has no route. An outside host can send to every
/// router and port on a physical network, and through every port that a route leads to it by. See
/// Probe::uses_gateways for the last argument.
std::vector<FirstHop> first_hops(const End& source, const Ip& destination, const Network& network,
                                 bool uses_gateway = false);

}  // namespace kiln::checks

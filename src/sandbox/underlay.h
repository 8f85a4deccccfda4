#pragma once

#include <string>
#include <vector>

#include "base/error.h"
#include "sandbox/control.h"
#include "sandbox/sandbox.h"
#include "sandbox/start.h"

/// The network that carries the tunnels between the chassis of a sandbox. It consists of dummy bridges and
/// Unix sockets, so no packet reaches the kernel.

namespace kiln::sandbox {

inline constexpr const char* kUnderlayBridge = "br-phys";

/// The tunnel endpoint of the chassis with this number. The sandbox's first chassis has the number 0.
std::string tunnel_endpoint(int number);

/// Connects each further chassis to the first one. Call it once for a sandbox.
Result<> connect_chassis(const Sandbox& first, const std::vector<const FurtherChassis*>& others);

/// Gives a chassis that connect_chassis() has not connected an underlay bridge without any link.
Result<> add_underlay_bridge(const Sandbox& chassis, int number);
/// A dummy bridge does not answer ARP requests, so a chassis must be told its neighbours. That lasts an hour.
Result<> add_neighbour(Control& vswitchd, int number);
/// Open vSwitch has no route to a tunnel endpoint for a packet with a `pkt.mark`, unlike the kernel.
Result<> add_route_for_mark(Control& vswitchd, const std::string& mark);

}  // namespace kiln::sandbox

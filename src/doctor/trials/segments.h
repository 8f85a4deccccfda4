#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "doctor/trials/guests.h"
#include "resources/context.h"

namespace kiln::doctor {

/// One VLAN of a physical network, and what OVN expects of it.
struct Segment {
  struct User {
    std::string localnet;              ///< the port by which the chassis reaches the segment
    bool is_active = false;            ///< false for a standby gateway
    std::map<Ip, int> next_hops = {};  ///< with the MTU that OVN assumes on the way; 0 if it has none
    std::map<Ip, const network::Row*> active_ports = {};  ///< a router port on this chassis for each next hop
  };

  struct Address {
    const network::Row* row;
    std::string router_port;
    Mac mac;                 ///< of its router port
    HostName host;           ///< the active gateway; "" if that is unknown, or if the address is distributed
    std::set<Ip> next_hops;  ///< of its router, in the same network
  };

  std::string physnet;
  int vlan = 0;
  std::map<HostName, User> users = {};
  std::set<std::string> router_ports = {};
  std::map<Ip, Address> addresses = {};  ///< that OVN's routers answer for
  std::set<Mac> macs = {};               ///< all of OVN's

  /// "physnet public, VLAN 100"
  std::string text() const {
    return "physnet " + physnet + (vlan == 0 ? "" : ", VLAN " + std::to_string(vlan));
  }
};

/// The segments that a gateway or one of these guests uses. A next hop inside OVN is left out.
std::vector<Segment> segments_in_use(const resources::Context& context, const std::vector<Guest>& guests);

}  // namespace kiln::doctor

#pragma once

#include <map>
#include <set>
#include <vector>

#include "base/ip.h"
#include "base/uuid.h"
#include "checks/paths/matcher.h"
#include "checks/paths/network.h"
#include "checks/probes/probe.h"

/// The ARP exchanges that a probe depends on. They follow from the rows and not from a trace, because hosts
/// and routers remember the answers. OVN exempts IPv6 neighbour discovery from ACLs.

namespace kiln::checks {

/// A port asks for the MAC address of a neighbour.
struct Resolution {
  const Port* asker = nullptr;
  Ip source;
  Ip target;
  auto operator<=>(const Resolution&) const = default;
};

/// A packet of a resolution, as it enters or leaves the switch.
struct ResolutionPacket {
  Packet packet;
  bool is_request = true;
  bool leaves = false;
};

class Resolutions {
 public:
  /// The network must outlive this object.
  explicit Resolutions(const Network& network);

  /// Those of the source, of each receiver, and of the routers that lead to an outside end.
  std::set<Resolution> of(const Probe& probe, const Outcome& outcome) const;
  std::vector<ResolutionPacket> packets_of(const Resolution& resolution) const;

 private:
  void add_of_host(const End& host, const Ip& destination, std::set<Resolution>& found) const;
  void add_of_outside(const Ip& source, const Ip& destination, std::set<Resolution>& found) const;
  void add_of_routers(const Ip& outside, std::set<Resolution>& found) const;
  std::vector<const Port*> answerers(const Resolution& resolution) const;

  const Network& network_;
  /// The ports that lead to a router or a physical network. The former have the router's addresses.
  std::map<Uuid, std::vector<Port>> links_;  ///< by switch
};

}  // namespace kiln::checks

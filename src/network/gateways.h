#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "network/model.h"

/// OVN has three ways to write a gateway: options:chassis of a router, and `ha_chassis_group` or
/// `gateway_chassis` of a router port. Each overrides the next.

namespace kiln::network {

/// A chassis that a gateway can run on.
struct Candidate {
  std::string chassis;
  std::int64_t priority = 0;
  const Row* row = nullptr;  ///< the row that names it

  /// Of two with the same priority, OVN prefers the greater name.
  bool outranks(const Candidate& other) const;
};

/// The priority of a gateway chassis, by its position in a list of the configuration.
inline int gateway_priority(std::size_t position) {
  return 999 - static_cast<int>(position);
}

/// A gateway router, or a distributed gateway port.
struct Gateway {
  const Row* router;
  const Row* port;                    ///< null for a gateway router
  std::vector<Candidate> candidates;  ///< the preferred one first

  const Row& row() const { return port == nullptr ? *router : *port; }
  /// The names of the candidates.
  std::vector<std::string> chassis() const;
};

std::vector<Gateway> gateways_of(const Model& model, const Row& router);
/// The peer's router if its `options.chassis` names a node that this port's router is not bound to, or null.
const Row* bound_peer_of(const Model& model, const Row& port);
/// The members of an HA chassis group, or the `gateway_chassis` of a router port, the preferred one first.
std::vector<Candidate> members_of(const Model& model, const Row& holder);
bool has_chassis_group(const Row& port);
/// The HA chassis group of a router port, or null.
const Row* chassis_group_of(const Model& model, const Row& port);
/// True if the router port has an HA chassis group or gateway chassis.
bool is_gateway_port(const Model& model, const Row& port);

/// The links through which a gateway reaches the outside.
std::vector<const Link*> outer_links(const Model& model, const Gateway& gateway);
/// True for the routers and switches that kiln generates for BGP, and updates along with the nodes.
bool is_for_bgp(const Row& row);
/// True if the gateway leads to such a router.
bool uses_bgp(const Model& model, const Gateway& gateway);

/// The switches of a router, except those behind its gateway ports.
std::set<std::string> inner_switches(const Model& model, const Row& router);
/// The networks of a router's ports, except its links to peers and to the outside.
std::set<Prefix> networks_behind(const Model& model, const Row& router);

/// True if other chassis send the traffic of this gateway port to its chassis over the physical network.
bool redirects_by_bridge(const Row& port);
/// True for a gateway port, and for every port of a gateway router.
bool belongs_to_gateway(const Model& model, const Row& port);
/// True if each node routes over this router port for its own guests.
bool is_distributed(const Model& model, const Row& port);
/// A switch with a load balancer tracks the connections on its physical network, and one with ACLs drops the
/// invalid ones. If each node routes its own packets onto that network, it sees only one direction of them.
/// Returns those switches with guests, each with such a router.
std::map<const Row*, const Row*> switches_that_track_one_way(const Model& model);

}  // namespace kiln::network

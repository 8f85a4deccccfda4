#pragma once

#include <map>
#include <string>
#include <vector>

#include "model/spec.h"

/// Where the routers of the network provider have their gateways. The provider and `kiln apply` both use
/// this.

namespace kiln::network {

/// In `external_ids` of a gateway's HA chassis group: the availability zones of its router, separated by
/// spaces.
inline constexpr const char* kZonesKey = "kiln-api-zones";

using NodeLists = std::map<std::string, std::vector<std::string>>;

/// The nodes that have a bridge for each physical network, in the order of the configuration.
NodeLists nodes_by_physnet(const Desired& desired);

struct ProviderGateways {
  std::vector<std::string> listed;  ///< `gateway-nodes`
  NodeLists by_physnet;
  NodeLists by_zone;

  static ProviderGateways of(const ProviderSpec& provider, NodeLists by_physnet);
  /// The chassis for a gateway to a physical network, or to an overlay if `physnet` is "". Without `zones`,
  /// all zones count.
  std::vector<std::string> candidates(const std::string& physnet,
                                      const std::vector<std::string>& zones = {}) const;
};

/// The priority of each chassis. Routers start at different ones, which spreads their traffic. Those in
/// `current` keep their order above the others, so that a gateway moves only if its chassis leaves.
std::map<std::string, int> gateway_priorities(const std::string& router, std::vector<std::string> candidates,
                                              const std::map<std::string, int>& current);

/// With the mark of the gateway's port, this gives the UUID of a member of its group.
inline std::string gateway_member_role(const std::string& chassis) {
  return "gateway " + chassis;
}

}  // namespace kiln::network

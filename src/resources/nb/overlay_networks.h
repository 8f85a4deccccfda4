#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "model/id.h"

namespace kiln::resources {

struct Context;

/// Which chassis need a tunnel to each other. An overlay network is a set of logical switches and routers
/// that are connected to each other; a switch with a localnet port is not part of one, because its traffic
/// uses the physical network. A chassis belongs to a network if it has one of its ports or is one of its
/// gateways.
class OverlayNetworks {
 public:
  /// Reads the live northbound rows and the interfaces of each chassis, whether kiln manages them or not.
  explicit OverlayNetworks(const Context& context);

  /// A network that both chassis belong to, named after one of its members ("logical switch ls1"), or "".
  std::string shared_by(const HostName& one, const HostName& other) const;

 private:
  /// For each chassis, its networks: the name to report, by an identifier of the network.
  std::map<HostName, std::map<std::size_t, std::string>> networks_;
};

}  // namespace kiln::resources

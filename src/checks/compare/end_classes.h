#pragma once

#include <cstddef>
#include <vector>

#include "checks/compare/correspondence.h"
#include "checks/compare/reachability_groups.h"

namespace kiln::checks {

/// All endpoints of two versions of a network, in classes that both treat alike.
struct EndClasses {
  /// The ports, then the outside hosts, then the addresses that are translated and the backends that differ.
  std::vector<EndClass> all;
  std::size_t first_overlapping = 0;  ///< the first outside host with an address of an inner subnet
  std::size_t sources = 0;            ///< how many can start a connection
};

EndClasses end_classes(const Versions<const Network*>& networks, const std::vector<PortVersions>& ports,
                       const Distinctions& distinctions);

}  // namespace kiln::checks

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checks/paths/network.h"
#include "checks/probes/classes.h"
#include "checks/probes/probe.h"

/// Which ports and addresses of two versions of a network are the same.

namespace kiln::checks {

/// A value for each of the two versions.
template <typename Value>
struct Versions {
  Value before;
  Value after;
  auto operator<=>(const Versions&) const = default;
};

/// A port, which is null in a version that lacks it.
using PortVersions = Versions<const Port*>;

/// A port is the same if it has the same row, label or name in OVN, or if `moved` says so.
std::vector<PortVersions> match_ports(const Versions<const Network*>& networks);

/// One address of an endpoint. A port's assigned addresses may differ between the versions.
using EndVersions = Versions<std::optional<End>>;
std::vector<EndVersions> match_addresses(const PortVersions& port, const Versions<const Network*>& networks,
                                         const Distinctions& distinctions);

}  // namespace kiln::checks

#pragma once

#include <map>
#include <string>
#include <utility>

#include "base/diag.h"
#include "model/spec.h"
#include "resources/context.h"

/// Compares the configured bridges with the links that a host has.

namespace kiln::health {

/// Reports each interface that is missing, is in use, or would lose an address in its bridge.
void check_bridge_ports(const resources::Context& context, const NodeSpec& node, Diags& diags);

/// The value of network::Chassis::diverted for the node's current links, or for the configured ones.
using DivertedVlans = std::map<std::pair<std::string, int>, std::string>;
DivertedVlans diverted_vlans(const resources::Context& context, const NodeSpec& node, bool as_configured);

/// Warns of the VLANs that the configured bridges will miss, unless the live deployment already misses them.
void check_planned_vlans(const resources::Context& context, Diags& diags);

}  // namespace kiln::health

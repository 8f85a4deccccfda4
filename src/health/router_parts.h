#pragma once

#include <vector>

#include "base/address.h"
#include "model/row.h"
#include "resources/context.h"

/// What a configured router has once the configuration is applied, including its unmanaged ports and keys.

namespace kiln::health {

/// The networks of its ports. Every port also has an IPv6 link-local address.
std::vector<IpInterface> router_networks(const resources::Context& context, const RowSpec& router);

/// True if it is a gateway router, or has a distributed gateway port.
bool router_has_gateway(const resources::Context& context, const RowSpec& router);

}  // namespace kiln::health

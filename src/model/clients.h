#pragma once

#include <algorithm>

#include "model/spec.h"

namespace kiln {

/// Incus needs ovn-controller, so its `all` leaves out the nodes that are not chassis.
inline bool runs_on(const ClientSpec& client, const NodeSpec& node) {
  if (client.is_on_all_nodes()) return !client.is_incus() || node.auto_services || node.has("chassis");
  return client.node == node.name || std::ranges::count(client.nodes, node.name) > 0;
}

}  // namespace kiln

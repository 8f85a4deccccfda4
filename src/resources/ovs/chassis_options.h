#pragma once

#include <string>
#include <vector>

#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

namespace kiln::resources {

struct Context;

/// The operations that write the node's bridge mappings, for the transaction that moves a NIC to another
/// bridge. A gateway would be cut off between two transactions. It is empty while BGP changes the mappings
/// too.
ovsdb::Transaction write_bridge_mappings(const Context& context, const NodeSpec& node);

/// The `controller-options` that kiln has set, given external_ids of Open_vSwitch.
TextMap managed_controller_options(const ovsdb::Value& external_ids);

/// The elements of ovn-bridge-mappings that kiln has added for `physnet` keys, as "physnet:bridge".
std::vector<std::string> managed_bridge_mappings(const ovsdb::Value& external_ids);

}  // namespace kiln::resources

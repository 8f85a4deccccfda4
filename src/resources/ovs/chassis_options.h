#pragma once

#include <string>
#include <vector>

#include "model/row.h"
#include "ovsdb/value.h"

namespace kiln::resources {

/// The `controller-options` that kiln has set, given external_ids of Open_vSwitch.
TextMap managed_controller_options(const ovsdb::Value& external_ids);

/// The elements of ovn-bridge-mappings that kiln has added for `physnet` keys, as "physnet:bridge".
std::vector<std::string> managed_bridge_mappings(const ovsdb::Value& external_ids);

}  // namespace kiln::resources

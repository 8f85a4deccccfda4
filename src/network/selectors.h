#pragma once

#include <optional>
#include <vector>

#include "model/traffic.h"
#include "network/model.h"

namespace kiln::network {

/// The switch ports that an endpoint of a check or a trace names by a name in the database, or by a name that
/// the rows have in their manager. Nothing if no port, switch or group has that name.
std::optional<std::vector<const Row*>> ports_named_by(const Model& model, const Selector& selector);

}  // namespace kiln::network

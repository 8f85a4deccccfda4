#pragma once

#include <string>
#include <vector>

#include "model/spec.h"
#include "resources/resource.h"

namespace kiln::resources {

struct Context;

inline ResourceId provider_gateways_id(const std::string& cluster) {
  return {.kind = "provider-gateways", .name = cluster};
}

/// What a node waits for before it stops being a gateway for the routers of the network provider. There is
/// nothing unless they move. `step` is the suffix of the step that waits.
std::vector<Need> needs_of_former_gateway(const Context& context, const HostName& node, const char* step);

}  // namespace kiln::resources

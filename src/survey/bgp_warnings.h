#pragma once

#include <vector>

#include "model/fact.h"
#include "model/spec.h"
#include "model/trouble.h"

namespace kiln::survey {

/// Each address family that a node with an established session advertises, but has learned no route of. It is
/// only a warning, because another gateway may have a route, and a peer on the link needs none.
std::vector<Trouble> bgp_warnings(const Desired& desired, const Facts& facts);

}  // namespace kiln::survey

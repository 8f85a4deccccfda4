#pragma once

#include "serve/networking/handlers.h"

namespace kiln::serve {

/// Sets or checks `cidr` and `subnetpool_id` of a new subnet.
Outcome<> take_from_subnet_pool(Call& call, Revision& subnet);

}  // namespace kiln::serve

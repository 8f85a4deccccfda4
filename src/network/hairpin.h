#pragma once

#include "base/ip.h"
#include "network/row.h"

namespace kiln::network {

/// The source that a backend sees when its connection to this VIP leads back to itself.
Ip hairpin_source(const Row& balancer, const Ip& vip);

}  // namespace kiln::network

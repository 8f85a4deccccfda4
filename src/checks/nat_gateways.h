#pragma once

#include <vector>

#include "checks/network.h"
#include "health/rejected_rows.h"

namespace kiln::checks {

/// One managed NAT rule of each router that has no gateway. OVN ignores these rules without a log line.
std::vector<health::RejectedRow> nat_without_gateway(const Network& network);

}  // namespace kiln::checks

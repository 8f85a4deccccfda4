#pragma once

#include <string_view>

#include "base/diag.h"
#include "model/spec.h"

namespace kiln::config {

/// Checks that each [[checks]] entry is complete, and that its endpoints are defined.
void check_traffic(const Desired& desired, Diags& diags);

/// Warns about the endpoints that only unmanaged rows can have, where check_traffic() has allowed them.
void assume_unmanaged_endpoints(Desired& desired, Diags& diags);

/// True for the words that other firewalls have for `*`, such as `any`.
bool means_everything(std::string_view text);

/// False for a port, switch, group, workload, load balancer or floating IP that the configuration does not
/// have.
bool is_defined(const Selector& selector, const Desired& desired);

}  // namespace kiln::config

#pragma once

#include "base/diag.h"
#include "model/spec.h"

namespace kiln::config {

/// The nodes, the type and the units of each of [clients].
void check_client_services(const Desired& desired, Diags& diags);

}  // namespace kiln::config

#pragma once

#include "base/diag.h"
#include "model/spec.h"

namespace kiln::config {

/// Checks that each [[checks]] entry is complete, and that its endpoints are defined.
void check_traffic(const Desired& desired, Diags& diags);

}  // namespace kiln::config

#pragma once

#include "base/diag.h"
#include "model/spec.h"

namespace kiln::config {

/// Checks the `podman` table of each node.
void check_podman(const Desired& desired, Diags& diags);

}  // namespace kiln::config

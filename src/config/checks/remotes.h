#pragma once

#include <string>

#include "base/diag.h"
#include "model/spec.h"

namespace kiln::config {

/// Checks [northbound] and [southbound], and how they fit the nodes.
void check_remotes(const Desired& desired, Diags& diags);

/// Reports `no-nodes` if the configuration names nothing that kiln could connect to.
void require_target(const Desired& desired, Diags& diags);

/// The logical networks of a configuration alone, directed at the databases of the sandbox in `directory`.
Desired for_sandbox(const Desired& desired, const std::string& directory, const std::string& northbound,
                    const std::string& southbound);

}  // namespace kiln::config

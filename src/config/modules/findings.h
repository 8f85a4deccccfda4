#pragma once

#include "base/diag.h"

namespace kiln::config {

/// The findings as they are shown: one in a module names its instance in a note, and the same finding in
/// further instances becomes a list of their names. Call it once, after the last finding is added or
/// withdrawn.
Diags merge_instance_findings(const Diags& diags);

}  // namespace kiln::config

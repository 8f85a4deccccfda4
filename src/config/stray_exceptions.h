#pragma once

#include "base/diag.h"
#include "config/sugar/range.h"
#include "config/syntax/value.h"

namespace kiln::config {

/// Warns of the tables that read as an exception to a range or a module, but define a new object: after a
/// typo, or because the range has shrunk. `root` is the merged tree.
void warn_about_stray_exceptions(const Value& root, const Ranges& ranges, Diags& diags);

}  // namespace kiln::config

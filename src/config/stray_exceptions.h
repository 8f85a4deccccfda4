#pragma once

#include <string>
#include <vector>

#include "base/diag.h"
#include "config/sugar/range.h"
#include "config/syntax/value.h"

namespace kiln::config {

/// Warns of the tables that read as an exception to a range or a module, but define a new object: after a
/// typo, or because the range has shrunk. `root` is the merged tree, and `disabled` names the instances that
/// are left out.
void warn_about_stray_exceptions(const Value& root, const Ranges& ranges,
                                 const std::vector<std::string>& disabled, Diags& diags);

}  // namespace kiln::config

#pragma once

#include <vector>

#include "base/diag.h"
#include "config/modules/instances.h"
#include "config/modules/module_files.h"
#include "config/modules/renames.h"
#include "config/sugar/range.h"
#include "config/syntax/value.h"

namespace kiln::config {

/// What the instances of a configuration stand for.
struct ExpandedModules {
  /// One for each instance, without variables, ranges or `[modules]`. They merge like included files.
  std::vector<Value> trees;
  InstanceRenames renames;
  bool is_whole = true;     ///< false: instances are left out because of errors
  bool is_refused = false;  ///< by a cycle or a limit; `trees` is then of no use
};

/// Expands the instances, and those that their modules declare. With `skips_empty`, the latter are
/// not checked if their modules define nothing.
ExpandedModules expand_modules(std::vector<Instance> instances, ModuleFiles& files, bool skips_empty,
                               Ranges& ranges, Diags& diags);

}  // namespace kiln::config

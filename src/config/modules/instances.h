#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/diag.h"
#include "config/sugar/range.h"
#include "config/syntax/value.h"

namespace kiln::config {

/// One use of a module: a `[modules.NAME]`, or one name of its range.
struct Instance {
  /// The instance as it was before `moved`.
  struct Former {
    std::string name;
    Value vars;  ///< a value that is the name of the instance is the previous name here
    Span place;  ///< of `moved`
  };

  std::string name;
  Span place;
  bool enabled = true;
  std::string path;  ///< of the module
  Span source_place;
  Value vars;
  std::optional<Former> former;
};

/// Removes `[modules]` from the tree of one file, and appends its instances in the order of the file. Returns
/// false if some are left out because of errors.
bool take_instances(Value& root, std::vector<Instance>& instances, Ranges& ranges, Diags& diags);

/// Removes the instances whose name or previous name is taken by another, with an error. Returns false if
/// there was one.
bool drop_conflicting_instances(std::vector<Instance>& instances, Diags& diags);

}  // namespace kiln::config

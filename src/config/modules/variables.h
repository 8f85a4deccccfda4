#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/diag.h"
#include "base/source_file.h"
#include "config/modules/substitution.h"
#include "config/sugar/range.h"
#include "config/syntax/value.h"

namespace kiln::config {

/// One entry of a module's `[variables]`.
struct Variable {
  std::string name;
  Value::Type type = Value::Type::string;
  std::optional<Value> default_value;
  Span place;
};

/// Removes `[variables]` from the tree of a module, and returns them in the order of the file. Returns
/// nothing after an error.
std::optional<std::vector<Variable>> take_variables(Value& root, Diags& diags);

/// The variables of the instance `name`, from its `vars` and the defaults. `file` is the module for this
/// instance. Returns nothing after an error.
std::optional<Variables> bind_variables(const std::vector<Variable>& declared, const std::string& name,
                                        const Value& vars, const SourceFile& file, Ranges& ranges,
                                        Diags& diags);

}  // namespace kiln::config

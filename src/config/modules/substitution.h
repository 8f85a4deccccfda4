#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "base/diag.h"
#include "base/source_file.h"
#include "config/sugar/range.h"
#include "config/syntax/value.h"

namespace kiln::config {

/// The values of the variables of one instance, `name` included. A value is a string, an integer, a boolean
/// or an array of these, so it cannot add a key or a table.
using Variables = std::map<std::string, Value, std::less<>>;

/// A copy of a part of a module, with each `${…}` in its keys and strings replaced, and with places in
/// `file`. The values are not searched for variables again. The copy counts towards the size in `ranges`.
/// Returns nothing after an error.
std::optional<Value> substitute(const Value& value, const Variables& variables, const SourceFile& file,
                                Ranges& ranges, Diags& diags);

/// The same position in the file of an instance.
Span place_in(const SourceFile& file, const Span& place);

}  // namespace kiln::config

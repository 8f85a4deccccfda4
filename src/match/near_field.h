#pragma once

#include <string_view>

#include "match/expression.h"
#include "match/problem.h"

namespace kiln::match {

/// Describes a name that `find_field` does not know. A misspelt field, or another tool's name for a field, is
/// an error with a suggestion. Any other name is only a warning, because a newer OVN might know it.
Problem unknown_field(std::string_view name, Range range);

}  // namespace kiln::match

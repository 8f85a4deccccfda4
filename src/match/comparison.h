#pragma once

#include <string_view>
#include <vector>

#include "match/expression.h"
#include "match/problem.h"

namespace kiln::match {

/// Checks that the bit range, the operator and the constants of a comparison suit its field. `negated` says
/// that the comparison is inside an odd number of `!` operators, and `text` is the whole match. An unknown
/// field has no problems here. An error is the only element of the result.
std::vector<Problem> check_comparison(const Comparison& comparison, bool negated, std::string_view text);

}  // namespace kiln::match

#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "match/expression.h"
#include "match/problem.h"

namespace kiln::match {

struct Parsed {
  /// Empty exactly if `problems` contains an error.
  std::optional<Expression> expression = {};
  /// Parsing stops at the first error, as it does in OVN. An error is therefore the only problem.
  std::vector<Problem> problems = {};
  /// A `//` comment that runs to the end of the text. It would also hide any text that is appended.
  std::optional<Range> open_comment = {};
};

/// Parses a match with the rules of ovn-controller. The names of address sets, port groups and ports are not
/// resolved; the caller finds them with `leaves`.
Parsed parse(std::string_view text);

}  // namespace kiln::match

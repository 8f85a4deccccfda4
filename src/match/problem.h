#pragma once

#include <string>

#include "match/expression.h"

namespace kiln::match {

/// A finding in the text of a match. `message` and `help` follow the conventions of `Diag`.
struct Problem {
  enum class Kind {
    error,       ///< OVN cannot parse the match, and ignores the row.
    unverified,  ///< A warning: whether OVN can parse it depends on the release or on a chassis's variables.
    suspicious,  ///< A warning: OVN accepts it, but it probably does not select the intended packets.
  };

  Kind kind = Kind::error;
  Range range = {};
  std::string message = {};
  std::string help = {};
};

}  // namespace kiln::match

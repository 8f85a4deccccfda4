#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/error.h"
#include "checks/packets/examiner.h"

namespace kiln::checks {

/// The result of `kiln trace`. The base is that of the first pair of addresses.
struct Trace : ProbeResult {
  /// The other connections that a check between the same ends covers, if their verdicts differ.
  std::vector<ProbeResult> others = {};
};

/// Finds the paths of a connection. `v6` selects an IP version. The error is `not_found` if an endpoint is
/// not usable.
Result<Trace> trace(const std::string& from, const std::string& to, const Service& service,
                    std::optional<bool> v6, Testbed& testbed);

}  // namespace kiln::checks

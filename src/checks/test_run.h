#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/seams.h"
#include "checks/compare/reachability.h"
#include "checks/paths/failover.h"
#include "checks/run.h"
#include "health/rejected_rows.h"

namespace kiln::checks {

/// The result of `kiln test`.
struct TestRun {
  std::string cluster;
  std::string version;  ///< of OVN
  std::set<std::string> down = {};
  Failover failover = {};
  std::vector<health::RejectedRow> rejected = {};
  std::vector<CheckResult> checks = {};
  std::string since = {};  ///< the commit that `reachability` compares with, or ""
  std::optional<Reachability> reachability = {};
  Duration took{};
  std::size_t chassis = 1;  ///< that the sandbox ran for the probes

  bool passed() const {
    return rejected.empty() && std::ranges::all_of(checks, &CheckResult::passed) &&
           (!reachability || reachability->undecided.empty());
  }
};

}  // namespace kiln::checks

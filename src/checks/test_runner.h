#pragma once

#include <vector>

#include "checks/test_run.h"
#include "checks/testbed/testbed.h"

namespace kiln::checks {

/// Runs the checks on a testbed that was prepared with `options`. With an `earlier` configuration, it also
/// finds the traffic and the results that differ from it. The caller sets `since` and `took`.
Result<TestRun> run_test(const std::vector<CheckSpec>& selected, Testbed& testbed,
                         const TestbedOptions& options, const Desired* earlier, Explain explain,
                         bool with_matrix);

}  // namespace kiln::checks

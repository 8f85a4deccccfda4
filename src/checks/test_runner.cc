#include "checks/test_runner.h"

#include <future>
#include <memory>
#include <utility>

#include "checks/probes/check_plan.h"

namespace kiln::checks {

Result<TestRun> run_test(const std::vector<CheckSpec>& selected, Testbed& testbed,
                         const TestbedOptions& options, const Desired* earlier, Explain explain,
                         bool with_matrix) {
  TestRun run{testbed.network().desired().cluster.name, options.ovn.version, options.down};
  std::unique_ptr<Testbed> before;
  if (earlier) {
    KILN_TRY_ASSIGN(before, Testbed::prepare({*earlier}, options.without_progress()));
  }
  using Plan = std::unique_ptr<CheckPlan>;
  std::future<Result<Plan>> planning = std::async(std::launch::async, [&]() -> Result<Plan> {
    if (!before || selected.empty()) return nullptr;
    return CheckPlan::make(selected, *before, &testbed.network());
  });
  KILN_TRY_ASSIGN(Plan plan, CheckPlan::make(selected, testbed));
  if (before) options.progress("choosing the probes for the old network");
  KILN_TRY_ASSIGN(Plan earlier_plan, planning.get());
  const auto run_new_checks = [&]() -> Result<> {
    KILN_TRY_ASSIGN(run.checks, run_checks(selected, testbed, explain, std::move(plan)));
    run.chassis = testbed.running_chassis().size();
    run.failover = testbed.failover();
    KILN_TRY_ASSIGN(run.rejected, testbed.rejected_rows());
    return {};
  };
  std::vector<CheckResult> earlier_results;
  const auto run_earlier_checks = [&]() -> Result<> {
    if (!earlier_plan) return {};
    KILN_TRY_ASSIGN(earlier_results, run_checks(selected, *before, Explain::nothing, std::move(earlier_plan),
                                                &testbed.network()));
    return {};
  };
  if (before || with_matrix) {
    KILN_TRY_ASSIGN(auto comparison, Comparison::prepare(before.get(), testbed, with_matrix));
    KILN_TRY_ASSIGN(run.reachability, comparison.run(run_earlier_checks, run_new_checks));
  } else {
    KILN_TRY(run_new_checks());
  }
  if (before && run.reachability && !run.checks.empty()) {
    before->set_progress(options.progress);
    KILN_TRY_ASSIGN(run.reachability->changed_checks,
                    changed_results(selected, *before, std::move(earlier_results), run.checks));
  }
  return run;
}

}  // namespace kiln::checks

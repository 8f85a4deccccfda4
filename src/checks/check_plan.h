#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "base/error.h"
#include "checks/analysis.h"
#include "checks/classes.h"
#include "checks/examiner.h"
#include "checks/expand.h"
#include "checks/pair_paths.h"
#include "checks/sampler.h"
#include "checks/testbed.h"
#include "model/spec.h"

namespace kiln::checks {

/// The probes for all checks of a run. Only run() needs a sandbox.
class CheckPlan {
 public:
  /// The results of the same checks on a later version of the network.
  struct Later {
    const Testbed& testbed;
    std::vector<bool> passed;
  };

  /// It fails if the checks exceed a limit. With `later`, a check that passes there is only probed on the
  /// paths that have changed. The testbeds must outlive the plan.
  static Result<std::unique_ptr<CheckPlan>> make(const std::vector<CheckSpec>& checks, const Testbed& testbed,
                                                 const Later* later = nullptr);

  Analysis& analysis() { return analysis_; }
  std::vector<int> source_ports() const { return distinctions_.source_ports(); }
  const Expansion& expansion(std::size_t check) const { return expansions_[check]; }

  /// Returns the probes that were sent for each check.
  Result<std::vector<std::vector<Examination>>> run(Examiner& examiner);

 private:
  explicit CheckPlan(const Network& network) : analysis_(network), distinctions_({&network}) {}

  Result<> add(const std::vector<CheckSpec>& checks, const Testbed& testbed, const Later* later);
  Result<> count_pairs(const std::vector<CheckSpec>& checks) const;

  Analysis analysis_;
  Distinctions distinctions_;
  PortClasses port_classes_{distinctions_};
  Sampler sampler_{analysis_, distinctions_};
  std::vector<Expansion> expansions_;
  std::vector<std::size_t> ends_;  ///< for each check, the number after that of its last probe
};

}  // namespace kiln::checks

#pragma once

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "base/error.h"
#include "checks/compare/pair_paths.h"
#include "checks/packets/examiner.h"
#include "checks/paths/analysis.h"
#include "checks/probes/classes.h"
#include "checks/probes/expand.h"
#include "checks/probes/sampler.h"
#include "checks/testbed/testbed.h"
#include "model/spec.h"

namespace kiln::checks {

/// The probes for all checks of a run. Only run() needs a sandbox.
class CheckPlan {
 public:
  /// It fails if the checks exceed a limit. For checks that pass on a `later` version of the network, only
  /// the paths that have changed are probed. Another thread may use that network meanwhile. The testbed must
  /// outlive the plan.
  static Result<std::unique_ptr<CheckPlan>> make(const std::vector<CheckSpec>& checks, const Testbed& testbed,
                                                 const Network* later = nullptr);

  /// The same with a probe for each class of `distinctions`, which may be those of more networks.
  static Result<std::unique_ptr<CheckPlan>> make(const std::vector<CheckSpec>& checks, const Testbed& testbed,
                                                 Distinctions distinctions);

  /// The same checks without the shortcut of ClosedPairs.
  Result<std::unique_ptr<CheckPlan>> with_every_pair(const std::vector<CheckSpec>& checks,
                                                     const Testbed& testbed) const;
  /// After run(): false if the results do not hold for the pairs that were not followed.
  bool is_confirmed() const { return !closed_pairs_ || closed_pairs_->are_confirmed(sampler_); }

  /// False if a sandbox has turned out to have other rows than expected.
  bool is_for(const Network& network, const Network* later) const {
    return &analysis_.network == &network && later_ == later;
  }
  Analysis& analysis() { return analysis_; }
  const Distinctions& distinctions() const { return distinctions_; }
  const Expansion& expansion(std::size_t check) const { return expansions_[check]; }
  /// Those that are sent, and those for which they stand.
  std::vector<Probe> probes_of(std::size_t check) const;

  /// Returns the probes that were sent for each check.
  Result<std::vector<std::vector<Examination>>> run(Examiner& examiner);

 private:
  CheckPlan(const Network& network, const Network* later, Distinctions distinctions)
      : later_(later), analysis_(network), distinctions_(std::move(distinctions)) {}

  static Result<std::unique_ptr<CheckPlan>> filled(std::unique_ptr<CheckPlan> plan,
                                                   const std::vector<CheckSpec>& checks,
                                                   const Testbed& testbed, bool has_all_port_classes);
  Result<> add(const std::vector<CheckSpec>& checks, const Testbed& testbed, bool has_all_port_classes);
  Result<> count_pairs(const std::vector<CheckSpec>& checks) const;

  const Network* later_;
  Analysis analysis_;
  Distinctions distinctions_;
  PortClasses port_classes_{distinctions_};
  Sampler sampler_{analysis_, distinctions_};
  std::optional<ClosedPairs> closed_pairs_;
  std::vector<Expansion> expansions_;
  std::vector<std::size_t> ends_;  ///< for each check, the number after that of its last probe
};

}  // namespace kiln::checks

#pragma once

#include <optional>
#include <string>

#include "engine/observer.h"
#include "engine/session.h"

namespace kiln::engine {

/// Carries out `on-failed-check` around the rounds of one run, and records the results of the checks.
class ChangeGuard {
 public:
  /// All arguments outlive it.
  ChangeGuard(Session& session, const Policy& policy, Observer& observer)
      : session_(session), policy_(policy), observer_(observer) {}

  /// Before the approval of each round. Refuses a plan that would break a check.
  std::optional<Refusal> examine(const Planned& planned);
  /// True if the last examine() ran checks, so that the facts of the plan may be outdated.
  bool took_time() const { return took_time_; }
  /// Before the first step of each round, also of one without steps.
  std::optional<Refusal> prepare(const Plan& plan, const RunInput& desired);
  /// After the last round. It may roll back, and adds that or its advice to the report.
  void conclude(Report& report, const RunInput& desired);

 private:
  void advise(Report& report, const RunInput& desired) const;
  void forget_rolled_back_commit(const RunInput& desired);

  Session& session_;
  const Policy& policy_;
  Observer& observer_;
  bool is_first_round_ = true;
  bool is_new_deployment_ = false;  ///< the run creates the northbound database
  bool took_time_ = false;
  bool has_examined_ = false;  ///< the checks have passed the guard
  bool has_undo_ = false;      ///< an undo record may be stored
  bool has_record_ = false;    ///< results of checks are stored
  bool changed_networks_ = false;
  std::string earlier_commit_;
  std::string rolled_back_;  ///< the value of kRolledBackKey
};

}  // namespace kiln::engine

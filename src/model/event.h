#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "model/plan.h"

/// What the engine announces while it runs, and what it says at the end.

namespace kiln {

struct RunStarted {
  std::size_t steps = 0;
};
struct StepStarted {
  std::string step;
};
struct ActionDone {
  std::string step;
  std::string action;  ///< describe(action)
  bool changed = false;
  Duration took{};
};
struct GateWaiting {
  std::string step;
  std::string condition;
  std::string seen;  ///< what the last look said
  Duration waited{};
};
struct StepDone {
  std::string step;
  Duration took{};
};
struct StepFailed {
  std::string step;
  std::string error;
};
struct StepSkipped {
  std::string step;
  std::string because;
};
struct RunEnded {
  std::size_t done = 0;
  std::size_t failed = 0;
  std::size_t skipped = 0;
};
struct Looking {  ///< observation of a host began or ended
  HostName host;
  bool done = false;
  std::string problem;  ///< why the host is unknown, or ""
};

using EventBody = std::variant<Looking, RunStarted, StepStarted, ActionDone, GateWaiting, StepDone,
                               StepFailed, StepSkipped, RunEnded>;
struct Event {
  TimePoint at;
  HostName host;
  EventBody body;
};

/// The seam through which a run is watched. Called from one thread at a time.
class Events {
 public:
  virtual ~Events() = default;
  virtual void announce(const Event& event) = 0;
};

enum class StepStatus { done, failed, skipped, not_started };
std::string_view to_string(StepStatus status);

/// What the guard of a step that failed has made of it; worst last.
enum class TakenBack { no, yes, failed };

/// Where the packets of a check were sent. `none` means that it could not be run.
enum class Evidence { none, hosts, sandbox };

struct StepReport {
  std::string step;
  HostName host;
  std::string title;
  StepStatus status = StepStatus::not_started;
  std::string text;  ///< the error, or why it was skipped
  Duration took{};
  TakenBack taken_back = TakenBack::no;
  Evidence evidence = Evidence::none;  ///< only of a check
  bool undecided = false;              ///< a check that failed without being disproved
  bool is_partial = false;             ///< a check that left out the tests which `text` names

  /// True for a check that was run and has shown its claim to be false.
  bool is_disproved() const {
    return status == StepStatus::failed && evidence != Evidence::none && !undecided;
  }
};

bool all_done(const std::vector<StepReport>& steps);

/// One plan that was carried out, with the figures that the journal records and `kiln history` shows.
struct ReportedRound {
  std::string plan_id;
  std::size_t steps = 0;
  std::size_t done = 0;
  std::size_t mutations = 0;
  Duration took{};  ///< from the first step to the last, without the verification
};

/// The attempt to restore the rows of a run that broke a check.
struct Rollback {
  bool restored = false;                ///< the rows are restored
  std::string error = {};               ///< why they are not, or why the checks do not pass again
  std::vector<std::string> kept = {};   ///< the changes of other writers that took precedence
  std::vector<StepReport> checks = {};  ///< the broken checks, run again
};

/// The end of an apply.
struct Report {
  std::string plan_id;
  std::vector<StepReport> steps;  ///< in the order of the plan
  std::size_t mutations = 0;      ///< actions sent to hosts, counted at the transport
  /// What a fresh look still shows: empty is the proof. A line for each of `changes`, then for each of
  /// `troubles`, then for what else remains.
  std::vector<std::string> remaining;
  std::vector<Change> changes;
  std::vector<Finding> troubles;
  std::vector<Readiness> readiness;
  std::vector<HostName> silent;    ///< hosts that did not answer that look
  std::size_t by_hand = 0;         ///< of `remaining`: what no further run ends
  std::vector<StepReport> checks;  ///< [[checks]], after the steps
  bool interrupted = false;
  bool wrote_northbound = false;  ///< rows that OVN is still to take up
  Duration took{};
  Duration waited_for_hosts{};             ///< of `took`: time in looks, actions and gates
  std::vector<ReportedRound> rounds = {};  ///< `mutations` is their sum; `took` adds the verification
  std::optional<Rollback> rollback = {};
  std::vector<std::string> advice = {};  ///< what to do about the failed checks

  bool succeeded() const;
  TakenBack taken_back() const;  ///< the worst of its steps
};

}  // namespace kiln

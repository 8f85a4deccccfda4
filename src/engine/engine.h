#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "engine/history/history_source.h"
#include "model/event.h"
#include "model/fact.h"
#include "model/plan.h"
#include "model/run_input.h"
#include "transport/transport.h"

/// The only place that makes things happen: observe, execute, prove.

namespace kiln::engine {

/// The parts of a deployment that checks cannot use, each with the reason.
struct Unavailable {
  std::map<HostName, std::string> nodes;
  std::map<std::string, std::string> guests;  ///< by workload
};

class IgnoredEvents : public Events {
 public:
  void announce(const Event& /*event*/) override {}
};

/// What a run has to do with. All outlive it.
struct Seams {
  transport::Transport& transport;
  const Clock& clock;
  Random& random;
  Events& events;
  HistorySource history{};
  /// Runs the [[checks]] that are not pings, and adds them to the reports of the pings.
  std::function<void(const RunInput&, const Unavailable&, std::vector<StepReport>& reports)> traffic{};
  /// Takes large data that is no longer needed. A program that is about to exit need not free it.
  std::function<void(std::shared_ptr<const void>)> discard{};
};

struct Limits {
  std::size_t parallel_hosts = 16;  ///< hosts that are looked at or changed at once
  Duration look_timeout{20000};
  Duration gate_interval{200};  ///< between two looks of a gate
};

/// Looks at everything that planning needs, all hosts in parallel; hosts that do not answer leave Unknown
/// facts. Rows of kCluster are read from the leader, else from a connected member. They are Absent if every
/// central answered, none serves the database and none has a file whose server has run; else Unknown.
Facts observe(const Desired& desired, const std::vector<Probe>& probes, Seams& seams, const Limits& limits);

/// Observe, then plan.
struct Planned {
  RunInput desired;  ///< what the file says, and the nodes that it no longer has: the plan is of these
  Facts facts;
  Plan plan;
  Diags diags;  ///< what only the hosts can tell is wrong with the file; errors: nothing may be applied
  /// The places of names that validation warned about, and that exist in the deployment.
  std::vector<Span> confirmed = {};
  /// If harmful changes are deferred: the plan that has them.
  std::optional<Plan> undeferred = {};
  std::set<ResourceId> awaiting_schema;  ///< rows with defaults that the present schema cannot take
};
/// Supplies the plan in place of the planner.
using PlanSource = std::function<Plan(const RunInput& desired)>;
Result<Planned> plan(const RunInput& desired, Seams& seams, const Limits& limits,
                     const PlanSource& source = {});

/// Carries out a plan: starts every step whose needs are done (one at a time in a pool), waits for one,
/// again. A failed step stops what needs it and nothing else. `interrupted` set: what runs is finished,
/// nothing new is started. `journal` may be null; `command` is what it says that was run.
class Journal;
Report execute(const Plan& plan, const Desired& desired, Seams& seams, const Limits& limits, Journal* journal,
               const std::atomic<bool>& interrupted, const std::string& command = "apply");

/// After the steps: a fresh observation must differ in nothing (Report::remaining), OVN takes up what was
/// written (Report::wrote_northbound), then every [[checks]] entry is proven within its deadline
/// (Report::checks). A difference that `saved` was not meant to remove does not remain; health always counts.
void prove(const RunInput& desired, Seams& seams, const Limits& limits, Report& report,
           const Plan* saved = nullptr);

/// How long a [[checks]] entry may take to come true.
inline constexpr Duration kCheckDeadline{30000};

/// Only the checks: `kiln verify`.
std::vector<StepReport> verify(const RunInput& desired, Seams& seams, const Limits& limits,
                               Duration deadline = kCheckDeadline);

}  // namespace kiln::engine

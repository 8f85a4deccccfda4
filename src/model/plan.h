#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/seams.h"
#include "model/action.h"
#include "model/condition.h"
#include "model/finding.h"
#include "model/look.h"
#include "model/loss.h"
#include "model/readiness.h"
#include "model/release_note.h"
#include "model/state.h"

/// A plan is a graph of steps. A step looks whether its guards hold, does its actions in order, then waits
/// for its gates. What apply does is exactly what is in here.

namespace kiln {

struct Gate {
  HostName host;  ///< where to look
  Condition condition;
  Duration deadline{30000};
  bool operator==(const Gate&) const = default;
};

/// What a step puts at risk, worst last.
enum class Risk { none, control_plane, data_plane, quorum };
std::string_view to_string(Risk risk);

/// An edge: the step waits for `step` because of `reason`.
struct StepNeed {
  std::string step;
  std::string reason;
  bool operator==(const StepNeed&) const = default;
};

/// The same for all steps of a pool.
struct PoolLimits {
  int depth = 1;                       ///< so many run at a time
  std::optional<int> max_failed = {};  ///< once more have failed no other begins; unset: the others go on
  bool operator==(const PoolLimits&) const = default;
};

/// The pool of the risky changes to chassis that go through [rollout]. Its limits count hosts: a host keeps
/// its place from one step to the next, and finishes its steps even after `max_failed` is exceeded.
inline constexpr const char* kChassisRolloutPool = "chassis-rollout";

struct Step {
  std::string id;                     ///< unique in the plan: "database/n1/nb:create"
  std::vector<ResourceId> resources;  ///< what it is for: one, or many where rows are written in batches
  HostName host;
  std::string title;              ///< what happens, in a few words: "create OVN_Northbound, first member"
  std::vector<std::string> why;   ///< at least one
  std::vector<Gate> guards = {};  ///< must hold at the moment when the actions begin
  std::vector<Action> actions;    ///< may be empty: then it only waits
  std::vector<Gate> gates;        ///< waited for in order after the actions
  std::vector<StepNeed> needs;    ///< sorted by step
  std::string pool;               ///< steps of one pool take turns; "" = no limit
  PoolLimits pool_limits = {};
  Risk risk = Risk::none;
  bool irreversible = false;
  Duration deadline{120000};  ///< for each action
  bool operator==(const Step&) const = default;

  /// Null unless its host takes it back by itself where it fails.
  const ArmGuard* armed() const {
    return actions.empty() ? nullptr : std::get_if<ArmGuard>(&actions.front());
  }
};

/// Why a step is in a plan, as seen from an earlier commit.
enum class Origin { commits, drift, both };
std::string_view to_string(Origin origin);

/// What `kiln apply` is expected to do after the steps of a plan, when it plans again in the same run.
struct LaterRounds {
  std::vector<Step> steps;  ///< predictions, which are shown and counted but never run
  bool incomplete = false;  ///< there may be more steps, which cannot be predicted
  bool operator==(const LaterRounds&) const = default;
};

/// Everything that plan shows and apply does.
struct Plan {
  std::string cluster;
  std::string id;               ///< of its content: first 12 hexadecimal digits of a SHA-256
  std::string revision;         ///< of git, with "-dirty" where the files differ from it; "" outside git
  std::vector<Change> changes;  ///< every resource that is not Verb::none, sorted by id
  std::size_t unchanged = 0;    ///< resources that are as wanted
  std::string part;             ///< "only n1": of which nodes it is; "" = of all
  bool goes_on = false;         ///< a plan that is made after this one was carried out has more, by design
  std::size_t left_out = 0;     ///< changes that it would have besides, if it were of all
  std::vector<Step> steps;      ///< in an order that respects `needs`
  std::vector<std::string> warnings;
  std::vector<Hindrance> hindrances;  ///< those of the warnings that may keep a run from beginning
  std::vector<Finding> troubles;      ///< what is as wanted and does not work: nothing that steps would mend
  std::vector<Beside> beside;         ///< what others have, sorted by kind and text; no part of the plan's id
  std::vector<ReleaseNote> release_notes;      ///< of the way to another release; no part of its id either
  std::vector<Readiness> readiness;            ///< of all nodes while the databases wait for some; likewise
  std::map<std::string, std::string> digests;  ///< SHA-256 of its files, by path; likewise
  std::string since;                           ///< an earlier commit, or ""; likewise
  std::map<std::string, Origin> origins;       ///< by step, as seen from that
  std::map<ResourceId, Origin> change_origins = {};  ///< the same by change; a deferred change has none
  std::vector<Loss> losses = {};                     ///< not part of the id
  std::vector<Impact> impacts = {};                  ///< not part of the id
  std::vector<AccessChange> access = {};             ///< not part of the id
  /// Of the addresses in `access` and in updates of rows. Not part of the id.
  std::map<std::string, AddressOwner> address_owners = {};
  LaterRounds later;  ///< not part of the id, and not saved: a saved plan has one round
  bool operator==(const Plan&) const = default;

  bool empty() const { return steps.empty() && changes.empty(); }
  /// Everything is as wanted, and works.
  bool well() const { return empty() && troubles.empty(); }
  /// Changes that cannot be made now because something is unknown or refused.
  std::size_t deferred() const;
  /// The change of a resource, or null.
  const Change* find_change(const ResourceId& resource) const;
};

}  // namespace kiln

#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/diag.h"
#include "engine/engine.h"
#include "planner/recheck.h"

/// Between a run and whoever started it, be that a person at a terminal, a pipeline or a program: what they
/// say beforehand, what they are shown and asked meanwhile, and how it ends.

namespace kiln::planner {
struct Recovery;
struct RollingReboot;
}  // namespace kiln::planner

namespace kiln::engine {

struct Backup;
struct RestorePlan;

/// What may be done, said before the run begins.
struct Policy {
  std::string command = "apply";  ///< what journal and lease say that was run
  bool approved = false;          ///< nobody is asked before a plan is carried out
  bool everything_goes = false;   ///< the file wants nothing any more, and that is meant to be lost
  bool loss_approved = false;     ///< nor is anybody asked before databases are made anew or everything goes
  std::size_t allow_delete = 0;   ///< so many deletions are meant, whatever [safety] allows
  Duration patience{0};           ///< how long another run is waited for
  std::string backups = "backups";  ///< the folder for copies of databases that end
  bool in_pipeline = false;         ///< Whether check_committed() applies.
};

/// How a run ended.
enum class Ending {
  done,     ///< nothing to do, or all applied and proven
  failed,   ///< an error not listed below
  invalid,  ///< the file does not fit the hosts
  refused,  ///< it was not approved, more would be deleted than may, or what is lost may return
  stale,    ///< what the plan rests on changed before it began
  held,     ///< another run holds the lease
  waits,    ///< an upgrade goes on later: every member reports first, or some run the new release for a while
  partly,   ///< partly applied, put off or interrupted; a run after it continues
  rolled_back,       ///< a step failed, and its host has taken it back
  roll_back_failed,  ///< or has not, or does not say
  rows_restored,     ///< a check broke, the rows were restored, and it passes again
  restore_failed     ///< the rows could not be restored, or the check still fails
};

/// Why nothing of a plan is done.
struct Refusal {
  Ending ending{};
  std::string text = {};  ///< "" where the observer knows: it said no, or was told what was found
  std::string state = "nothing was changed";
  bool stopped = false;                    ///< somebody wanted it so: no error
  std::size_t deletions = 0;               ///< Policy::allow_delete that would let it pass, or 0
  std::vector<planner::Stale> stale = {};  ///< what changed
  bool breaks_checks = false;
  std::vector<std::string> losses = {};  ///< the subjects that --allow-loss would have to accept
};

/// Watches a run. Every call comes from the thread that runs it, between looks and steps; those are announced
/// by Seams::events. Whoever overrides nothing sees nothing and agrees to nothing.
class Observer {
 public:
  virtual ~Observer() = default;

  /// The places of names that validation could not resolve, and that exist in the deployment.
  virtual void confirmed(const std::vector<Span>& /*places*/) {}
  /// What the hosts tell is wrong with the file; after an error nothing is done.
  virtual void found(const Diags& /*diags*/) {}
  /// All that a round will do, before anybody is asked.
  virtual void show(const Planned& /*planned*/) {}
  virtual void show_restore(const Backup& /*backup*/, const RestorePlan& /*restore*/) {}
  virtual void show_reboot(const planner::RollingReboot& /*reboot*/) {}
  virtual void show_recovery(const planner::Recovery& /*recovery*/, Database /*database*/) {}
  /// From now on hosts are changed, by the steps of this plan.
  virtual void begins(const Plan& /*plan*/) {}
  /// A round is done, and another follows: why.
  virtual void goes_on(const std::string& /*why*/) {}
  /// What else is worth a line.
  virtual void tell(const std::string& /*line*/) {}

  /// Whether the steps may be carried out.
  virtual bool approves(const Plan& /*plan*/) { return false; }
  /// Whether it is meant that rows are lost for good.
  virtual bool accepts_loss(const Plan& /*plan*/) { return false; }
  /// Whether a node may be contacted that nobody but the northbound knows.
  virtual bool may_contact(const NodeSpec& /*node*/) { return false; }
  /// Whether a person has been asked any question, which may have taken long.
  virtual bool has_asked() const { return false; }
};

}  // namespace kiln::engine

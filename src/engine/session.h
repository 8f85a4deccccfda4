#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "engine/checking/guarded_change.h"
#include "engine/checking/live_rows.h"
#include "engine/credentials/authority_store.h"
#include "engine/engine.h"
#include "engine/execution/runner.h"
#include "engine/history/audit.h"
#include "engine/history/journal.h"
#include "engine/safety/lease.h"
#include "engine/stop.h"

namespace kiln::engine {

class Observer;

/// What a run has of the machine that it is started on. All that is referred to outlives it.
struct Machine {
  FileIo& files;
  const Clock& clock;
  Random& random;
  std::function<std::unique_ptr<transport::Transport>(const Desired&, transport::Signer&)> make_transport;
  std::function<std::unique_ptr<Stop>()> listen;  ///< from now on the run can be asked to stop
  Result<std::string> journal;                    ///< its path, or why nothing is written down
  std::string version;                            ///< of this kiln
  HistorySource history{};
  /// Seams::traffic, with the seams of the session.
  std::function<void(const RunInput&, const Unavailable&, Seams&, const Limits&, std::vector<StepReport>&)>
      traffic{};
  /// Session::simulate().
  std::function<Result<std::vector<StepReport>>(const Desired&, const std::vector<std::size_t>&,
                                                const LiveRows&)>
      simulate{};
  /// Session::guard().
  std::function<Result<Breakages>(const Desired&, const GuardedChange&)> guard{};
};

/// Everything that it takes to work on the hosts of one file. `desired` and `events` outlive it.
class Session {
 public:
  Session(const Desired& desired, Machine machine, Events& events, const Limits& limits);
  virtual ~Session() = default;

  Seams& seams() { return seams_; }
  const Limits& limits() const { return limits_; }
  AuthorityStore& authority() { return authority_; }
  FileIo& files() { return machine_.files; }
  const Result<std::string>& journal_file() const { return machine_.journal; }
  std::unique_ptr<Stop> listen() const { return machine_.listen(); }

  /// Runs the checks at these positions on a sandbox copy of the rows, and returns one report for each.
  Result<std::vector<StepReport>> simulate(const Desired& desired, const std::vector<std::size_t>& positions,
                                           const LiveRows& rows) const {
    return machine_.simulate ? machine_.simulate(desired, positions, rows)
                             : fail(ErrorCode::not_found, "there is no sandbox");
  }

  /// Finds the checks that a change breaks although it does not make their results worse.
  Result<Breakages> guard(const Desired& desired, const GuardedChange& change) const {
    return machine_.guard ? machine_.guard(desired, change)
                          : fail(ErrorCode::not_found, "there is no sandbox");
  }

  /// The lease of this run, once it is taken; null before. It is renewed while the session lives, and given
  /// back when it ends.
  HeldLease* lease() { return lease_.get(); }
  std::optional<LeaseRefusal> take_lease(LeaseSelf self, const Desired& desired, Duration patience,
                                         const std::function<void(const Lease&)>& waiting,
                                         bool force = false);
  /// This process, as its lease says that it runs `command`.
  LeaseSelf self(const std::string& command) const;
  /// Whether it was asked to stop while the lease was held: it is given back, and nothing more is begun.
  bool interrupted() const { return stop_ && stop_->asked(); }
  /// seams() for what changes hosts: under the lease, if there is one.
  Seams under_lease(transport::Transport* wrapped = nullptr);

  /// Asks of each node that is out of reach, once, whether it may be contacted; true if one more may.
  bool ask_for_ways(const Desired& planned, Observer& observer);

  /// Where the run is written down, with how its nodes are reached: also those that the file has no more, as
  /// a run that dies has to find them again. An error says why it cannot be. The session outlives it.
  Result<std::unique_ptr<Journal>> open_journal(const Desired& planned);

  /// One that is of no action; nothing with `[audit] enabled = false`.
  void audit(const SecurityEvent& event);

 private:
  /// That there are no more is the last event: a file beside the journal says that it was told.
  void note_whether_audited();

  const Desired& desired_;
  const Machine machine_;
  AuthorityStore authority_;
  std::unique_ptr<transport::Transport> transport_;
  const Limits limits_;
  Seams seams_;
  std::unique_ptr<AuditLog> audit_;
  ThreadWaiter waiter_;
  std::unique_ptr<Stop> stop_;  ///< until the lease is given back
  std::unique_ptr<HeldLease> lease_;
  std::unique_ptr<LeasedTransport> leased_;
  std::unique_ptr<Repeated> renewal_;        ///< of the lease: ends before it
  std::map<std::string, bool> may_contact_;  ///< by address: what was answered
};

}  // namespace kiln::engine

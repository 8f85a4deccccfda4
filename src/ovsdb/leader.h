#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "ovsdb/client.h"
#include "ovsdb/remote.h"

namespace kiln::ovsdb {

/// What one remote says about a database.
struct MemberReport {
  Remote remote;
  Result<DatabaseStatus> status;
  std::unique_ptr<Client> client;  ///< the open connection, if there is a status
};

/// Connects to one remote and reads the database's row of `_Server`. Errors say what to check.
MemberReport ask_member(const Remote& remote, const TlsFiles& tls, const std::string& database,
                        Duration timeout);

/// Finds the leader among the remotes of one database (ovsdb(7), Clustered Database Service Model). A
/// standalone server counts as its own leader. Thread-safe.
///
/// It remembers the cluster id and the highest log index that it has seen, and refuses a member that is in
/// another cluster or behind that index. Reads therefore never go back in time.
class LeaderFinder {
 public:
  LeaderFinder(std::vector<Remote> remotes, TlsFiles tls, std::string database);

  /// A new connection to the leader. The first search gives up after a few seconds. Once a leader has been
  /// found, a search waits up to `timeout` for the next election.
  Result<std::unique_ptr<Client>> connect(Duration timeout);
  /// Fails with `unreachable` unless this status is that of a leader with current data.
  Result<> check(const DatabaseStatus& status);

  /// If the last search has failed only because every member that answers has another history, as after a
  /// recovery, the next search accepts that history. Returns true if so.
  bool accept_other_history();

 private:
  std::vector<MemberReport> ask_all(Duration timeout);
  Result<std::unique_ptr<Client>> choose(std::vector<MemberReport>& reports, Duration timeout);
  Error no_leader(const std::vector<MemberReport>& reports) const;

  const std::vector<Remote> remotes_;
  const TlsFiles tls_;
  const std::string database_;
  std::mutex mutex_;  ///< guards the members below
  std::string cluster_id_;
  std::int64_t highest_index_ = 0;
  bool had_leader_ = false;  ///< the last search succeeded
  bool saw_other_history_ = false;
};

}  // namespace kiln::ovsdb

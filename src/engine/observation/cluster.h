#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/engine.h"

/// Who answers for kCluster: which node's server of a clustered database to ask.

namespace kiln::engine {

/// Nodes that are central or may be (services = "auto"), in file order.
std::vector<HostName> possible_centrals(const Desired& desired);

/// Adds the nodes that hold a member's file and are not in the list, in file order.
void add_holders(std::vector<HostName>& hosts, const Desired& desired, Database database, const Facts& facts);

/// What has to be known to find the members of a database: its server and its file, on every node that may
/// hold one, also where the file no longer wants it.
std::vector<Probe> member_probes(const Desired& desired, Database database);

/// What the facts say of a database's members.
struct Members {
  std::vector<HostName>
      usable;           ///< leader first, then those connected to their cluster; kCluster for remotes
  bool absent = false;  ///< every possible central answered, none serves it, and no server has ever run
  std::string why;      ///< if none is usable: what each said
};
Members members_of(const Desired& desired, Database database, const Facts& facts);

/// Calls `work` with the leader. While it fails with an error for which `try_next` holds, calls it with each
/// other usable member. Returns the last result, or the reason why no member is usable.
template <typename Work>
auto on_leader(const Members& members, Work work, bool (*try_next)(const Error&) = nullptr)
    -> decltype(work(HostName())) {
  decltype(work(HostName())) result = fail(ErrorCode::unreachable, members.why);
  for (const HostName& host : members.usable) {
    result = work(host);
    if (result || (try_next && !try_next(result.error()))) break;
  }
  return result;
}

/// Reads RowsLooks of one database as one snapshot, as facts of kCluster.
Facts read_from_leader(const Members& members, const std::vector<Look>& looks,
                       transport::Transport& transport, Duration timeout);

/// Finds the members of a database again and again while a run changes them. Any thread.
class Cluster {
 public:
  /// `leaving`: nodes that hold a member although the file no longer makes them centrals.
  Cluster(const Desired& desired, transport::Transport& transport, Duration look_timeout,
          std::vector<HostName> leaving = {})
      : desired_(desired), transport_(transport), look_timeout_(look_timeout), leaving_(std::move(leaving)) {}

  /// Asks now: who was useful last is asked first, and nobody after a leader.
  Members find(Database database);

  /// Who led when find() asked last, if it says so still: over a connection that is open, which takes no
  /// process there. One that has just lost the others says it too, and confirms nothing.
  std::optional<HostName> leader(Database database);

  /// Like leader(), but reuses a result that is less than 100 ms old. A check before each of many
  /// transactions would leave the server idle while kiln encodes the next one. A former leader forwards
  /// writes.
  std::optional<HostName> recent_leader(Database database, Duration now);

  /// Nobody could be asked for long: until find() finds somebody, nothing waits for that again.
  void lose(Database database);
  bool was_lost(Database database);

  /// RowsLooks of one database as one snapshot, from whom the last call used, else from whom find() finds.
  Facts look(Database database, const std::vector<Look>& looks);

 private:
  std::vector<HostName> in_order_of_use(Database database);
  void remember(Database database, const Members& members);
  void forget(Database database, const HostName& host);

  const Desired& desired_;
  transport::Transport& transport_;
  Duration look_timeout_;
  std::vector<HostName> leaving_;
  std::mutex mutex_;
  std::map<Database, std::vector<HostName>> last_;  ///< usable members, as they were last found
  std::map<Database, HostName> asked_in_vain_;      ///< by leader(): nobody waits twice for one that is off
  std::map<Database, std::pair<HostName, Duration>> confirmed_;  ///< the leader and the time of the check
  std::set<Database> lost_;
};

/// Hosts that hold a member although the file no longer makes them centrals.
std::vector<HostName> leaving_hosts(const Desired& desired, const Plan& plan);

}  // namespace kiln::engine

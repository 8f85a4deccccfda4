#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "model/descent.h"
#include "model/spec.h"

/// What a plan depends on besides the configuration and the facts. All of it is plain data.

namespace kiln {

/// The nodes and resources that a run may change.
struct Scope {
  std::vector<std::string> only;  ///< these nodes, and what their changes need; empty: all
  std::vector<std::string> but;   ///< all but these, which may be ids of resources too
  bool renewals = false;          ///< of their changes nothing but certificates that are renewed

  std::set<ResourceId> unattended{};  ///< nothing but these, whatever they need; empty: all
  std::set<std::string> kinds{};      ///< only resources of these kinds, and what they need; empty: all

  bool whole() const {
    return unattended.empty() && kinds.empty() && only.empty() && but.empty() && !renewals;
  }
  bool excludes(const std::string& node) const;
  bool has(const std::string& node) const;
  bool operator==(const Scope&) const = default;
};

/// The command-line options of a run.
struct RunOptions {
  Scope scope;
  bool purge = false;          ///< also delete the archived files of nodes that leave
  bool new_authority = false;  ///< replace the CA that the hosts trust with the CA in [ca] dir
  bool new_database = false;   ///< recreate a database that is permanently lost
  bool allow_older = false;    ///< apply although a newer commit was applied
  std::set<std::string> allowed_empty_includes;  ///< patterns of `include` that may match no file
  std::set<std::string> convert_without;         ///< nodes that an upgrade neither upgrades nor waits for
  std::set<std::string> rotate_without;          ///< nodes that a CA rotation skips if they are unreachable
  std::set<std::string> reissued;           ///< fingerprints of certificates to renew before they are due
  std::vector<std::string> allowed_losses;  ///< patterns for the subjects of the losses that are accepted
  bool destroys = false;                    ///< `kiln destroy`, which the ports of the provider do not stop
  bool keeps_leftover_flows = false;        ///< of nodes that are already drained; only a person deletes them
  bool leaves_upgrades = false;  ///< other builds of kiln on the nodes, and the provider's earlier rows, stay
};

/// What the local journal and git say about earlier runs. The engine reads it before it plans.
struct History {
  /// The nodes that joined each clustered database and did not leave. A journal can be long, so this and
  /// `last_nodes` stay empty while the nodes serve both databases.
  std::map<Database, std::set<std::string>> members;
  /// The addresses of the nodes in the configuration that was applied last, by name.
  std::map<std::string, std::string> last_nodes;
  /// How the configuration's commit relates to an applied commit, by resources::applied_record().
  std::map<std::string, Descent> descent;

  std::set<std::string> members_of(Database database) const;
  Descent descent_from(const std::string& applied) const;
};

/// Results of one planning pass that a later pass, or the check of a saved plan, must keep.
struct PlanningState {
  std::string fresh_id;           ///< the UUID for a deployment that has none, or ""
  std::set<std::string> staying;  ///< nodes whose database members leave in no step of the plan
  std::map<ResourceId, std::string> workload_units;  ///< the unit files that a saved plan writes
};

/// A configuration as one run applies it. Code that needs only the configuration takes a Desired.
struct RunInput : Desired {
  RunInput() = default;
  explicit RunInput(Desired configuration) : Desired(std::move(configuration)) {}

  RunOptions options;
  History history;
  PlanningState planning;

  Desired& configuration() { return *this; }
  /// Drops the pauses that have ended, and excludes the others from the scope.
  void heed_pauses(TimePoint now);
};

}  // namespace kiln

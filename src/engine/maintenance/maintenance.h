#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "engine/observer.h"
#include "engine/session.h"
#include "model/run_input.h"

/// The runs that bring their own plan. As in converge(), admit() decides whether it may begin.

namespace kiln::engine {

/// Confirms the loss of the current rows, takes the lock and backs up the current state. Then restores `only`
/// one database, or both, until the northbound database matches. `folder` and `identity`: see open_backup().
std::expected<Report, Refusal> restore_backup(const std::string& folder, const std::string& identity,
                                              std::optional<Database> only, const RunInput& desired,
                                              Session& session, const Policy& policy, Observer& observer);

struct RebootReport {
  Report report;
  std::vector<HostName> not_rebooted = {};
};
/// Reboots the nodes in `scope`, one at a time. Every node of `desired` must be up to date and healthy.
std::expected<RebootReport, Refusal> reboot_nodes(const Scope& scope, const RunInput& desired,
                                                  Session& session, const Policy& policy, Observer& observer);

/// Rebuilds a database cluster that has lost its quorum; see planner::plan_recovery(). If all steps are done,
/// or there are none, an apply in a new session must join the other members.
std::expected<Report, Refusal> recover_database(Database database, const std::vector<std::string>& forgotten,
                                                const RunInput& desired, Session& session,
                                                const Policy& policy, Observer& observer);

}  // namespace kiln::engine

#pragma once

#include <map>
#include <string>
#include <vector>

#include "model/service.h"
#include "resources/resource.h"

/// A client of a clustered database rejects every server whose log is shorter than one that it has seen, and
/// so rejects a new cluster (ovn-controller(8), sb-cluster-state-reset). If it accepts a new database that is
/// still empty, it takes all flows away. So a client is paused until the database has its contents, and then
/// reset:
///
///     pause ─▶ create the database ─▶ contents ─▶ resume
///
/// The contents of the northbound database are the rows of the configuration or of a backup. Those of the
/// southbound database come from ovn-northd.

namespace kiln::resources {

struct Context;

inline constexpr const char* kContentsKind = "contents";
inline constexpr const char* kClientResetKind = "client-reset";

inline ResourceId contents_id(Database database) {
  return {kContentsKind, std::string(short_name(database))};
}
inline ResourceId client_reset_id(const HostName& node, const std::string& daemon) {
  return {kClientResetKind, node + '/' + daemon};
}

/// The daemons that do not accept a new cluster by themselves.
std::vector<const DaemonKind*> clients_to_reset(Database database);
Action reset_action(const DaemonKind& daemon, Database database);

/// The database, or the global row in it, for NorthdWrote.
RowsLook northd_trace_look(Database database);
bool has_northd_written(const Facts& facts, Database database);

/// The node of each port whose flows are installed. This needs no OVN database.
std::map<std::string, HostName> bound_interfaces(const Context& context);
/// What shows that the deployment ran with a database that is now missing or new, or "".
std::string trace_of_use(const Context& context, Database database);
/// True if a running client may remember an earlier cluster. That includes a restore, which selects this kind
/// and fills a new database with old rows. The resource of a relay then restarts it.
bool needs_reset(const Context& context, Database database);
/// True if kiln has paused the daemon, and a plan resumes it.
bool is_paused_by_kiln(const Facts& facts, const HostName& node, const std::string& daemon);

/// For the resource that starts a daemon in the step of this name.
std::vector<Need> needs_of_client(const HostName& node, const std::string& daemon, const std::string& step);
/// For the resource that opens the database to its clients in the step of this name.
std::vector<Need> needs_of_pauses(const Context& context, Database database, const std::string& step);

std::vector<Probe> marks_of_client_resets(const HostName& node);
void make_contents(const Context& context, Resources& resources);
void make_client_resets(const Context& context, Resources& resources);

}  // namespace kiln::resources

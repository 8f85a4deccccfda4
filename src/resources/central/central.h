#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "resources/context.h"
#include "resources/host/authority.h"
#include "resources/paths.h"

namespace kiln::resources {

/// What boot starts: it wants the three daemons, and they are PartOf= it.
inline constexpr const char* kCentralUnit = "ovn-central.service";
inline constexpr const char* kNorthdUnit = "ovn-northd.service";

inline std::string server_environment_path(Database database) {
  return std::string(kHostDirectory) + "/ovn-" + std::string(short_name(database)) + ".env";
}
inline const char* server_trust_path(Database database) {
  return database == Database::northbound ? kNorthboundTrustPath : kTrustPath;
}
inline std::string northd_environment_path() {
  return std::string(kHostDirectory) + "/ovn-northd.env";
}

/// Connection rows of a clustered database: where its servers listen.
inline RowsLook connections_look(Database database) {
  if (database == Database::northbound)
    return {database, "Connection", {"external_ids", "inactivity_probe", "target"}};
  return {database, "Connection", {"external_ids", "inactivity_probe", "read_only", "role", "target"}};
}

/// What makes plain `ovn-nbctl` find the databases.
inline constexpr const char* kNbctlPath = "/usr/local/bin/ovn-nbctl";

/// Steps that change the cluster of one database go one at a time.
inline std::string raft_pool(Database database) {
  return "raft/" + std::string(short_name(database));
}

/// From one election timer to another, one step for each that the leader takes: at most twice the one before.
std::vector<Step> election_timer_steps(const Change& change, Database database, const HostName& leader,
                                       std::int64_t from_ms, std::int64_t to_ms);

/// How large the database's file is.
inline FileLook database_size_look(Database database) {
  return {std::string(file_path(database)), false};
}

/// Somebody who listens at a port tells within this who is kept from it.
inline constexpr Duration kReached{10000};

/// The client of the node talks to databases on nodes of the file. With [cluster] central-ips these are left
/// alone, and so is what finds them.
bool is_client_of_own(const Context& context, const std::string& node);

/// ovsdb-server(1), cluster/status: what a server says that does not have the database any more.
inline constexpr const char* kUnknownCluster = "unknown cluster";

/// A server that is a member and of no node of the file: "database/1a2b/nb", and where that is what another
/// server or a node is called, as RAFT tells four digits of an id, "database/1a2b@192.0.2.99:6643/nb".
ResourceId stranger_id(const Context& context, const Membership& members, const std::string& address,
                       Database database);

/// Members of nodes that the file no longer makes centrals.
void make_unwanted_databases(const Context& context, Resources& resources);

}  // namespace kiln::resources

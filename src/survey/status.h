#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "engine/engine.h"
#include "engine/observation/pending.h"
#include "model/run_input.h"
#include "model/run_record.h"
#include "resources/bgp/seen.h"
#include "resources/context.h"

namespace kiln::survey {

/// What `kiln status` shows, read from the hosts as they are; fields that could not be read are empty and
/// say so in `problem`.
struct ServiceStatus {
  std::string name;  ///< of service_kinds()
  bool wanted = false;
  /// "running", "stopped", "degraded (ovn-northd failed)", "unknown"; "maintenance": what is to run on a node
  /// in maintenance runs, and nothing else.
  std::string state;

  bool is_healthy() const { return !wanted || state == "running" || state == "maintenance"; }
};
struct NodeStatus {
  std::string name;
  std::string address;
  bool reachable = false;
  bool maintenance = false;  ///< the file says so
  std::string problem;
  std::string ovn_version;  ///< of the installed package, upstream part: "25.03.0"
  std::string ovs_version;
  std::vector<ServiceStatus> services;
  bool former = false;               ///< the file no longer has it, and it has not left
  std::string binding_host_id = {};  ///< its system-id, if it is a chassis
};
struct MemberStatus {
  std::string node;
  std::string server_id;
  std::string role;    ///< "leader", "follower", "candidate", "not a member", "unknown"
  std::string status;  ///< "cluster member", …
  std::string address;
  std::string schema_version;
  std::string expected_schema_version;  ///< of the node's package
  std::optional<std::int64_t> lag;      ///< entries behind the leader's log, where both are known
  bool works = false;                   ///< it serves its database
};
struct DatabaseClusterStatus {
  std::string name;  ///< "OVN_Northbound"
  std::string cluster_id;
  std::string schema_version;
  std::string leader;  ///< node
  std::vector<MemberStatus> members;
  std::string problem;
  std::string next_schema = {};  ///< what a later schema, which packages have brought, waits for; or ""
};
struct ChassisStatus {
  std::string name;  ///< system-id
  std::string node;  ///< "" if no node has this name: a stranger's, or one that is gone
  std::string hostname;
  std::vector<std::string> encaps;  ///< "geneve 10.0.1.11"
  std::int64_t ports = 0;           ///< Port_Binding rows that it has
  bool external = false;            ///< it belongs to an external OVN, so it need not match a node

  bool is_stranger() const { return node.empty() && !external; }
};
struct CertificateStatus {
  std::string node;  ///< or "controller"
  std::string name;  ///< "ovn-northbound", "authority"
  std::string subject;
  std::int64_t days_left = 0;
  std::string problem;
  std::string issuer = {};  ///< this and what follows: as pki::Certificate has them
  std::string serial = {};
  std::string fingerprint = {};
  TimePoint not_after = {};
};
/// One session on one of `bgp.interfaces`.
struct BgpStatus {
  std::string node;
  std::string interface;
  std::int64_t asn = 0;  ///< 0: the daemon is somebody else's
  resources::BgpSession session;
  /// The node's routes, or nothing if they are unknown. `advertised` is what the daemon exports; with a
  /// daemon that kiln does not manage, it is what OVN offers to that daemon.
  std::optional<resources::VrfSeen> vrf;
  std::string configured_peer = {};  ///< "" on an unnumbered link
};

/// A managed router, or one of its gateway ports.
struct RouterStatus {
  std::string name;
  std::string port;                     ///< the gateway port; "" for a gateway router or without a gateway
  std::string state;                    ///< "active", "unbound", "unknown", "distributed" or "disabled"
  std::string chassis;                  ///< the active gateway, or ""
  std::vector<std::string> candidates;  ///< by falling priority
};
/// One virtual address of a managed load balancer.
struct VipStatus {
  std::string load_balancer;
  std::string vip;
  std::string protocol;
  std::vector<std::string> backends;
  std::vector<std::string> attached_to;  ///< names of switches and routers
  /// By backend: "online", "offline", or "unknown" without a current result. Empty without a health check.
  std::map<std::string, std::string> health = {};
};
/// A managed VM port that no chassis has bound. Only a port with a workload is expected to be up.
struct DownPort {
  std::string name;
  std::string workload;  ///< or ""
  std::string node;      ///< of the workload, or ""
  Span place;
};
struct NetworkStatus {
  std::vector<RouterStatus> routers;
  std::vector<VipStatus> vips;
  std::vector<DownPort> down_ports;  ///< those with a workload come first
};

struct Status {
  std::string cluster;
  std::string commit;                     ///< of the files that were applied last, or ""
  std::string older_commit;               ///< why the file at hand is not to be applied after it, or ""
  std::string newer_commit;               ///< of the file at hand, where it is after `commit`; or ""
  std::vector<std::string> pauses;        ///< a sentence each
  std::map<HostName, RunRecord> applied;  ///< the last run that changed each, where it is known
  std::vector<NodeStatus> nodes;
  std::vector<DatabaseClusterStatus> databases;
  std::vector<Readiness> readiness;  ///< while the databases wait for nodes
  std::vector<ChassisStatus> chassis;
  std::vector<BgpStatus> bgp;
  std::vector<CertificateStatus> certificates;
  /// Those of the checks have a resource. A `fail` makes the status unhealthy, and nothing else does.
  std::vector<Finding> findings;
  std::shared_ptr<const Facts> facts;  ///< that it was made from
  std::vector<Beside> beside;          ///< what others have, no problem by itself
  engine::Pending pending;             ///< what is not as the file says
  NetworkStatus networks = {};
  bool healthy() const;
  /// There are nodes, and none answers: nothing else is known.
  bool nobody_answers() const;
};

/// The checks that judge a status. doctor/ provides them.
struct Checks {
  std::vector<Probe> (*probes)(const RunInput& desired);
  std::vector<Finding> (*run)(const resources::Context& context, engine::Seams& seams,
                              const engine::Limits& limits);
};

/// Of the nodes of the file, and of those that it no longer has and that have not left. Without `checks`, it
/// has no findings and no pending changes.
Status read_status(const RunInput& of_file, engine::Seams& seams, const engine::Limits& limits,
                   const Checks* checks = nullptr);

/// The slug of the findings that `Status::pending` gives.
inline constexpr const char* kDifferences = "plan";
/// Adds the differences from the configuration, the warnings about commits and pauses, and each unhealthy row
/// of the tables unless a check has found a failure of its subject.
void add_own_findings(Status& status);

}  // namespace kiln::survey

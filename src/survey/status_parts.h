#pragma once

#include <vector>

#include "resources/central/rollout.h"
#include "resources/context.h"
#include "resources/resources.h"
#include "resources/services.h"
#include "survey/status.h"

/// read_status in parts: what each looks at, and what it makes of the facts.

namespace kiln::survey {

inline constexpr const char* kOvnPackage = "ovn-common";
inline constexpr const char* kOvsPackage = "openvswitch-switch";
using resources::upstream_version;

std::vector<Probe> node_probes(const Desired& desired);
std::vector<NodeStatus> nodes_of(const Desired& desired, const resources::Placement& placement,
                                 const Facts& facts);

std::vector<Probe> database_probes(const Desired& desired);
std::vector<DatabaseClusterStatus> databases_of(const Desired& desired, const resources::Placement& placement,
                                                const Facts& facts);

/// Asks every remote for its role, and reads the client certificate. Empty without [northbound].
std::vector<Probe> external_probes(const Desired& desired);
std::vector<DatabaseClusterStatus> external_databases(const Desired& desired, const Facts& facts);

/// The managed routers, virtual addresses and ports that are down, as the databases have them.
NetworkStatus networks_of(const resources::Context& context, TimePoint now);

RowsLook registered_look();  ///< Chassis
/// True for a gateway of another zone, which ovn-ic registers.
bool is_remote_chassis(const ovsdb::Row& row);
std::vector<Probe> chassis_probes();
/// A chassis that should be registered and is not becomes a problem of its node.
std::vector<ChassisStatus> chassis_of(const Desired& desired, const Facts& facts,
                                      std::vector<NodeStatus>& nodes);

/// The daemons of the node that need a certificate, and its clients.
std::vector<std::string> certified_daemons(const Desired& desired, const resources::Placement& placement,
                                           const Facts& facts, const HostName& node);
FileLook certificate_look(const std::string& daemon);
/// The certificates that the servers present to their clients.
std::vector<Probe> served_certificate_probes(const Desired& desired);
std::vector<Probe> certificate_probes(const Desired& desired);
/// The certificates in [northbound] and [southbound].
std::vector<CertificateStatus> client_certificates(const Desired& desired, const Facts& facts, TimePoint now);
std::vector<CertificateStatus> certificates_of(const resources::Context& context, TimePoint now);

std::vector<BgpStatus> bgp_of(const Desired& desired, const Facts& facts);

}  // namespace kiln::survey

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "model/condition.h"
#include "model/fact.h"

/// Whether a node can carry the traffic of its gateways. A plan and the gates of its steps ask in the same
/// way.

namespace kiln::health {

/// They send a neighbour probe to each next hop, from a MAC address that no router has.
std::vector<Probe> gateway_probes(const HostName& host, const GatewayWorks& needed);
/// Why the host is seen to carry no traffic, or "". A chassis forwards also while its ovn-controller is
/// disconnected.
std::string why_cut_off(const HostName& host, const GatewayWorks& needed, const Facts& facts);
/// Why it is not known that the host can take over a gateway, or "".
std::string why_gateway_fails(const HostName& host, const GatewayWorks& needed, const Facts& facts);

/// The rows of Interface of a bridge, by name, without its own and its patch ports.
std::map<std::string, const ovsdb::Row*> nics_of_bridge(const HostName& host, const std::string& name,
                                                        const Facts& facts);
/// Nothing if the probe was not sent.
std::optional<bool> next_hop_answers(const HostName& host, const GatewayPath& path,
                                     const std::string& next_hop, const Facts& facts);
/// The remote addresses of the host's tunnels that have a BFD session, and whether it is up.
std::map<std::string, bool> bfd_peers_of(const HostName& host, const Facts& facts);

/// The rows of BFD, whose `status` ovn-northd copies from the southbound to the northbound database.
inline RowsLook bfd_status_look(Database database) {
  return {database, "BFD", {"dst_ip", "logical_port", "status"}};
}

}  // namespace kiln::health

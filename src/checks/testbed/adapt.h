#pragma once

#include <set>
#include <string>

#include "base/ip.h"
#include "checks/testbed/nodes.h"
#include "network/model.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

/// The changes that a sandbox's copy of the rows needs.

namespace kiln::checks {

/// Each chassis has a port on the switch of this name, where ovn-controller rejects every packet.
inline constexpr const char* kControlInterface = "kiln test control";
inline std::string control_port(std::size_t position) {
  return kControlInterface + (' ' + std::to_string(position));
}
inline constexpr Mac kControlMac = 0x026b696c6e02;

/// Each chassis has a port without addresses on one physical network of each router that has a distributed
/// port there. It stands for the other guests of a node, for which ovn-controller runs the router.
inline std::string anchor_port(const Uuid& on, std::size_t position) {
  return "kiln test anchor " + on.text() + ' ' + std::to_string(position);
}
/// The switches with such ports.
std::set<Uuid> anchored_switches(const network::Model& model);

/// Stands for every chassis that --down stops.
inline constexpr const char* kStoppedChassis = "kiln-stopped";

/// The chassis names in the rows.
std::set<std::string> chassis_named_in(const ovsdb::Tables& tables);

/// The unknown chassis that a gateway depends on because it has no chassis that is up, or "".
std::string unknown_gateway_chassis(const network::Model& model, const Chassis& chassis);

/// Changes a sandbox's copy of the rows for probing:
/// - Gateways of chassis that are up start on the sandbox's first chassis. Any chassis may bind their ports.
/// - Gateways of chassis that --down stops move to kStoppedChassis, with their priorities.
/// - Container, external, remote and gateway ports become ordinary ports.
/// - A virtual port moves to a switch of its own, so that its parents answer for its addresses and its groups
///   keep them.
/// - Load balancers lose their session affinity, and rates and numbers of connections their limits.
/// - Health checks move to a copy of their load balancer that no packet meets. So every backend is online,
///   whatever status a release of OVN gives a new monitor.
/// - A router that speaks BGP gets default routes instead, so ovn-controller never touches this machine's
///   routing tables.
/// - BFD sessions count as up.
/// - The control ports are added.
ovsdb::Transaction adapt_to_sandbox(const ovsdb::Tables& tables, const Chassis& chassis);

}  // namespace kiln::checks

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/fact.h"
#include "model/plan.h"
#include "model/relay.h"
#include "model/spec.h"
#include "resources/placement.h"

/// Relays of the southbound database (ovsdb(7), Relay Service Model): where they run, and their state.

namespace kiln::resources {

struct Context;

inline ResourceId relay_id(const HostName& node) {
  return {kRelayService, node};
}

/// True if the node has the service and the deployment has a southbound database of its own.
bool runs_relay(const Desired& desired, const Placement& placement, const HostName& node);
/// The nodes that run a relay, in file order.
const std::vector<const NodeSpec*>& relay_nodes(const Context& context);

/// The unit file. It is the only file of a relay, and marks the relay as kiln's.
FileLook relay_unit_look();
/// True if the node has a relay that the configuration no longer wants.
bool has_unwanted_relay(const Context& context, const HostName& node);

enum class RelayState : std::uint8_t {
  unknown,
  stopped,
  no_answer,
  disconnected,   ///< from the database servers
  not_listening,  ///< for chassis
  unrestricted,   ///< it serves the database without RBAC
  restricted,     ///< it serves the database and enforces RBAC
};
RelayState relay_state(const Facts& facts, const HostName& node, const std::string& address);
inline bool is_serving(RelayState state) {
  return state == RelayState::unrestricted || state == RelayState::restricted;
}
/// True if the relay on that node serves the database.
bool relay_serves(const Context& context, const NodeSpec& relay);
/// What is wrong with a relay in this state, such as "is not connected to the database", or "".
std::string relay_problem(RelayState state, bool rbac);

/// Waits until the relay of the node serves the database.
Gate relay_gate(const Context& context, const NodeSpec& node);

}  // namespace kiln::resources

#pragma once

#include <string>
#include <vector>

#include "resources/context.h"

namespace kiln::resources {

inline constexpr const char* kControllerUnit = "ovn-controller.service";
inline constexpr const char* kHostUnit = "ovn-host.service";  ///< what boot starts; it wants ovn-controller

/// The attribute of a drained chassis whose br-int still has flows, as earlier releases left it.
inline constexpr const char* kLeftoverFlows = "flows of br-int";
inline bool only_deletes_leftover_flows(const Change& change) {
  return change.attributes.size() == 1 && change.touches(kLeftoverFlows);
}

/// True for a bridge that only serves the gateways and guests of a node in maintenance.
inline bool changes_after_drain(const NodeSpec& node, const BridgeSpec& bridge) {
  return node.drained() && !bridge.physnet.empty() && bridge.address.empty();
}

/// The action for every stop of ovn-controller that is not a restart.
StopChassis stop_chassis(const Facts& facts, const NodeSpec& node);

/// Adds forget_step() after the last step, which stops ovn-controller. It goes before that step if the daemon
/// is not connected: its exit then takes ten seconds, and its gateways must move without it.
void add_after_stop(std::vector<Step>& steps, Step forget, const Facts& facts, const HostName& host);

/// Chassis of nodes that the file no longer makes one, and of nodes that are dead.
void make_unwanted_chassis(const Context& context, Resources& resources);

/// Deletes the rows that are there now: those that ovn-controller has not taken out itself. Without an action
/// where there is none.
Step forget_step(const Change& change, const Facts& facts, const std::string& chassis);

/// Workloads of ours on a host that is to have none.
std::vector<ResourceId> unwanted_workloads(const Context& context, const HostName& host);

}  // namespace kiln::resources

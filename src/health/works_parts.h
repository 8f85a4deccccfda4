#pragma once

#include <string>
#include <vector>

#include "model/finding.h"
#include "resources/context.h"
#include "resources/daemon_status.h"

/// What works.cc asks of each part of a deployment. A part adds what it finds; what has a change, or a cause
/// that another part tells, it leaves alone.

namespace kiln::health {

/// The TOML table in which `datapath` applies to this bridge of the node.
inline std::string datapath_table(const NodeSpec& node, const std::string& bridge) {
  const auto configured = node.bridges.find(bridge);
  const bool has_own_table = configured != node.bridges.end() && !configured->second.of_bgp;
  return "[nodes." + node.name + (has_own_table ? ".bridges." + bridge : "") + ']';
}

/// A chassis has somebody whom its tunnels lead to.
inline bool has_peers(const resources::Context& context) {
  return context.desired.has_external_databases() || context.nodes_with("chassis").size() > 1;
}

/// Links of a node that are down or have no carrier: its bridges' with their ports, and those
/// with its tunnel endpoints; and an endpoint on a link from which no tunnel leaves.
void add_link_troubles(const resources::Context& context, const NodeSpec& node, const HostSeen& host,
                       std::vector<Finding>& troubles);

/// The node's Open vSwitch has the file's endpoints, or does not tell. Otherwise the chassis' change writes
/// them, and the southbound and the others' tunnels follow.
bool encaps_are_written(const Facts& facts, const NodeSpec& node);

/// For each two chassis of the file that answer and of which nothing is told yet: the tunnels on the
/// integration bridge of the one that lead to the other.
void add_tunnel_troubles(const resources::Context& context, std::vector<Finding>& troubles);

/// Ports on which a database server must listen and does not, with the process that uses the port instead.
void add_listener_troubles(const resources::Context& context, std::vector<Finding>& troubles);

/// Keys that others have set in maps of kiln's rows (Logical_Switch.other_config,
/// Logical_Switch_Port.options), with what they do: kiln takes none of them away.
void add_key_troubles(const resources::Context& context, std::vector<Finding>& troubles);

/// ovn-northd, and chassis, that are behind what the databases ask of them.
void add_sequence_troubles(const resources::Context& context, std::vector<Finding>& troubles);

RowsLook datapaths_look();
/// A chassis whose flows Open vSwitch refuses, as its log or the capabilities of its datapath show.
void add_refusal_trouble(const resources::Context& context, const NodeSpec& node,
                         std::vector<Finding>& troubles);

/// Providers that answer, but have no database.
void add_provider_troubles(const resources::Context& context, std::vector<Finding>& found);

}  // namespace kiln::health

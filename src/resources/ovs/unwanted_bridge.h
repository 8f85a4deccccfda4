#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "resources/context.h"

namespace kiln::resources {

inline constexpr const char* kOpenVswitchUnit =
    "openvswitch-switch.service";  ///< oneshot; requires the two daemons
inline constexpr const char* kSwitchServerUnit = "ovsdb-server.service";
inline constexpr const char* kSwitchUnit = "ovs-vswitchd.service";

/// Ports that somebody else has plugged into the bridge: neither kiln's, nor OVN's own tunnels and patches.
std::vector<std::string> foreign_ports(const RowsSeen& ports, const ovsdb::Row& bridge,
                                       const std::string& cluster);

/// The port of this name, or the bond with such a member, if the bridge has it.
std::optional<Uuid> port_of_bridge(const Facts& facts, const HostName& host, const Uuid& bridge,
                                   const std::string& name);

/// Whether the bridge, which the file no longer has, still has the port or the address of one that it has.
bool hands_over(const Facts& facts, const HostName& host, const Uuid& bridge, const BridgeSpec& to);

/// Bridges of ours on a node that the file no longer has there: name and row.
std::map<std::string, Uuid> unwanted_bridges(const Context& context, const NodeSpec& node);
void make_unwanted_bridges(const Context& context, Resources& resources);

}  // namespace kiln::resources

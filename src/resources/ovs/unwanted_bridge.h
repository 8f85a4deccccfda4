#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "resources/context.h"
#include "resources/ovs/host_links.h"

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
/// True if the bridge exists and kiln has not created it.
bool is_adopted(const Context& context, const HostName& host, const std::string& bridge);
/// The units of adopted bridges that the facts lack, because only the bridge's row tells their names.
std::vector<Look> unread_units(const Facts& facts, const HostName& host, const std::string& cluster);
/// True for an adopted bridge through which the node is reached. It stays when it leaves the configuration.
bool outlives_configuration(const Context& context, const NodeSpec& node, const std::string& bridge);
/// True if the SSH address or the node's `address` depends on the bridge, and is not one that kiln has set.
bool is_needed_by_host(const Context& context, const NodeSpec& node, const std::string& bridge);

/// The node's links once its bridges are as configured. Bridges for which `changes` is false stay as they
/// are.
HostLinks planned_links(const Context& context, const NodeSpec& node,
                        const std::function<bool(const std::string&)>& changes = {});

void make_unwanted_bridges(const Context& context, Resources& resources);

}  // namespace kiln::resources

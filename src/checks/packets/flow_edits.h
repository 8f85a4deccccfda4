#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "base/ip.h"

/// Changes to the OpenFlow rules that ovn-controller has installed. They take and return the text of
/// ovs-ofctl(8).

namespace kiln::checks {

/// The priority code point of the VLAN tags on frames that pass the loop interface.
inline constexpr int kLoopPriority = 7;
/// The cookie of the flows of looped_patch_flows().
inline constexpr std::string_view kLoopCookie = "0x6b696c6e";
/// The cookie of the flows of flows_without_lookup().
inline constexpr std::string_view kLookupCookie = "0x6b696c6f";
/// Connection tracking never gives this state.
inline constexpr const char* kImpossibleState = "trk,snat,dnat";

/// Makes each group choose by a hash of the addresses, the ports, the TTL and the traffic class, with a basis
/// of its own. Other attempts then reach every backend and path, whatever `selection_fields` say.
std::string groups_with_own_hash(std::string_view dumped_groups);

/// The userspace datapath drops a packet after a few passes through connection tracking. On the hosts, the
/// count starts again after each tunnel. These flows send a packet out of the loop interface and back in
/// wherever it crosses from one logical datapath to another, where OVN keeps none of its state.
/// `dumped_flows` are those of the output table.
std::string looped_patch_flows(std::string_view dumped_flows, int output_table, std::uint32_t loop_port);

/// A trace ends where a datagram goes to ovn-controller for a DNS lookup. These flows pass it on as
/// ovn-controller does if it has no answer. `dumped_flows` are those for UDP over IPv4 from and to port 53.
std::string flows_without_lookup(std::string_view dumped_flows);

/// The bridge of a physical network would learn a router's address from whichever chassis has last sent with
/// it, and could then drop the frames for it. It would flood an address that it has not learned, and a trace
/// would show the other switches drop their copies. These flows send a frame to the cable, and to the patch
/// ports of the switches that have its address. The MacTable decides where the cable takes it.
std::string flows_to_owners(const std::map<Mac, std::set<std::int64_t>>& patch_ports, std::uint32_t cable);

/// `ofproto/trace` continues after connection tracking, but does not apply NAT. The trace can then enter a
/// routing loop, in which each MTU check doubles the output. These flows end a trace at connection tracking
/// if its `--ct-next` option is kImpossibleState.
std::string flows_that_end_traces();

}  // namespace kiln::checks

#pragma once

#include <string_view>

#include "base/uuid.h"
#include "checks/paths/matcher.h"

/// Reads a packet's headers from the output of `ofproto/trace`.

namespace kiln::checks {

/// An ACL or policy that OVN applied to a probe, with the packet as it was at that point.
struct AclHit {
  Uuid acl;  ///< nil for the flow by which OVN passes the packets that no policy matches
  Uuid on;   ///< the switch or router
  bool is_request = true;
  Packet packet = {};
};

/// Applies one line of a trace: the flow that it starts with, or an action that changes a field. It records
/// addresses, ports and the state of connection tracking.
void read_trace_line(std::string_view line, Packet& packet);

/// Applies the actions of a logical flow, if a router turns an echo request into its reply with them.
void read_echo_reply(std::string_view actions, AclHit& seen);

}  // namespace kiln::checks

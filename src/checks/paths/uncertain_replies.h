#pragma once

#include <string>

#include "checks/paths/forwarding.h"
#include "checks/probes/probe.h"
#include "network/frame.h"

/// Replies whose fate depends on more than the rows. `request` is the packet as it has arrived at its target.
/// The functions that return text give the cause, or "".

namespace kiln::checks {

/// After a backend has reached itself through a VIP, its switch keeps a flow that turns back all its replies
/// to the hairpin's source (add_lb_vip_hairpin_reply_action() in ovn-controller). Returns that VIP, or null.
const Translation* hairpin_taking_reply(const Probe& probe, const Frame& request, const Port& target,
                                        const Network& network);
std::string reply_depends_on_hairpin(const Probe& probe, const Frame& request, const Port& target,
                                     const Network& network);

/// The kernel datapath loses the result of the first connection tracking after a router has written an ICMP
/// packet (see network::kRouterReplies). `answer` is the echo reply as it has arrived at `receiver`, which is
/// null for an outside host. The error about a large packet is not affected.
std::string answer_depends_on_datapath(const Probe& probe, const Frame& answer, const Port* receiver,
                                       const Forwarding& forwarding);

}  // namespace kiln::checks

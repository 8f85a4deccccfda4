#pragma once

#include <vector>

#include "checks/paths/forwarding.h"
#include "checks/probes/endpoints.h"
#include "checks/probes/probe.h"

/// The NAT addresses and VIPs through which a probe can get to its target.

namespace kiln::checks {

/// The probes through the floating IPs by which the outside reaches a port, or else the probe itself. A port
/// that it cannot reach otherwise may have them on an address that it shares.
std::vector<Probe> through_floating_addresses(const Probe& probe, const Forwarding& forwarding);

/// A network in `except` stands for its hosts. It must not hide the translations in it from all other
/// sources.
bool is_excepted(const Translation* translation, const std::vector<Selector>& except, const Network& network);

/// Every NAT address and VIP that leads to the probe's target and service, in any number of steps.
std::vector<Via> ways_to(const Probe& probe, const Network& network, const std::vector<Selector>& except);

}  // namespace kiln::checks

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/seams.h"
#include "base/uuid.h"
#include "checks/paths/network.h"
#include "checks/probes/probe.h"

/// The effect of --down on the gateways.

namespace kiln::checks {

/// A gateway that moved to another chassis, or that no longer works.
struct GatewayChange {
  Uuid router_uuid;
  std::string router;
  std::string port;    ///< "" for a gateway router
  std::string from;    ///< the chassis that had it
  std::string to;      ///< "" if it is lost
  std::string reason;  ///< why it is lost; names the stopped chassis

  /// "gateway port edge-public of router edge moved from n1 to n2", or "gateway router gw is lost: …".
  std::string text() const;
};

struct Failover {
  std::vector<GatewayChange> gateways = {};  ///< sorted by router and port
  std::optional<Duration> took = {};         ///< from SIGKILL until the last gateway had moved, if any did
};

/// Adds the lost gateways on the path of a failed probe to its reason, unless a rule dropped the probe.
void name_lost_gateways(const Failover& failover, const Network& network, const Probe& probe,
                        Outcome& outcome);

}  // namespace kiln::checks

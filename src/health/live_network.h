#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "network/finding.h"
#include "network/gateways.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/placement.h"

/// The chassis, gateways and port bindings of the running deployment, managed or not, as the facts show them.

namespace kiln::health {

/// The queries for this file. There are none unless the configuration needs their answers.
std::vector<Probe> live_network_probes(const Desired& desired, const resources::Placement& placement);
/// The part of them that shows where ports are bound.
std::vector<Probe> binding_probes();

/// ovn-northd lists here the options that ovn-controller accepts.
inline RowsLook known_dhcp_options_look() {
  return {Database::southbound, "DHCP_Options", {"name"}};
}

/// The chassis that are registered or configured, and what else the rules need.
const network::Environment& live_environment(const resources::Context& context);

/// The chassis of every port that is bound, by port name. Nothing if the southbound database was not read.
using Bindings = std::optional<std::map<std::string, std::string>>;
const Bindings& live_bindings(const resources::Context& context);

/// The object of the network provider that a row belongs to: "router `edge` (ID) of the API".
std::string provider_subject(const network::Row& row);

/// A gateway router, or a distributed gateway port of a router.
struct LiveGateway {
  std::string router;
  std::string port;                     ///< "" for a gateway router
  const RowSpec* spec = nullptr;        ///< of that port or router; null if it is not configured
  bool managed = false;                 ///< the router has the mark of this deployment
  std::vector<std::string> candidates;  ///< chassis, by falling priority
  std::optional<std::string> active;    ///< "" if it is unbound; nothing if that is unknown
  const network::Row* of_provider =
      nullptr;  ///< the port, if it is of the network provider of this configuration

  /// "gateway port r1-outside of router r1" or "gateway router r1".
  std::string text() const;
};
/// LiveGateway::active for a gateway of the live model. One without an enabled port is unbound.
std::optional<std::string> active_chassis(const resources::Context& context, const network::Gateway& gateway);
/// Sorted by router and port. Disabled routers and ports are left out, as are routers without ports.
const std::vector<LiveGateway>& live_gateways(const resources::Context& context);

}  // namespace kiln::health

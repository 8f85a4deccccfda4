#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "serve/chassis_probe.h"
#include "serve/store/store.h"

namespace kiln::serve {

/// A gateway that the server's own settings would give other chassis.
struct GatewayChange {
  using Priorities = std::map<std::string, int>;  ///< by chassis

  std::string subject;  ///< "router/NAME"
  std::string port;     ///< its id
  std::string physnet;
  Priorities now;
  Priorities next;
  std::optional<std::string> active;  ///< see hosting_chassis()
  bool may_have_guests = true;
};

/// "" if the gateway is unbound. Nothing if it does not exist, or before OVN 23.09, which does not report it.
std::optional<std::string> hosting_chassis(const Store& store, const std::string& port);

std::vector<GatewayChange> gateway_changes(const Store& store);

/// Why the changes would take a working gateway from a router, and how to accept that; or "".
std::string why_gateways_stay(const std::vector<GatewayChange>& changes, const ChassisSeen& chassis);

}  // namespace kiln::serve

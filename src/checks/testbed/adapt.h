#pragma once

#include <map>
#include <set>
#include <string>

#include "base/ip.h"
#include "model/spec.h"
#include "network/model.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

/// The sandbox's own chassis stands for every chassis that is up.

namespace kiln::checks {

/// A port on a switch of its own, where ovn-controller rejects every packet.
inline constexpr const char* kControlInterface = "kiln test control";
inline constexpr Mac kControlMac = 0x026b696c6e02;

/// Stands for every chassis that --down stops.
inline constexpr const char* kStoppedChassis = "kiln-stopped";

/// Which chassis are up.
class Chassis {
 public:
  /// If the configuration has nodes and runs its own databases, only its nodes can be up. Otherwise kiln does
  /// not know all chassis, and assumes that any name exists. `down` overrides both.
  Chassis(const Desired& desired, std::set<std::string> down);

  bool is_stopped(const std::string& name) const { return down_.contains(name); }
  bool is_up(const std::string& name) const;
  /// True if the chassis runs until --down stops it.
  bool fails(const std::string& name) const;
  /// False if kiln knows all chassis, and at most one of them stays up.
  bool several_may_be_up() const;
  /// False if the configuration has chassis, and gives all of them the userspace datapath.
  bool may_use_kernel() const { return datapaths_.empty() || datapaths_.contains("system"); }
  /// True if the configuration runs its own databases and has no node of this name or host name.
  bool is_unknown(const std::string& name) const;
  /// The same for a comma-separated list, as in `requested-chassis`.
  bool any_is_up(const std::string& names) const;

 private:
  std::set<std::string> down_;
  std::map<std::string, bool> nodes_;  ///< whether each runs a chassis
  std::set<std::string> datapaths_;
  bool knows_all_ = false;
};

/// The chassis names in the rows.
std::set<std::string> chassis_named_in(const ovsdb::Tables& tables);

/// The unknown chassis that a gateway depends on because it has no chassis that is up, or "".
std::string unknown_gateway_chassis(const network::Model& model, const Chassis& chassis);

/// Changes a sandbox's copy of the rows for probing:
/// - Gateways and ports of chassis that are up move to the sandbox's chassis.
/// - Gateways of chassis that --down stops move to kStoppedChassis, with their priorities.
/// - Container, external, remote and gateway ports become ordinary ports.
/// - A virtual port moves to a switch of its own, so that its parents answer for its addresses and its groups
///   keep them.
/// - Load balancers lose their session affinity, and rates and numbers of connections their limits.
/// - A router that speaks BGP gets default routes instead, so ovn-controller never touches this machine's
///   routing tables.
/// - BFD sessions count as up.
/// - The control port is added.
ovsdb::Transaction adapt_to_sandbox(const ovsdb::Tables& tables, const Chassis& chassis);

}  // namespace kiln::checks

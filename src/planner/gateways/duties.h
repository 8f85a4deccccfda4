#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "model/plan.h"
#include "network/gateways.h"
#include "resources/context.h"

/// What the live gateways need of their nodes, and which steps of a plan can take that away.

namespace kiln::planner {

/// What a step can do to the gateways of its node, worst last.
enum class Effect : unsigned char {
  sets_up,     ///< they may depend on it
  changes,     ///< it changes the data plane, but the node keeps forwarding
  interrupts,  ///< the node may forward nothing for a moment
  stops,       ///< they move to another node
};

struct NodeStep {
  std::size_t at;  ///< in the steps of the plan
  Effect effect;
};
/// The steps that concern the forwarding of each node, in the order of the plan.
std::map<HostName, std::vector<NodeStep>> steps_by_node(const Plan& plan);

/// A gateway that is bound now, and that remains.
struct Duty {
  network::Gateway gateway;  ///< in the live rows
  std::string subject;       ///< of its losses
  HostName active;
  std::vector<HostName> candidates;  ///< after the plan, the preferred one first

  /// A physical network that it is on both before and after the plan.
  struct Segment {
    std::string physnet;
    int vlan = 0;
    std::string mac;
    std::set<Ip> next_hops;
  };
  std::vector<Segment> segments = {};
  bool uses_bgp = false;
};

class Duties {
 public:
  /// `context` must outlive it.
  Duties(const Plan& plan, const resources::Context& context, const network::Model& after);

  /// By the UUID of the gateway's row.
  const std::map<Uuid, Duty>& all() const { return duties_; }
  /// The probes that fault() needs for the gateways that have one of these nodes.
  std::vector<Probe> probes(const std::set<HostName>& nodes) const;

  /// What the node needs, now or after the plan's changes on it. Only the next hops count that answer a probe
  /// of some chassis, because a router may ignore probes.
  GatewayWorks needed(const Duty& duty, const HostName& node, bool is_later) const;
  /// Why the gateway cannot work on the node, or "". The active node works unless it is seen to fail. A fault
  /// that the plan may repair does not count later.
  std::string fault(const Duty& duty, const HostName& node, bool is_later) const;
  /// True if ovn-controller on the node says so.
  bool is_connected(const HostName& node) const;
  /// The nodes that must learn of a move of the gateway: those with a bound port that reach it now.
  std::vector<HostName> followers(const Duty& duty) const;
  /// Why one of them is known to miss a move, or "".
  std::string why_move_is_missed(const Duty& duty) const;
  /// How the plan takes all NICs of one of the gateway's physical networks from the node, or "". With
  /// `is_final`, it does not count if other NICs replace them.
  std::string replugging(const Duty& duty, const HostName& node, bool is_final) const;
  /// The bridge of the physical network on a node, or "".
  std::string bridge_of(const HostName& node, const std::string& physnet, bool is_later) const;

 private:
  std::set<HostName> nodes_of(const Duty& duty) const;

  const resources::Context& context_;
  std::map<Uuid, Duty> duties_;
  std::set<HostName> unchanged_;     ///< the change of their chassis is deferred
  std::set<HostName> rewired_;       ///< the plan changes their way to the physical networks
  std::set<std::string> unplugged_;  ///< "NODE/BRIDGE" of the bridges that it removes or takes a NIC from
  std::set<HostName> reconfigured_;  ///< the plan changes any part of their chassis
  /// The tunnel endpoints of those nodes. No check needs them, because they may return only with the last
  /// step.
  std::set<std::string> changing_endpoints_;
};

}  // namespace kiln::planner

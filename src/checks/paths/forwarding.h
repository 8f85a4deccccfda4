#pragma once

#include <boost/container/flat_set.hpp>
#include <boost/container/small_vector.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "checks/paths/first_hop.h"
#include "checks/paths/network.h"
#include "checks/paths/rules.h"
#include "checks/probes/probe.h"
#include "network/routing_table.h"

/// Follows a probe through the rows, without packets. Wherever OVN may go more than one way, it takes them
/// all. It never gives a verdict: it tells which ports and rules matter for a probe, how many attempts cover
/// all its paths, and why a packet that was lost could not have arrived.

namespace kiln::checks {

/// The combinations of backends and paths that one probe can cover.
inline constexpr std::size_t kMostChoices = 256;

/// A run follows millions of courses, so the usual ones allocate little memory.
template <typename Value, std::size_t Usual>
using SmallSet = boost::container::small_flat_set<Value, Usual>;
template <typename Value, std::size_t Usual>
using SmallVector = boost::container::small_vector<Value, Usual>;

/// A host at which a request may arrive.
struct Arrival {
  const Port* port = nullptr;  ///< null for the outside
  Via destination;             ///< after all translations
  auto operator<=>(const Arrival&) const = default;
};

/// Where and why a way of a request ends without reaching its target.
struct Ending {
  Uuid on;        ///< the switch or router
  Uuid row = {};  ///< the rule that drops it, or else the last static route that it has taken
  Uuid port = {};
  auto operator<=>(const Ending&) const = default;
};

/// The packets that are followed.
enum class Packets : std::uint8_t {
  of_probe,
  without_dns_exemption,  ///< the rules see UDP from port 53 even where OVN skips them
  of_other_protocol,      ///< the rules see a protocol that is not probed
  with_any_header,        ///< see allow_any_header()
  of_any_service,         ///< no rule drops them, and every translation and reroute may apply
};

/// All that may happen to a request that is sent through one first hop, and to its reply.
struct Course {
  FirstHop hop;
  /// The ways on which no rule is certain to drop the request, and that end at its target or at a host which
  /// may forward it.
  std::set<Arrival> open = {};
  std::vector<Ending> endings = {};  ///< of the other ways
  const Rule* drop = nullptr;        ///< a rule that is certain to drop it on one of its ways
  std::set<const Port*> hosts = {};  ///< that may receive the request or the reply
  SmallSet<Uuid, 8> datapaths = {};
  SmallSet<const network::Row*, 32> rows = {};       ///< that it passes before a certain drop
  SmallVector<const network::Row*, 8> inports = {};  ///< by which the request enters a switch or router
  SmallSet<Ip, 3> sources = {};                      ///< the request's source before and after NAT
  SmallSet<Via, 2> destinations = {};
  SmallVector<Ip, 4> neighbours = {};  ///< the addresses that may be resolved on the way
  /// By switch: those that the request resolves on a physical network before a certain drop.
  std::vector<std::pair<Uuid, Ip>> physical_neighbours = {};
  std::set<std::pair<Uuid, Ip>> shared = {};  ///< by switch: addresses on the way that ports can claim
  /// An address that the request is sent to on a switch, and that only a port without port security can take.
  std::optional<Claim> unassigned = {};
  std::size_t choices = 1;            ///< no combination of backends and paths is rarer than one in so many
  bool has_multipath = false;         ///< a choice is one between routes
  bool chooses_only_backend = false;  ///< one translation makes all choices, and no other applies
  bool leaves = false;                ///< it may reach the outside
  bool stays_inside = false;          ///< it may end on a switch that has no way to the outside
  bool drops_way_to_target = false;   ///< without a certain drop, a request from the outside could arrive
  bool is_cut_short = false;          ///< there were too many ways to follow

  /// True if the request cannot reach its target.
  bool is_closed() const { return open.empty() && !is_cut_short && !unassigned; }
};

/// True if the router answers ARP or neighbour discovery for the address on this link.
bool answers_for(const RouterLink& link, const Ip& ip, const Network& network);

class Forwarding {
 public:
  /// The rules must outlive this object.
  explicit Forwarding(const Rules& rules);

  const Rules& rules() const { return rules_; }
  const Network& network() const { return rules_.network(); }

  const network::RoutingTable& routing_table(const network::Row& router) const;
  /// A text that is equal for the destinations that a router routes alike. Nothing if the address is the
  /// router's own, or may be on one of its links.
  std::optional<std::string> routes_to(const network::Row& router, const Ip& destination) const;

  /// One for each of first_hops().
  std::vector<Course> follow(const Probe& probe, Packets packets = Packets::of_probe) const;
  Course follow(const Probe& probe, const FirstHop& hop, Packets packets) const;
  /// Unless the probe sets a source port, that can have any value.
  Leg request_of(const Probe& probe) const { return leg_of(probe, true); }
  Leg reply_of(const Probe& probe) const { return leg_of(probe, false); }
  /// The request or the reply of a probe that takes these courses.
  Leg leg_of(const Probe& probe, const std::vector<Course>& courses, bool is_request) const;

  /// True if a request that arrives like this may have reached the probe's target.
  bool is_target(const Probe& probe, const Arrival& arrival) const;
  /// The router of OVN that is the gateway of this guest of a physical network. Null if it has another, or if
  /// a route shows a physical router on that network. Guests of several switches may have the address.
  const RouterLink* only_router_to(const Ip& address, const std::optional<Uuid>& only_on = {}) const;
  /// The same for the guests of a switch, in the IP version of `like`. If their routes are unknown, it is the
  /// switch's router, unless that may use the switch as an uplink.
  const RouterLink* only_router_on(const Uuid& on, const Ip& like) const;
  /// How the physical routers deliver a packet for an address in OVN: that of a port on a physical network,
  /// a public one of a NAT rule or a VIP, or one in a network that a router neither translates nor filters.
  const std::vector<FirstHop>& hops_of_physical_router(const Ip& destination) const;
  /// True if something on the switch, or outside of it, answers ARP or neighbour discovery for the address.
  bool is_answered(const Uuid& on, const Ip& neighbour) const;
  /// True if the host's packets for this address stay within OVN, so that no outside host can have it.
  bool is_inside_for(const End& host, const Ip& ip) const;
  /// A quick test for the usual case of that: the only router of the host has the address on another switch
  /// without a way to the outside, and nothing there can send the packets elsewhere.
  bool is_behind_own_router(const End& host, const Ip& ip) const;
  /// True if a translation leads to this address from a place where an outside host may have it.
  bool may_translate_to_outside(const Ip& ip) const;

 private:
  class Walk;
  /// A NAT rule that changes the source address.
  struct SourceNat {
    const network::Row* rule;
    Prefix inner;
    Ip external;
  };

  Leg leg_of(const Probe& probe, bool is_request) const;
  bool has_inner_backend(const Ip& vip, const Ip& backend) const;
  bool exposes(const Localnet& localnet, const RouterLink& link, const Ip& destination) const;

  const Rules& rules_;
  std::map<const network::Row*, const RouterLink*> links_;       ///< by router port
  std::multimap<const network::Row*, SourceNat> source_nat_;     ///< by router
  std::set<std::pair<const network::Row*, Ip>> port_addresses_;  ///< of each router
  mutable std::map<const network::Row*, network::RoutingTable> routing_tables_;
  mutable std::map<Ip, std::vector<FirstHop>> physical_routes_;
  mutable std::map<Ip, bool> translates_to_outside_;
  mutable std::optional<std::pair<End, Uuid>> last_router_;  ///< for is_behind_own_router()
  mutable std::map<std::pair<Uuid, Ip>, bool> behind_routers_;
  mutable std::map<std::pair<Ip, Ip>, bool> inner_backends_;
  mutable std::optional<std::pair<Probe, std::vector<Course>>> last_;  ///< for leg_of()
};

/// The VIPs with a health check at the addresses that this course is sent to.
std::vector<const Translation*> monitored_vips(const Course& course, const Network& network);

}  // namespace kiln::checks

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>

#include "base/address.h"
#include "catalog/catalog.h"
#include "config/sugar/expand.h"
#include "config/sugar/wiring.h"
#include "model/bgp.h"
#include "network/ports.h"

// `uplink` of a router: a switch between it and the nodes' gateway routers, which have a static route for all
// that they advertise. What leaves has been translated on one chassis; a small router, the chooser, hands it
// to the gateway router of that same chassis, so that no database has to follow when another takes over.
// A gateway router that has no route for a packet passes it to a fallback router, which runs on the next live
// node of the uplink and returns it to the chooser there. Packets only move down the list, so they cannot
// loop.

namespace kiln::config {
namespace {

/// Every uplink has the same networks: each route into one names its port.
struct Family {
  const char* name;  ///< in a match
  const char* start;
  const char* length;
  const char* everything;

  std::string at(int place) const { return start + std::to_string(place); }
};
constexpr Family kFamilies[] = {{"ip4", "169.254.0.", "/24", "0.0.0.0/0"},
                                {"ip6", "fd6b:696c:6e00::", "/64", "::/0"}};
constexpr int kRouterPlace = 1;
constexpr int kChooserPlace = 2;
constexpr int kFirstNodePlace = 10;
constexpr int kFallbackOffset = 1000;  ///< added to a node's place, for its fallback router
/// How many of the following nodes a fallback router can run on. The limit keeps the number of rows linear.
constexpr std::size_t kFallbackNodes = 8;
constexpr const Family& kIpv6 = kFamilies[1];

/// The key of a gateway router's port that leads nowhere. Packets without a route are routed to it.
constexpr const char* kNoRoute = "no-route";

std::string no_route_port(const std::string& node) {
  return bgp_router(node) + '.' + kNoRoute;
}

bool has_default_route(const Desired& desired, const RowSpec& router, const Family& family) {
  return std::ranges::any_of(desired.rows_in(router, catalog::static_route()), [&](const RowSpec* route) {
    return route->text("ip-prefix") == family.everything;
  });
}

const Family& family_of(const std::string& address) {
  return kFamilies[address.contains(':') ? 1 : 0];
}

std::vector<std::string> networks_at(int place) {
  return {kFamilies[0].at(place) + kFamilies[0].length, kFamilies[1].at(place) + kFamilies[1].length};
}

class Uplink {
 public:
  Uplink(Expansion& to, const RowSpec& router)
      : to_(to),
        desired_(to.desired()),
        router_(router),
        spec_(router.uplinks.front()),
        name_("uplink." + router.name) {}

  /// Adds to `falling_back` the nodes that get a fallback router.
  void add(std::map<std::string, Span>& falling_back) {
    add_snat();
    to_.at(spec_.places.at("bgp"));
    to_.add(catalog::logical_switch(), name_);
    to_.add(catalog::ha_chassis_group(), name_);
    to_.add(catalog::logical_router(), name_);
    to_.add(catalog::logical_router_port(), name_ + "/port",
            {{"switch", name_}, {"networks", networks_at(kChooserPlace)}});
    const std::vector<Gateway> gateways = staying_gateways();
    for (std::size_t at = 0; at < gateways.size(); ++at) {
      const std::span<const Gateway> later = std::span(gateways).subspan(at + 1);
      add_node(*gateways[at].node, gateways[at].place, !later.empty());
      if (later.empty()) continue;
      add_fallback(gateways[at], later.first(std::min(later.size(), kFallbackNodes)));
      falling_back.emplace(gateways[at].node->name, spec_.places.at("bgp"));
    }
    // Last: nothing of this is advertised.
    to_.add(catalog::logical_router_port(), router_.name + "/uplink",
            {{"switch", name_}, {"networks", networks_at(kRouterPlace)}, {"ha-chassis-group", name_}});
    for (const Family& family : kFamilies) {
      if (!has_default_route(desired_, router_, family))
        to_.add(catalog::static_route(), router_.name + "/uplink." + family.name,
                {{"ip-prefix", family.everything}, {"nexthop", family.at(kChooserPlace)}});
      to_.add(catalog::static_route(), name_ + '/' + family.name,
              {{"ip-prefix", family.everything}, {"nexthop", family.at(kFirstNodePlace)}});
    }
  }

 private:
  struct Gateway {
    const NodeSpec* node;
    int place;
  };

  /// A node that is being removed keeps its place, so the addresses of the others do not change.
  std::vector<Gateway> staying_gateways() const {
    std::vector<Gateway> gateways;
    int place = kFirstNodePlace;
    for (const std::string& name : spec_.bgp) {
      if (const NodeSpec& node = desired_.nodes.at(name); node.bgp.is_on())
        gateways.push_back({&node, place});
      ++place;
    }
    return gateways;
  }

  /// An address in a network that only this uplink has. A policy cannot name its output port before
  /// OVN 26.03, so its next hop has to identify the port.
  std::string unique_address(int place) const {
    const std::uint32_t high = stable_number(name_);
    const std::uint32_t low = stable_number(name_ + '/');
    return normal_words(fmt::format("fd6b:696c:6e01:{:x}:{:x}:{:x}:{:x}:{}", high >> 16, high & 0xffff,
                                    low >> 16, low & 0xffff, place));
  }
  std::string unique_network(int place) const { return unique_address(place) + "/112"; }

  std::set<std::string> connected() const {
    std::set<std::string> networks;
    for (const RowSpec* port : desired_.rows_in(router_, catalog::logical_router_port()))
      for (const Prefix& own : network::networks_of(*port)) networks.insert(cidr_text(own.network()));
    return networks;
  }

  void add_snat() {
    to_.at(spec_.places.at("snat"));
    for (const std::string& network : connected())
      if (spec_.snat == "auto" && &family_of(network) == &family_of(spec_.address()))
        to_.add(catalog::nat(), router_.name + "/uplink." + as_key_part(network),
                {{"type", "snat"}, {"external-ip", spec_.address()}, {"logical-ip", network}});
  }

  /// Each becomes a static route. Unlike OVN's `redistribute` option, those appear in the plan, and behave
  /// the same in OVN 25.03 and 26.03.
  std::set<std::string> advertised(const BgpSpec& bgp) const {
    std::set<std::string> prefixes = bgp.advertises("connected") ? connected() : std::set<std::string>{};
    if (bgp.advertises("nat"))
      for (const RowSpec* rule : desired_.rows_in(router_, catalog::nat()))
        prefixes.insert(rule->text("external-ip"));
    if (bgp.advertises("lb"))
      for (const network::Translation& vip : vips_on(to_.model(), to_.model().at(router_)))
        prefixes.insert(vip.outer.ip.text());
    for (const RowSpec* route : desired_.rows_in(router_, catalog::static_route()))
      if (route->text("policy") != "src-ip" &&
          bgp.advertises(route->text("ip-prefix").ends_with("/0") ? "default" : "static"))
        prefixes.insert(route->text("ip-prefix"));
    return prefixes;
  }

  void add_node(const NodeSpec& node, int place, bool has_fallback) {
    std::vector<std::string> networks = networks_at(place);
    if (has_fallback) networks.push_back(unique_network(place));
    const std::string key = bgp_router(node.name) + '/' + name_;
    const std::string port = name_ + '.' + node.name;
    to_.add(catalog::ha_chassis(), name_ + '/' + node.name,
            {{"chassis-name", node.name}, {"priority", std::optional(1000 - place)}});
    to_.add(catalog::logical_router_port(), key,
            {{"name", port},
             {"switch", name_},
             {"networks", std::move(networks)},
             {"options", TextMap{{"dynamic-routing-redistribute", "static"},
                                 {"dynamic-routing-port-name", kNoBgpLink}}}});
    for (const std::string& prefix : advertised(node.bgp))
      to_.add(
          catalog::static_route(), key + '.' + as_key_part(prefix),
          {{"ip-prefix", prefix}, {"nexthop", family_of(prefix).at(kRouterPlace)}, {"output-port", port}});
    for (const Family& family : kFamilies)
      to_.add(catalog::router_policy(), name_ + '/' + node.name + '.' + family.name,
              {{"priority", std::optional(100)},
               {"match", family.name + (" && is_chassis_resident(\"" + port + "\")")},
               {"action", "reroute"},
               {"nexthops", std::vector{family.at(place)}}});
  }

  /// The fallback router has only IPv6 addresses, which serve as next hops for IPv4 too.
  void add_fallback(const Gateway& from, std::span<const Gateway> later) {
    const std::string& node = from.node->name;
    const std::string fallback = fallback_router(router_.name, node);
    const int place = from.place + kFallbackOffset;
    to_.add(catalog::ha_chassis_group(), fallback);
    for (const Gateway& next : later)
      to_.add(catalog::ha_chassis(), fallback + '/' + next.node->name,
              {{"chassis-name", next.node->name}, {"priority", std::optional(1000 - next.place)}});
    to_.add(catalog::logical_router(), fallback);
    to_.add(catalog::logical_router_port(), fallback + "/port",
            {{"switch", name_},
             {"networks", std::vector{kIpv6.at(place) + kIpv6.length, unique_network(place)}},
             {"ha-chassis-group", fallback}});
    for (const Family& family : kFamilies)
      to_.add(catalog::static_route(), fallback + '/' + family.name,
              {{"ip-prefix", family.everything}, {"nexthop", kIpv6.at(kChooserPlace)}});
    to_.add(
        catalog::router_policy(), bgp_router(node) + '/' + name_,
        {{"priority", std::optional(20)},
         {"match", fmt::format(R"(inport == "{}.{}" && outport == "{}")", name_, node, no_route_port(node))},
         {"action", "reroute"},
         {"nexthops", std::vector{unique_address(place)}}});
  }

  Expansion& to_;
  const Desired& desired_;
  const RowSpec& router_;
  const UplinkSpec& spec_;
  std::string name_;  ///< of switch, group and chooser
};

/// Lets packets without a route reach the policies of the node's gateway router, where those of an uplink
/// with a fallback are rerouted and all others are dropped. A static default route would override a learned
/// one; a route by source address is the only kind that ranks lower.
///
/// In OVN 25.03 to 26.03, the flow of that route has priority 0, like the flow that drops unrouted packets.
/// OpenFlow does not define which wins. Open vSwitch picks the route: it searches the subtable with the
/// highest priority first, and the route shares its subtable with the uplink router's default routes
/// (priority 4). tests/lab/bgp.bats depends on this.
void catch_unrouted(Expansion& to, const std::string& node) {
  const std::string gateway = bgp_router(node);
  const std::string key = gateway + '/' + kNoRoute;
  const std::string port = no_route_port(node);
  to.add(catalog::logical_router_port(), key,
         {{"name", port}, {"options", TextMap{{"dynamic-routing-port-name", kNoBgpLink}}}});
  for (const Family& family : kFamilies)
    if (!has_default_route(to.desired(), *to.desired().find(catalog::logical_router(), gateway), family))
      to.add(catalog::static_route(), key + '.' + family.name,
             {{"ip-prefix", family.everything},
              {"policy", "src-ip"},
              {"nexthop", "fe80::1"},
              {"output-port", port}});
  to.add(catalog::router_policy(), key,
         {{"priority", std::optional(10)}, {"match", "outport == \"" + port + '"'}, {"action", "drop"}});
}

}  // namespace

void expand_uplinks(Expansion& to) {
  std::map<std::string, Span> falling_back;
  for (const auto& [name, router] : to.desired().rows[catalog::logical_router().name].change())
    if (!router.uplinks.empty() && router.uplinks.front().uses_bgp()) Uplink(to, router).add(falling_back);
  for (const auto& [node, place] : falling_back) {
    to.at(place);
    catch_unrouted(to, node);
  }
}

}  // namespace kiln::config

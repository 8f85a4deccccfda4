#include <algorithm>
#include <iterator>

#include "base/address.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "resources/bgp/bgp.h"
#include "resources/bgp/seen.h"
#include "resources/context.h"
#include "resources/daemon_status.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"
#include "resources/rows/owned.h"

// BGP that is as written, and carries nothing.

namespace kiln::resources {
namespace {

RowsLook mac_bindings_look() {
  return {Database::southbound, "MAC_Binding", {"ip", "logical_port"}};
}
RowsLook learned_routes_look() {
  return {Database::southbound, "Learned_Route", {"datapath", "nexthop"}};
}
RowsLook datapaths_look() {
  return {Database::southbound, "Datapath_Binding", {"external_ids"}};
}

Finding trouble_of(const NodeSpec& node, const BgpLink& link, const BgpSession& session) {
  Finding trouble{bgp_daemon_id(node.name, node.bgp.daemon), node.name,
                  "the BGP session " + session.label(link.interface) + " is not established (state " +
                      session.state + ')' + (session.error.empty() ? "" : ": " + session.error),
                  "check that the peer is up and uses the same password", Passing::after_steps};
  if (session.is_over_limit()) {
    trouble.fix =
        std::string("narrow `import`, or raise `max-prefixes`; if the peer now sends fewer prefixes, run ") +
        (node.bgp.daemon == "bird" ? "`birdc enable all`" : "`vtysh -c 'clear bgp vrf kilnvrf *'`") +
        " on that node";
    trouble.passing = Passing::by_hand;
  } else if (link.is_numbered()) {
    trouble.fix += ", and that both ends agree on the addresses and AS numbers";
    for (const BgpPeerSpec& peer : link.numbered_peers)
      if (peer.asn && normal_words(session.peer) == peer.address)
        trouble.fix += "; kiln expects the peer in AS " + std::to_string(*peer.asn);
  } else if (session.peer.empty()) {
    trouble.evidence = "no peer has connected on " + link.interface + ", and " + node.name +
                       " does not know the peer's address";
    trouble.fix +=
        "; if the peer is also passive, add its address to `peers`, or configure an interface neighbour on "
        "the peer";
  }
  return trouble;
}

void judge_sessions(const NodeSpec& node, const BgpLink& link, const BgpSeen& bgp,
                    std::vector<Finding>& troubles) {
  // The plan adds a numbered peer that the daemon's file does not have yet.
  const auto is_planned = [&](const BgpSession& session) {
    return link.is_numbered() && session.state == "unknown" && !bgp.lines.empty() &&
           !join(bgp.lines, " ").contains("neighbor " + session.peer + ' ');
  };
  for (const BgpSession& session : bgp.all_of(link))
    if (!session.is_established() && !is_planned(session))
      troubles.push_back(trouble_of(node, link, session));
}

/// What the southbound has of them.
struct NextHops {
  std::set<std::pair<std::string, std::string>> learned;  ///< router and address
  std::set<std::pair<std::string, std::string>> bound;    ///< router port and address
};

std::optional<NextHops> next_hops_in(const Facts& facts) {
  const auto* routes = facts.seen<RowsSeen>(kCluster, learned_routes_look());
  const auto* datapaths = facts.seen<RowsSeen>(kCluster, datapaths_look());
  const auto* bindings = facts.seen<RowsSeen>(kCluster, mac_bindings_look());
  if (!routes || !datapaths || !bindings) return std::nullopt;
  NextHops hops;
  for (const auto& [uuid, row] : routes->rows())
    for (const Uuid& datapath : column(row, "datapath").as_uuids())
      if (datapaths->rows().contains(datapath))
        hops.learned.emplace(column(datapaths->rows().at(datapath), "external_ids").at("name").value_or(""),
                             text_in(row, "nexthop"));
  for (const auto& [uuid, row] : bindings->rows())
    hops.bound.emplace(text_in(row, "logical_port"), text_in(row, "ip"));
  return hops;
}

void judge_next_hops(const NextHops& known, const HostName& host, const BgpLink& link, const VrfSeen& vrf,
                     std::vector<Finding>& troubles) {
  for (const auto& [veth, hop] : vrf.next_hops) {
    if (veth != link.veth) continue;
    if (!known.learned.contains({bgp_router(host), hop}))
      troubles.push_back({vrf_id(host), host, "OVN has learned no route via " + hop + " on " + link.interface,
                          "run `kiln logs " + host + " ovn-controller` to see why"});
    else if (hop.contains(link.is_numbered() ? ":" : "fe80:") &&  // OVN resolves IPv4 next hops on demand
             !known.bound.contains({link.logical_switch, hop}))
      troubles.push_back({vrf_id(host), host,
                          "OVN has no MAC_Binding for " + hop + " on " + link.interface +
                              ", so it drops traffic to that next hop",
                          "run `systemctl restart kiln-bgp-links` on that node"});
  }
}

/// The first address that its router has a route for, and its table has not.
void judge_advertised(const Context& context, const HostName& host, const VrfSeen& vrf,
                      std::vector<Finding>& troubles) {
  const RowSpec* router = context.desired.find(catalog::logical_router(), bgp_router(host));
  if (!router) return;
  for (const RowSpec* route : context.desired.rows_in(*router, catalog::static_route()))
    if (const std::string& address = route->text("ip-prefix");
        !address.contains('/') && row_of(context, *route) && !vrf.advertised.contains(address))
      return troubles.push_back(
          {vrf_id(host), host,
           "ovn-controller has not added " + address + " to the VRF, so it is not advertised",
           "run `ovn-appctl -t ovn-controller inc-engine/recompute` on that node; if the problem remains, "
           "check `kiln logs`"});
}

/// Reports the prefixes that OVN has handed to the daemon and that no peer receives. A node without an
/// established session is already reported for that.
void judge_exported(const NodeSpec& node, const VrfSeen& vrf, const BgpSeen& bgp,
                    std::vector<Finding>& troubles) {
  if (std::ranges::none_of(bgp.sessions, &BgpSession::is_established)) return;
  std::vector<std::string> missing;
  std::ranges::set_difference(vrf.advertised, bgp.exported, std::back_inserter(missing));
  if (!node.bgp.advertises("default")) std::erase(missing, "default");
  if (missing.empty()) return;
  troubles.push_back({bgp_daemon_id(node.name, node.bgp.daemon), node.name,
                      node.bgp.daemon + " does not advertise " + missing.front() +
                          (missing.size() > 1 ? " and " + std::to_string(missing.size() - 1) + " more" : "") +
                          " to any peer",
                      "run `kiln apply` if `kiln plan` shows a change to the BGP daemon; otherwise check "
                      "that a peer accepts this address family",
                      Passing::after_steps});
}

}  // namespace

std::vector<Probe> probes_of_bgp(const Desired& desired) {
  std::vector<Probe> probes;
  for (const NodeSpec* node : bgp_nodes(desired)) probes.push_back({node->name, PackageLook{"bird2"}});
  if (probes.empty()) return probes;
  for (const auto& [name, node] : desired.nodes) probes.push_back({name, PackageLook{"ovn-central"}});
  probes.insert(
      probes.end(),
      {{kCluster, mac_bindings_look()}, {kCluster, learned_routes_look()}, {kCluster, datapaths_look()}});
  return probes;
}

void add_bgp_troubles(const Context& context, std::vector<Finding>& troubles) {
  const Facts& facts = context.facts;
  const std::optional<NextHops> known = next_hops_in(facts);
  for (const NodeSpec* node : bgp_nodes(context.desired)) {
    const auto vrf = vrf_on(facts, *node);
    if (!vrf || !vrf->tables.contains(kVrf) || !is_active(facts, node->name, "ovn-controller.service"))
      continue;
    const auto bgp = bgp_on(facts, node->name, node->bgp.daemon);
    if (bgp && bgp->sessions.empty() && !bgp->unread &&
        facts.seen(node->name, bgp_daemon_mark(node->bgp.daemon)) &&
        is_active(facts, node->name, node->bgp.daemon + ".service"))
      troubles.push_back({bgp_daemon_id(node->name, node->bgp.daemon), node->name,
                          node->bgp.daemon + " is running but has no BGP sessions",
                          "run `journalctl -u " + node->bgp.daemon + "` on that node to see why",
                          Passing::after_steps});
    for (const BgpLink& link : bgp_links(context.desired.cluster.name, *node)) {
      if (bgp && !bgp->sessions.empty()) judge_sessions(*node, link, *bgp, troubles);
      if (known) judge_next_hops(*known, node->name, link, *vrf, troubles);
    }
    judge_advertised(context, node->name, *vrf, troubles);
    if (bgp) judge_exported(*node, *vrf, *bgp, troubles);
  }
}

}  // namespace kiln::resources

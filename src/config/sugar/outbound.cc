#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/ip.h"
#include "base/prefix_set.h"
#include "catalog/catalog.h"
#include "config/sugar/expand.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/row.h"
#include "network/gateways.h"
#include "network/recipes/security_acls.h"
#include "network/translations.h"

// `outbound` of an uplink. OVN tracks no connections on the uplink's switch, so that one admits the packets
// for these networks, and their own switches drop the ones that are not replies. The state is then on the
// node of each guest, where a failover of the gateway does not lose it.

namespace kiln::config {
namespace {

/// No security group or plain ACL below these can open the network.
constexpr int kRouterRepliesPriority = 32767;
constexpr int kClosedPriority = 32766;

class OutboundFilter {
 public:
  OutboundFilter(Expansion& to, const RowSpec& router)
      : to_(to), router_(router), uplink_(router.uplinks.front()) {}

  void add(const std::vector<const network::Link*>& links, const std::set<Prefix>& inside) {
    to_.at(uplink_.places.at("outbound"), "uplink of router " + router_.name);
    PrefixSet outside = PrefixSet::everything();
    for (const Prefix& network : inside) outside.erase(network);
    for (const bool v6 : {false, true})
      if (std::ranges::none_of(uplink_.outbound,
                               [&](const std::string& text) { return valid_prefix(text).address.v6 == v6; }))
        outside.erase({{v6, 0}, 0});
    std::optional<network::PeerAddresses> sources;
    PrefixSet routers_own;
    std::set<Uuid> datapaths{to_.model().at(router_).uuid};
    for (const network::Link* link : links) {
      const PrefixSet closed = closed_networks(*link);
      if (closed.empty()) continue;
      datapaths.insert(link->on->uuid);
      std::ranges::copy(network::networks_of(*link->router_port), std::back_inserter(subnets_));
      // The gateway's node would judge the replies, and it does not have their state.
      if (!to_.model().localnets_of(*link->on).empty())
        refuse(fmt::format("switch `{}` is on a physical network", link->on->label()),
               link->on->place("physnet"), "its subnet");
      if (!sources)
        sources = add_address_sets(to_, set_name_for("outside_of.", router_.name, to_.desired()), outside);
      const std::string key = fmt::format("{}/inbound.{}", link->on->label(), router_.name);
      const std::string scope = fmt::format("inport == {} && {}", match_string(link->switch_port->name()),
                                            as_peers(closed).term("dst"));
      // This one also makes the switch track connections.
      add_acl(key + ".router-replies", "to-lport", kRouterRepliesPriority,
              fmt::format("{} && {}", scope, network::kRouterReplies), "allow-related");
      RowSpec* drop =
          add_acl(key + ".drop", "to-lport", kClosedPriority, scope + " && " + sources->term("src"), "drop");
      if (drop != nullptr && uplink_.log) to_.log(*drop, "warning");
      to_.at(uplink_.places.at("outbound"), "uplink of router " + router_.name);
      for (const Prefix& network : closed.networks()) all_.insert(network);
      for (const Ip& ip : ips_of(*link->router_port))
        if (closed.contains(ip)) routers_own.insert(Prefix::of(ip));
    }
    check_entries();
    check_routes();
    check_translations(inside);
    for (const network::Translation& vip : to_.model().translations().all()) {
      if (!all_.contains(vip.outer.ip) ||
          std::ranges::none_of(datapaths, [&](const Uuid& one) { return vip.datapaths().contains(one); }))
        continue;
      routers_own.insert(Prefix::of(vip.outer.ip));
      if (!to_.model().ports_with(vip.outer.ip).empty())
        refuse(vip.outer.ip.text() + " is both translated and the address of a port",
               vip.row->spec()->places.self, vip.outer.ip.text());
    }
    if (!all_.empty()) admit_at_uplink(routers_own);
  }

 private:
  /// The addresses on the link that are in `outbound`, but not in `inbound`.
  PrefixSet closed_networks(const network::Link& link) const {
    PrefixSet closed;
    for (const Prefix& own : network::networks_of(*link.router_port))
      for (const std::string& text : uplink_.outbound)
        if (const Prefix listed = valid_prefix(text); listed.includes(own) || own.includes(listed))
          closed.insert(listed.length > own.length ? listed : own);
    for (const std::string& text : uplink_.inbound) closed.erase(valid_prefix(text));
    return closed;
  }

  RowSpec* add_acl(const std::string& key, const char* direction, int priority, const std::string& match,
                   const char* action) {
    return to_.add(catalog::switch_acl(), key,
                   {{"direction", direction},
                    {"priority", std::optional(priority)},
                    {"match", match},
                    {"action", action}});
  }

  /// The router, with its own and its translated addresses, and OVN's DNS responder would get these packets
  /// before the ACLs of the switches.
  void admit_at_uplink(const PrefixSet& routers_own) {
    const std::string on = "uplink." + router_.name;
    const std::string from_outside = "inport == " + match_string(on + "-localnet") + " && ";
    const std::string targets = as_peers(all_).term("dst");
    std::vector<std::string> refused{targets + " && udp.src == 53 && udp.dst == 53"};
    if (!routers_own.empty()) refused.push_back(as_peers(routers_own).term("dst"));
    add_acl(on + "/inbound.replies", "from-lport", network::kInfrastructurePriority, from_outside + targets,
            "allow");
    add_acl(on + "/inbound.not-replies", "from-lport", network::kRulePriority,
            from_outside + network::any_of_terms(refused), "drop");
  }

  /// `remedy` is what belongs in `inbound` instead.
  void refuse(const std::string& why, const Span& place, const std::string& remedy) {
    Diag& diag = to_.diags().error("conflicting-settings", uplink_.places.at("outbound"),
                                   "`outbound` cannot admit only replies, because " + why);
    diag.notes.push_back({.text = "that is set here", .span = place});
    diag.help = "list " + remedy + " in `inbound`, and protect the ports with security groups";
  }

  /// Each packet from outside must enter the switch by the router's own port, with its own destination.
  void check_routes() {
    if (!uplink_.source_check)
      refuse("a forged source would pass without `source-check`", uplink_.places.at("source-check"),
             "the networks");
    if (const RowSpec* row = steering_row(to_.desired(), router_))
      refuse(fmt::format("{} `{}` may send packets around its filter", row->kind->one, row->key()),
             row->places.self, "the networks");
    for (const RowSpec* route : to_.desired().rows_in(router_, catalog::static_route())) {
      const Prefix prefix = valid_prefix(route->text("ip-prefix"));
      const auto is_wider = [&](const Prefix& own) {
        return own.length < prefix.length && own.includes(prefix);
      };
      if (all_.overlaps(prefix) && std::ranges::any_of(subnets_, is_wider))
        refuse(fmt::format("route `{}` leads around its filter", route->key()), route->places.self,
               prefix.text());
    }
    for (const RowSpec* rule : to_.desired().rows_in(router_, catalog::nat()))
      if (const std::string& external = rule->text("external-ip"); all_.contains(valid_ip(external)))
        refuse(external + " is an address of NAT", rule->places.self, external);
  }

  void check_entries() {
    for (const std::string& text : uplink_.outbound)
      if (!all_.overlaps(valid_prefix(text)))
        to_.diags()
            .error("bad-address", uplink_.places.at("outbound"),
                   fmt::format("{} is not a network of a port of router `{}`, or is also in `inbound`", text,
                               router_.name))
            .help = "list the subnets of the router's switches, each in `inbound` or in `outbound`";
  }

  /// After the translation, the switch cannot tell such a connection from a direct one.
  void check_translations(const std::set<Prefix>& inside) {
    const network::Row& row = to_.model().at(router_);
    for (const network::Translation& translation : to_.model().translations().all()) {
      const auto is_closed = [&](const network::ServiceAddress& inner) { return all_.contains(inner.ip); };
      const auto target = std::ranges::find_if(translation.inner, is_closed);
      if (target == translation.inner.end() || !translation.datapaths().contains(row.uuid) ||
          std::ranges::any_of(inside,
                              [&](const Prefix& network) { return network.contains(translation.outer.ip); }))
        continue;
      refuse(translation.outer.ip.text() + " leads to " + target->ip.text(),
             translation.row->spec()->places.self, target->ip.text());
    }
  }

  Expansion& to_;
  const RowSpec& router_;
  const UplinkSpec& uplink_;
  std::vector<Prefix> subnets_;  ///< of the links that have closed networks
  PrefixSet all_;                ///< the closed networks of all links
};

}  // namespace

void admit_only_replies(Expansion& to, const RowSpec& router, const std::vector<const network::Link*>& links,
                        const std::set<Prefix>& inside) {
  OutboundFilter(to, router).add(links, inside);
}

}  // namespace kiln::config

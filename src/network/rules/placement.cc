#include <algorithm>
#include <set>
#include <string>

#include "base/number.h"
#include "match/parse.h"
#include "match/relation.h"
#include "network/filters.h"
#include "network/gateways.h"
#include "network/host_settings.h"
#include "network/recipes/security_acls.h"
#include "network/rules.h"

// Rows that are known to act differently when guests run on different nodes, or on one kind of node.

namespace kiln::network {
namespace {

/// What a Geneve tunnel leaves of an Ethernet underlay.
constexpr int kTunnelMtu = kEthernetMtu - 58;

struct Acl {
  const Row* row;
  Rank rank;
  match::Expression match;
  std::vector<match::Constant> senders = {};  ///< the ports and groups that it compares `inport` with
};

/// A security group tests `inport` only for the hairpins of a port to itself.
bool is_of_shorthand(const Row& acl) {
  return acl.spec() != nullptr
             ? acl.spec()->generated
             : acl.marked_key().contains("/ingress.") || is_against_dns_bypass(acl.marked_key());
}

class NodeDependence {
 public:
  explicit NodeDependence(Report& report) : report_(report), model_(report.model) {
    if (report.environment != nullptr)
      for (const auto& [name, chassis] : report.environment->chassis)
        has_vxlan_ = has_vxlan_ || (chassis.exists && chassis.has_only_vxlan);
  }

  void check() {
    if (model_.desired() != nullptr && model_.desired()->has_one_chassis()) return;
    const auto acls = acls_by_switch(model_);
    const bool has_jumbo_underlay =
        std::ranges::any_of(model_.all(catalog::logical_switch()), [&](const Row& on) {
          return model_.localnets_of(on).empty() && on.spec() != nullptr &&
                 mtu_of_switch(on).value_or(0) > kTunnelMtu;
        });
    for (const Row& on : model_.all(catalog::logical_switch())) {
      if (!has_jumbo_underlay) check_tunnel_mtu(on);
      if (acls.contains(&on) &&
          !std::ranges::all_of(acls.at(&on), [](const Row* acl) { return is_of_shorthand(*acl); }))
        check_acls(on, acls.at(&on));
    }
    check_balancers();
    for (const Row& port : model_.all(catalog::logical_router_port())) check_peer(port);
  }

 private:
  void warn(const Row& row, const char* key, const std::string& message, const std::string& help,
            std::optional<match::Range> range = {}) {
    if (!row.is_meant() && warned_.insert(&row).second)
      report_.warning("depends-on-node", row, key, message).advise(help).range = range;
  }

  const Acl* parsed(const Row& row) {
    const auto [known, is_new] = acls_.try_emplace(&row);
    if (match::Parsed result = is_new ? match::parse(row.text("match")) : match::Parsed();
        result.expression) {
      Acl& acl = known->second.emplace(Acl{&row, rank_of(row), std::move(*result.expression)});
      for (const match::Leaf& leaf : match::leaves(acl.match))
        if (leaf.field == "inport") std::ranges::copy(leaf.constants, std::back_inserter(acl.senders));
    }
    return known->second ? &*known->second : nullptr;
  }

  void check_acls(const Row& on, const std::vector<const Row*>& rows) {
    std::vector<const Acl*> acls;
    for (const Row* row : rows)
      if (const Acl* acl = parsed(*row)) acls.push_back(acl);
    const bool is_stateful =
        std::ranges::any_of(rows, [](const Row* row) { return row->text("action") == "allow-related"; });
    for (const Acl* acl : acls) {
      if (is_of_shorthand(*acl->row)) continue;
      const bool is_to_port = acl->rank.stage == Stage::to_port;
      if (is_to_port) check_senders(*acl, on);
      if (is_to_port && is_stateful && acl->row->text("action") == "allow-stateless")
        check_stateless(*acl, acls);
      if (!is_to_port && drops(*acl->row) && acl->senders.empty() && !model_.localnets_of(on).empty())
        check_second_entry(*acl, acls, on);
    }
  }

  /// True if the constant names a guest of the switch. Routers and physical networks have a port on every
  /// node.
  bool names_guest(const match::Constant& constant, const Row& on) const {
    const auto is_guest = [&](const Row* port) {
      return port != nullptr && port->parent == &on && is_host_port(*port);
    };
    if (constant.kind == match::Constant::Kind::port_group) {
      const Row* const group = model_.named(catalog::port_group(), constant.name);
      return group != nullptr && std::ranges::any_of(model_.references(*group, "ports"), is_guest);
    }
    return is_guest(model_.named(catalog::logical_switch_port(), constant.name));
  }

  void check_senders(const Acl& acl, const Row& on) {
    for (const match::Constant& sender : acl.senders) {
      const bool is_group = sender.kind == match::Constant::Kind::port_group;
      const char* const why = has_vxlan_                 ? "VXLAN does not carry `inport`"
                              : !names_guest(sender, on) ? nullptr
                              : is_group                 ? "a node knows only its own ports of a group"
                              : !model_.localnets_of(on).empty()
                                  ? "other senders enter by the physical network"
                                  : nullptr;
      if (why != nullptr)
        warn(*acl.row, "match",
             fmt::format("the test of `inport` in {} matches only senders on the receiver's node, because {}",
                         acl.row->subject(), why),
             is_group
                 ? fmt::format("test the group's addresses instead, as in `ip4.src == ${}_ip4`", sender.name)
                 : "test the sender's address instead, or write direction = \"from-lport\"",
             sender.range);
    }
  }

  void check_stateless(const Acl& acl, const std::vector<const Acl*>& acls) {
    for (const Acl* other : acls)
      if (drops(*other->row) && other->rank.precedes(acl.rank) && match::overlap(acl.match, other->match))
        warn(*acl.row, "priority",
             fmt::format(
                 "{} takes packets past connection tracking, and {} comes before it, so replies may pass "
                 "only within one node",
                 acl.row->subject(), other->row->subject()),
             "give it a higher priority than that ACL, or use `allow-related` in both directions");
  }

  void check_second_entry(const Acl& acl, const std::vector<const Acl*>& acls, const Row& on) {
    for (const Acl* other : acls)
      if (allows(*other->row) && other->rank.precedes(acl.rank) && !other->senders.empty() &&
          std::ranges::all_of(other->senders,
                              [&](const match::Constant& one) { return names_guest(one, on); }) &&
          match::overlap(acl.match, other->match))
        warn(*acl.row, "match",
             fmt::format(
                 "packets from another node enter {} again by its physical network, where {} no longer "
                 "exempts them from {}",
                 on.subject(), other->row->subject(), acl.row->subject()),
             "limit the drop to the guests with `inport`, or let the exception test the senders' addresses");
  }

  void check_balancers() {
    for (const auto& [on, router] : switches_that_track_one_way(model_))
      warn(*on, "physnet",
           fmt::format("{} has ACLs and {}, so it drops the TCP connections that {} routes between its "
                       "guests and another node",
                       on->subject(), model_.load_balancers_of(*on).front()->subject(), router->subject()),
           "attach load balancers only to the other switches, or give the switch a router with only physical "
           "networks and an `uplink`");
  }

  void check_peer(const Row& port) {
    if (const Row* const peer = bound_peer_of(model_, port))
      warn(port, "peer",
           fmt::format("{} peers directly with {}, which `options.chassis` binds to one node, so guests on "
                       "another node may not reach each other through them",
                       port.parent->subject(), peer->subject()),
           "join the routers with a switch, or use an `uplink` instead of `options.chassis`");
  }

  /// A gateway tells the senders the MTU only if its port has a limit.
  void check_tunnel_mtu(const Row& on) {
    if (model_.localnets_of(on).empty()) return;
    for (const Link& link : model_.links_of(on)) {
      const auto takes_tunnel = [&](const Gateway& gateway) {
        return gateway.port != nullptr && gateway.port != link.router_port &&
               !redirects_by_bridge(*gateway.port) &&
               number_in<int>(gateway.port->option("gateway_mtu")).value_or(kEthernetMtu) > kTunnelMtu;
      };
      if (!is_distributed(model_, *link.router_port) ||
          std::ranges::none_of(gateways_of(model_, link.router()), takes_tunnel))
        continue;
      SwitchHosts hosts(model_, on);
      for (const Row& port : model_.children(on, catalog::logical_switch_port()))
        if (is_host_port(port) && hosts.settings_of(port).mtu.value_or(kEthernetMtu) > kTunnelMtu)
          return warn(
              on, "physnet",
              fmt::format("guests of {} reach the gateway of {} through a tunnel, where packets of more than "
                          "{} bytes are lost unless the underlay has jumbo frames",
                          on.subject(), link.router().subject(), kTunnelMtu),
              fmt::format("set mtu = {} on the switch", kOverlayMtu));
    }
  }

  Report& report_;
  const Model& model_;
  bool has_vxlan_ = false;
  std::map<const Row*, std::optional<Acl>> acls_;
  std::set<const Row*> warned_;
};

void check_affinity(Report& report) {
  if (report.environment == nullptr) return;
  const auto& all = report.environment->chassis;
  const auto node = std::ranges::find_if(
      all, [](const auto& each) { return each.second.exists && each.second.is_userspace; });
  for (const Row& balancer : report.model.all(catalog::load_balancer()))
    if (node != all.end() && !balancer.option("affinity_timeout").empty())
      report
          .warning("depends-on-node", balancer, "options.affinity_timeout",
                   fmt::format(
                       "node {} has the userspace datapath, where the session affinity of {} loses the first "
                       "connection of each client",
                       node->first, balancer.subject()))
          .advise(R"(write selection-fields = ["ip_src"] instead)");
}

}  // namespace

void check_placement(Report& report) {
  NodeDependence(report).check();
  check_affinity(report);
}

}  // namespace kiln::network

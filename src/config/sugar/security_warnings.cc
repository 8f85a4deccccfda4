#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/diag.h"
#include "base/ip.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/sugar/endpoints.h"
#include "config/sugar/expand.h"
#include "config/sugar/security_exceptions.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/row.h"
#include "model/security_group.h"
#include "model/traffic.h"
#include "network/recipes/security_acls.h"

// Security groups that admit more or less than their rules suggest.

namespace kiln::config {
namespace {

/// The sets of switches and routers that are connected without an uplink.
class RoutingDomains {
 public:
  explicit RoutingDomains(const network::Model& model) : model_(model) {}

  struct Domain {
    const network::Row* router_with_uplink = nullptr;
    bool is_routed_outside = false;  ///< its addresses may arrive elsewhere untranslated
  };

  const Domain* of(const RowSpec& port) {
    const network::Row* on = model_.find(catalog::logical_switch(), port.parent);
    if (const auto known = by_row_.find(on); known != by_row_.end()) return known->second;
    Domain* domain = &domains_[on];
    for (std::vector<const network::Row*> open{on}; !open.empty();) {
      const network::Row* row = open.back();
      open.pop_back();
      if (by_row_.emplace(row, domain).second) visit(*row, *domain, open);
    }
    return domain;
  }

 private:
  void visit(const network::Row& row, Domain& domain, std::vector<const network::Row*>& open) const {
    for (const network::Link& link : model_.links_of(row)) open.insert(open.end(), {link.on, &link.router()});
    if (row.kind == &catalog::logical_switch()) {
      domain.is_routed_outside = domain.is_routed_outside || !model_.localnets_of(row).empty();
      return;
    }
    for (const network::Row& port : model_.children(row, catalog::logical_router_port()))
      if (const network::Row* peer = model_.named(catalog::logical_router_port(), network::peer_of(port)))
        open.push_back(peer->parent);
    for (const UplinkSpec& uplink : row.spec()->uplinks) {
      domain.router_with_uplink = &row;
      domain.is_routed_outside = domain.is_routed_outside || uplink.snat != "auto" ||
                                 !uplink.inbound.empty() || !uplink.outbound.empty();
    }
    domain.is_routed_outside = domain.is_routed_outside || row.flag("partly-managed");
  }

  const network::Model& model_;
  std::map<const network::Row*, Domain> domains_;  ///< by their first switch
  std::map<const network::Row*, const Domain*> by_row_;
};

class GroupWarnings {
 public:
  explicit GroupWarnings(Expansion& to)
      : to_(to), domains_(to.model()), networks_(to.desired(), to.model()) {}

  void check(const SecurityGroupSpec& group) {
    const Members& members = members_of('@' + group.name);
    if (!group.filters_egress() && group.places.has("allow-dns"))
      to_.diags()
          .warning(
              "ignored-setting", group.places.at("allow-dns"),
              fmt::format("security group `{}` has no `egress`, so it allows all DNS queries", group.name))
          .help = "add `egress`, or remove `allow-dns`";
    if (group.mode == "audit" || members.empty()) return;
    for (const SecurityRule& rule : group.ingress)
      for (const std::string& peer : rule.peers)
        if (peer.starts_with('@')) check_sources(group, rule, peer, members);
    if (!group.filters_egress()) return;
    if (has_open_dns(group)) with_open_dns_.push_back(&group);
    if (group.allow_dns == "dns-servers" && resolver_match(to_, members).empty())
      to_.diags()
          .warning("ignored-setting", group.places.at("allow-dns"),
                   fmt::format("security group `{}` allows no DNS, because its ports are offered no resolver",
                               group.name))
          .help = "set `dns-servers` on their switches";
    check_other_groups(group, members);
    check_virtual_addresses(group, members);
  }

  void report_open_dns() {
    if (with_open_dns_.empty()) return;
    const SecurityGroupSpec& first = *with_open_dns_.front();
    Diag& diag = to_.diags().warning(
        "open-dns", first.places.at("egress"),
        fmt::format("security group `{}` limits egress, but still allows UDP to port 53 of any address",
                    first.name));
    if (with_open_dns_.size() > 1)
      diag.notes.push_back(
          {.text = fmt::format("also {}, such as `{}`",
                               count_of(with_open_dns_.size() - 1, "other group", "other groups"),
                               with_open_dns_[1]->name),
           .span = with_open_dns_[1]->places.at("egress")});
    diag.help =
        R"(set allow-dns = "dns-servers" to allow only the resolvers of its switches, or allow-dns = "any" )"
        "to keep this";
  }

 private:
  const Members& members_of(const std::string& selector) {
    const auto [known, is_new] = members_.try_emplace(selector);
    if (is_new) known->second = ports_of(to_, selector, {}).value_or(Members());
    return known->second;
  }

  static bool has_open_dns(const SecurityGroupSpec& group) {
    const auto allows_all_dns = [](const SecurityRule& rule) {
      const auto is_anywhere = [](const std::string& peer) { return peer == "*" || peer == "0.0.0.0/0"; };
      return (rule.peers.empty() || std::ranges::any_of(rule.peers, is_anywhere)) && rule.except.empty() &&
             admits_service(rule, network::Protocol::udp, 53);
    };
    return !group.places.has("allow-dns") && std::ranges::none_of(group.egress, allows_all_dns);
  }

  void check_other_groups(const SecurityGroupSpec& group, const Members& members) {
    std::set<std::string> seen;
    for (const RowSpec* port : members)
      for (const std::string& name : port->texts("security-groups")) {
        const SecurityGroupSpec& other = to_.desired().security_groups.at(name);
        if (other.filters_egress() || other.mode == "audit" || !seen.insert(name).second ||
            !with_open_egress_.insert(name).second)
          continue;
        Diag& diag = to_.diags().warning("open-egress", port->places.at("security-groups"),
                                         fmt::format("security group `{}` has no `egress`, so it allows all "
                                                     "egress of port `{}`, which `{}` limits",
                                                     name, port->key(), group.name));
        diag.notes.push_back({.text = "egress is limited here", .span = group.places.at("egress")});
        diag.help =
            fmt::format("add egress = [] to `{}`, or egress = [{{}}] if it should allow everything", name);
      }
  }

  /// Those of an endpoint that is written as addresses.
  const std::set<Prefix>& networks_of(const std::string& peer) {
    return networks_.of(peer.starts_with('$') || Prefix::parse(peer) ? peer : "").networks();
  }

  /// Looks only at the VIPs that a rule names.
  bool misses_any_backends(const SecurityGroupSpec& group, const std::set<std::string>& names) {
    std::set<const network::Row*> switches;
    for (const std::string& name : names) switches.insert(to_.model().find(catalog::logical_switch(), name));
    for (const SecurityRule& rule : group.egress)
      for (const std::string& peer : rule.peers)
        for (const Prefix& network : networks_of(peer))
          if (std::ranges::any_of(to_.model().translations().vips_in(network, switches),
                                  [&](const network::Translation* service) {
                                    return misses_backends(group, rule, *service);
                                  }))
            return true;
    return false;
  }

  /// Egress rules apply after the load balancers of the switch.
  void check_virtual_addresses(const SecurityGroupSpec& group, const Members& members) {
    std::set<std::string> switches;
    for (const RowSpec* port : members) switches.insert(port->parent);
    if (!misses_any_backends(group, switches)) return;
    std::set<const SecurityRule*> reported;
    for (const std::string& on : switches)
      for (const network::Translation& service :
           vips_on(to_.model(), *to_.model().find(catalog::logical_switch(), on)))
        for (const SecurityRule& rule : group.egress)
          if (misses_backends(group, rule, service) && reported.insert(&rule).second)
            to_.diags()
                .warning("rule-for-vip", rule.places.at("to"),
                         fmt::format(
                             "this rule of security group `{}` does not allow VIP {} of load balancer `{}`, "
                             "because egress rules see the backend's address",
                             group.name, service.outer.ip.text(), service.row->label()))
                .help = fmt::format("allow the backends, such as {}, with their port",
                                    service.inner.front().ip.text());
  }

  bool misses_backends(const SecurityGroupSpec& group, const SecurityRule& rule,
                       const network::Translation& service) {
    const auto names_vip = [&](const std::string& peer) {
      return std::ranges::any_of(networks_of(peer),
                                 [&](const Prefix& each) { return each.contains(service.outer.ip); });
    };
    const auto is_allowed = [&](const network::ServiceAddress& backend) {
      return std::ranges::any_of(group.egress, [&](const SecurityRule& other) {
        return admits_service(other, service.protocol, backend.port) &&
               networks_.is_peer_of(other, backend.ip);
      });
    };
    return admits_service(rule, service.protocol, service.outer.port) &&
           std::ranges::any_of(rule.peers, names_vip) && !std::ranges::all_of(service.inner, is_allowed);
  }

  const std::set<const RoutingDomains::Domain*>& domains_of(const Members& members) {
    const auto [known, is_new] = domains_of_.try_emplace(&members);
    if (is_new)
      for (const RowSpec* port : members) known->second.insert(domains_.of(*port));
    return known->second;
  }

  /// A rule knows the members of a group only by address. In another routing domain, that address is not
  /// theirs.
  void check_sources(const SecurityGroupSpec& group, const SecurityRule& rule, const std::string& peer,
                     const Members& members) {
    const Members& sources = members_of(peer);
    for (const RoutingDomains::Domain* domain : domains_of(members)) {
      if (domains_of(sources) == std::set{domain}) continue;
      for (const RowSpec* source : sources) {
        if (domains_.of(*source) == domain) continue;
        const std::string user = other_user(*source, sources, *domain);
        if (user.empty()) continue;
        to_.diags()
            .warning(
                "ambiguous-group-address", rule.places.at("from"),
                fmt::format(
                    "`{}` admits {} to security group `{}`, if it sends from the address of member `{}`, "
                    "which is on an unconnected network",
                    peer, user, group.name, source->key()))
            .help = "give networks that are not connected their own security groups";
        return;
      }
    }
  }

  /// Something in `domain` that can have an address of `source` without being among `sources`; or "".
  std::string other_user(const RowSpec& source, const Members& sources,
                         const RoutingDomains::Domain& domain) {
    for (const Ip& ip : ips_of(source)) {
      std::vector<const network::Row*> twins = to_.model().ports_with(ip);
      std::erase_if(twins, [&](const network::Row* port) { return domains_.of(*port->spec()) != &domain; });
      for (const network::Row* twin : twins)
        if (std::ranges::count(sources, twin->spec()) == 0) return "port `" + twin->label() + '`';
      if (twins.empty() && domain.router_with_uplink != nullptr && !domains_.of(source)->is_routed_outside)
        return "a host outside";
    }
    return "";
  }

  Expansion& to_;
  RoutingDomains domains_;
  EndpointNetworks networks_;

  std::vector<const SecurityGroupSpec*> with_open_dns_;
  std::set<std::string> with_open_egress_;
  std::map<std::string, Members> members_;  ///< by selector
  std::map<const Members*, std::set<const RoutingDomains::Domain*>> domains_of_;
};

}  // namespace

void check_security_groups(Expansion& to) {
  if (to.desired().security_groups.empty()) return;
  GroupWarnings warnings(to);
  for (const auto& [name, group] : to.desired().security_groups) warnings.check(group);
  warnings.report_open_dns();
}

}  // namespace kiln::config

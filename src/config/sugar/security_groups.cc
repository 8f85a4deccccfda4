#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/address.h"
#include "base/diag.h"
#include "base/ip.h"
#include "base/lower_case.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "config/checks/check_traffic.h"
#include "config/checks/first_use.h"
#include "config/decoding/format.h"
#include "config/limits.h"
#include "config/sugar/endpoints.h"
#include "config/sugar/expand.h"
#include "config/sugar/security_exceptions.h"
#include "config/sugar/shorthands.h"
#include "config/sugar/wiring.h"
#include "model/bgp.h"
#include "model/field.h"
#include "model/row.h"
#include "model/security_group.h"
#include "model/spec.h"
#include "model/traffic.h"
#include "network/recipes/security_acls.h"
#include "network/translations.h"

// `[security-groups]`: a port group with its own default drop and one ACL for each rule.

namespace kiln::config {
namespace {

/// The name depends on the content, so adding a rule leaves the rows of the others alone.
std::string security_rule_name(const std::string& side, const SecurityRule& rule,
                               const network::RuleServices& services) {
  constexpr std::size_t kLongest = 48;
  std::string name = side + '.' + (services.words.empty() ? "all" : join(services.words, "+"));
  if (!rule.peers.empty()) name += (side == "ingress" ? ".from:" : ".to:") + join(rule.peers, ",");
  if (!rule.except.empty()) name += ".except:" + join(rule.except, ",");
  const bool is_ascii = std::ranges::all_of(name, [](char c) { return c > ' ' && c <= '~'; });
  if (name.size() > kLongest || !is_ascii)
    name = fmt::format("{}.{:08x}", is_ascii ? name.substr(0, kLongest - 9) : side, stable_number(name));
  return as_key_part(name);
}

/// Advice for the ways in which other firewalls write peers, or "".
std::string help_for_peer(const std::string& text) {
  if (means_everything(text)) return "write `*` for every address, or leave the key out";
  if (const std::string word = lower_case(text);
      word == "internet" || word == "external" || word == kOutsideEndpoint)
    return "write `outside` for the addresses beyond the logical networks";
  if (const Selector selector = Selector::parse(text);
      !selector.load_balancer().empty() || !selector.floating_ip().empty())
    return "rules see the translated addresses, so name the ports behind it";
  std::string words = text;
  std::ranges::replace(words, ',', ' ');
  const std::vector<std::string> parts = words_of(words);
  return parts.size() > 1 ? "write several as an array: [\"" + join(parts, "\", \"") + "\"]" : "";
}

/// The sources of the packets that OVN itself sends to a backend of a load balancer.
struct BackendSources {
  std::set<Ip> hairpin;   ///< of the backend's connections to itself
  std::set<Ip> monitors;  ///< of health checks
};
using Backends = std::map<Ip, BackendSources>;

Backends backends_of(Expansion& to) {
  const std::set<Ip> nat_sources = nat_addresses(to.desired());
  Backends backends;
  for (const network::Translation& vip : to.model().translations().all()) {
    if (vip.is_nat()) continue;
    for (const network::ServiceAddress& backend : vip.inner) {
      BackendSources& sources = backends[backend.ip];
      // A source that other hosts also get from NAT is left out, because allowing it would allow them.
      if (const Ip source = vip.hairpin_source(); !nat_sources.contains(source))
        sources.hairpin.insert(source);
      if (const auto source =
              network::read_backend_mapping(vip.row->entry("ip-port-mappings", backend.host())).source)
        sources.monitors.insert(*source);
    }
  }
  return backends;
}

/// What the security groups share.
struct RuleInputs {
  Backends backends;
  EndpointNetworks networks;

  std::optional<network::PeerAddresses> outside = {};               ///< its address sets, added on first use
  std::map<const RowSpec*, std::set<std::string_view>> ports = {};  ///< of port groups, filled on first use

  bool has_member(const RowSpec& group, const RowSpec& port) {
    const std::vector<std::string>& keys = group.texts("ports");
    return ports.try_emplace(&group, keys.begin(), keys.end()).first->second.contains(port.key());
  }
};

class GroupRules {
 public:
  GroupRules(Expansion& to, RuleInputs& inputs, const std::vector<SharedAddress>& shared,
             const SecurityGroupSpec& group)
      : to_(to),
        inputs_(inputs),
        shared_(shared),
        group_(group),
        name_(port_group_name(group.name)),
        members_(ports_of(to, '@' + name_, group.places.self).value_or(std::vector<const RowSpec*>())) {}

  void add() {
    to_.at(group_.places.at("ingress"), origin());
    add_default("ingress");
    add_exception("ingress", "dhcp", dhcp_reply_match(to_, members_));
    add_exception("ingress", "vrrp", vrrp_match(shared_, members_, true));
    // A group without any egress gets no replies, and may have no ACL that makes its switch stateful.
    if ((!group_.filters_egress() || !group_.egress.empty()) && to_.has_defaults(3))
      add_exception("ingress", network::kRouterRepliesRole, std::string(network::kRouterReplies),
                    "allow-related");
    for (const SecurityRule& rule : group_.ingress) add_rule("ingress", rule);

    to_.at(group_.places.at("egress"), origin());
    if (!group_.filters_egress()) {
      add_acl("egress", "egress.all", network::kRulePriority, "ip", "allow-related");
      return;
    }
    add_default("egress");
    add_exception("egress", "dhcp", dhcp_request_match(to_, members_));
    add_exception("egress", "vrrp", vrrp_match(shared_, members_, false));
    if (group_.allow_dns != "none")
      add_exception("egress", "dns",
                    group_.allow_dns == "any" ? "udp.dst == 53" : resolver_match(to_, members_),
                    "allow-related");
    allow_health_checks();
    for (const SecurityRule& rule : group_.egress) add_rule("egress", rule);
  }

 private:
  std::string origin() const { return "security group " + group_.name; }

  bool is_audit() const { return group_.mode == "audit"; }

  /// OVN lets the replies to its probes pass the ACLs before load balancing, but not those after it.
  void allow_health_checks() {
    network::PeerAddresses monitors;
    network::PeerAddresses backends;
    for (const RowSpec* port : members_)
      for (const Ip& ip : ips_of(*port))
        if (const auto found = inputs_.backends.find(ip); found != inputs_.backends.end())
          for (const Ip& source : found->second.monitors) {
            monitors.add(source.v6, source.text());
            backends.add(ip.v6, ip.text());
          }
    if (monitors.empty()) return;
    // The other members may be on a network from which such an address is outside.
    const bool has_others = std::ranges::any_of(members_, [&](const RowSpec* port) {
      return std::ranges::none_of(ips_of(*port), [&](const Ip& ip) {
        return backends.by_version.at(ip.v6 ? 1 : 0).contains(ip.text());
      });
    });
    add_exception(
        "egress", "health-check",
        monitors.term("dst") + (has_others && to_.has_defaults(5) ? " && " + backends.term("src") : ""));
  }

  void add_exception(const std::string& side, const char* name, const std::string& match,
                     const char* action = "allow") {
    if (!match.empty()) add_acl(side, side + '.' + name, network::kInfrastructurePriority, match, action);
  }

  RowSpec* add_acl(const std::string& side, const std::string& name, int priority, const std::string& match,
                   const char* action) {
    const bool is_ingress = side == "ingress";
    if (is_audit()) priority = std::min(priority, network::kAuditedRulePriority);
    return to_.add(catalog::acl(), name_ + '/' + name,
                   network::security_acl(name_, is_ingress, priority, match, action));
  }

  void add_default(const std::string& side) {
    RowSpec* acl =
        is_audit() ? add_acl(side, side + ".would-drop", network::kWouldDropPriority, "ip", "allow-related")
                   : add_acl(side, side + ".drop", network::kDropPriority, "ip", "drop");
    if (acl && (is_audit() || group_.log)) to_.log(*acl, "warning");
  }

  void add_rule(const std::string& side, const SecurityRule& rule) {
    const bool is_ingress = side == "ingress";
    const network::RuleServices services(rule);
    if (services.terms.empty() && rule.places.has("icmp")) {
      to_.diags()
          .error("bad-value", rule.places.at("icmp"),
                 "a rule with only icmp = false would allow every protocol")
          .help = "rules only allow traffic; remove this one, or name the protocols to allow";
      return;
    }
    const std::string name = security_rule_name(side, rule, services);
    if (const auto* first = names_.claim(name, group_.name, rule.places.self)) {
      report_twice(to_.diags(), "duplicate-entry", rule.places.self,
                   fmt::format("security group `{}` has this rule twice", group_.name), *first)
          .help = first->span.file == rule.places.self.file &&
                          first->span.file.instance() != rule.places.self.file.instance()
                      ? "write it once, outside the module, or use `${name}` in it"
                      : "remove one of them";
      return;
    }
    network::PeerAddresses peers{.is_everything = rule.peers.empty(), .by_version = {}};
    for (const std::string& text : rule.peers)
      if (!read_peer(text, rule.places.at(is_ingress ? "from" : "to"), peers)) return;
    const std::string hairpin = is_ingress ? admit_hairpins(rule, peers) : "";
    if (!rule.except.empty()) {
      peers = without_exceptions(rule, peers);
      if (peers.empty()) return;
    } else if (std::ranges::any_of(
                   rule.peers, [&](const std::string& text) { return names_outside(to_.desired(), text); })) {
      add_outside(rule.places.self, peers);
    }
    const std::string match = network::rule_match(is_ingress, peers, services, hairpin);
    to_.at(rule.places.self, origin());
    if (RowSpec* acl = add_acl(side, name, network::kRulePriority, match, "allow-related"); acl && rule.log)
      to_.log(*acl, "info");
  }

  /// Every rule shares the sets, so that a new subnet changes one row.
  void add_outside(const Span& place, network::PeerAddresses& peers) {
    to_.at(place, "`outside` in security groups");
    if (!inputs_.outside)
      inputs_.outside =
          add_address_sets(to_, set_name_for(kOutsideSet, to_.desired().cluster.name, to_.desired()),
                           inputs_.networks.of(std::string(kOutsideEndpoint)));
    for (const bool v6 : {false, true})
      for (const std::string& set : inputs_.outside->by_version.at(v6 ? 1 : 0)) peers.add(v6, set);
  }

  /// kiln subtracts the addresses itself, because OVN multiplies the flows for each value of a `!=`.
  network::PeerAddresses without_exceptions(const SecurityRule& rule, const network::PeerAddresses& peers) {
    const Span& place = rule.places.at("except");
    PrefixSet left = peers.is_everything ? PrefixSet::everything() : PrefixSet();
    for (const std::string& text : rule.peers) {
      for (const Prefix& network : inputs_.networks.of(text).networks()) left.insert(network);
      for (const RowSpec* port :
           text.starts_with('@') ? find_ports(to_.desired(), text).value_or(Members()) : Members())
        if (network::is_dynamic(*port)) refuse_unknown_address(*port, place);
    }
    for (const std::set<std::string>& constants : peers.by_version)
      for (const std::string& constant : constants)
        if (const std::optional<Prefix> network = Prefix::parse(constant)) left.insert(*network);
    for (const std::string& text : rule.except) {
      if (network::PeerAddresses unused; !read_peer(text, place, unused)) return {};
      for (const Prefix& network : inputs_.networks.of(text).networks()) left.erase(network);
      for (const RowSpec* port : find_ports(to_.desired(), text).value_or(Members()))
        leave_out_port(*port, place, left);
    }
    if (left.networks().size() <= kMostRuleNetworks) return as_peers(left);
    to_.diags()
        .error(
            "expansion-too-large", place,
            fmt::format("without these endpoints, the rule needs more than {} networks", kMostRuleNetworks))
        .help = "leave out whole networks instead of single addresses";
    return {};
  }

  /// A port can also send from a link-local address of its choice, and from those that it shares.
  void leave_out_port(const RowSpec& port, const Span& place, PrefixSet& left) {
    left.erase(valid_prefix("fe80::/10"));
    for (const SharedAddress& address : shared_)
      if (std::ranges::count(address.users, &port) > 0) left.erase(Prefix::of(address.ip));
    const std::vector<Ip> ips = ips_of(port);
    for (const Ip& ip : ips) left.erase(Prefix::of(ip));
    if (ips.empty() || network::is_dynamic(port)) refuse_unknown_address(port, place);
  }

  void refuse_unknown_address(const RowSpec& port, const Span& place) {
    to_.diags()
        .error("bad-address", place,
               fmt::format("`except` needs the addresses of port `{}`, which are not in the configuration",
                           port.key()))
        .help = "give it an `ip`, or name its network";
  }

  /// Returns false after an error. A peer without any address is an error, since it must not mean all.
  bool read_peer(const std::string& text, const Span& place, network::PeerAddresses& peers) {
    const Selector selector = Selector::parse(text);
    if (text.starts_with('$')) return read_address_set(text, place, peers);
    if (selector.kind == Selector::Kind::everything) return peers.is_everything = true;
    if (names_outside(to_.desired(), text)) return true;
    if (Prefix::parse(text)) {
      const auto normal = normal_text(Format::set_address, text);
      if (normal)
        peers.add(text.contains(':'), *normal);
      else
        to_.diags()
            .error("bad-address", place,
                   fmt::format("{} is not a network: {}", in_backticks(text), normal.error().why))
            .help = normal.error().help;
      return normal.has_value();
    }
    if (const std::string help = help_for_peer(text);
        !help.empty() && selector.kind != Selector::Kind::group && !find_ports(to_.desired(), text)) {
      to_.diags()
          .error("unknown-reference", place, in_backticks(text) + " is not a port, a group or a network")
          .help = help;
      return false;
    }
    // OVN keeps the addresses of a group's ports, so only shared addresses need the ports.
    const bool needs_no_ports =
        selector.kind == Selector::Kind::group && shared_.empty() &&
        to_.desired().find(catalog::port_group(), port_group_name(selector.name)) != nullptr;
    const auto ports = needs_no_ports ? std::optional(Members()) : ports_of(to_, text, place);
    if (!ports) return false;
    std::set<Prefix> networks;
    if (selector.kind == Selector::Kind::group) {
      for (const bool v6 : {false, true}) peers.add_group(v6, port_group_name(selector.name));
      add_shared_addresses(*ports, peers);
      return true;
    }
    if (selector.kind == Selector::Kind::whole_switch)
      networks = subnets_of(to_.model(), *to_.desired().find(catalog::logical_switch(), selector.name));
    if (networks.empty()) {
      for (const RowSpec* port : *ports)
        for (const Ip& ip : ips_of(*port)) networks.insert(Prefix::of(ip));
      add_shared_addresses(*ports, peers);
    }
    for (const Prefix& network : networks) peers.add(network.address.v6, network.text());
    if (networks.empty())
      to_.diags()
          .error("bad-address", place, in_backticks(text) + " has no IP address in the configuration")
          .help = "give its switch a `subnet`, or name a group that contains it";
    return !networks.empty();
  }

  /// An address that another port may use too would admit that port.
  void add_shared_addresses(const std::vector<const RowSpec*>& ports, network::PeerAddresses& peers) {
    if (shared_.empty()) return;
    const std::set<const RowSpec*> named(ports.begin(), ports.end());
    for (const SharedAddress& address : shared_)
      if (std::ranges::all_of(address.users, [&](const RowSpec* port) { return named.contains(port); }) &&
          to_.has_defaults(2))
        peers.add(address.ip.v6, address.ip.text());
  }

  bool read_address_set(const std::string& text, const Span& place, network::PeerAddresses& peers) {
    const std::vector<const RowSpec*> sets = find_sets(to_.desired(), text);
    if (sets.empty()) {
      to_.diags()
          .error("unknown-reference", place, "address set " + in_backticks(text) + " is not defined")
          .help = "define it as [address-sets.NAME], or write `@NAME` for a group";
      return false;
    }
    const std::vector<std::string> addresses = network::address_entries(*sets.front());
    if (sets.size() > 1) peers.add(true, '$' + sets.back()->name);
    const std::optional<Prefix> first = addresses.empty() ? Prefix{} : Prefix::parse(addresses.front());
    if (first)
      peers.add(first->address.v6, text);
    else
      to_.diags()
          .error("bad-address", place, "address set " + in_backticks(text) + " holds MAC addresses")
          .help = "use a set of IP addresses";
    return first.has_value();
  }

  /// A backend that reaches itself through a load balancer sees another address as the source. Returns a term
  /// that admits this address only from the members' own ports, because any outside host could forge it.
  std::string admit_hairpins(const SecurityRule& rule, network::PeerAddresses& peers) const {
    if (inputs_.backends.empty() || peers.is_everything) return "";
    std::vector<const RowSpec*> groups;
    std::vector<Prefix> networks;
    for (const std::string& text : rule.peers)
      if (const RowSpec* group = text.starts_with('@') ? to_.desired().find(catalog::port_group(),
                                                                            port_group_name(text.substr(1)))
                                                       : nullptr)
        groups.push_back(group);
    for (const std::set<std::string>& constants : peers.by_version)
      for (const std::string& constant : constants)
        if (const std::optional<Prefix> network = Prefix::parse(constant)) networks.push_back(*network);
    const auto is_in_network = [&](const Ip& ip) {
      return std::ranges::any_of(networks, [&](const Prefix& network) { return network.contains(ip); });
    };
    network::PeerAddresses own;
    for (const RowSpec* port : members_)
      for (const Ip& ip : ips_of(*port)) {
        const auto backend = inputs_.backends.find(ip);
        if (backend == inputs_.backends.end()) continue;
        if (std::ranges::any_of(groups,
                                [&](const RowSpec* group) { return inputs_.has_member(*group, *port); }) ||
            is_in_network(ip))
          for (const Ip& source : backend->second.hairpin)
            (is_in_network(source) || !to_.has_defaults(2) ? peers : own).add(source.v6, source.text());
      }
    return own.empty() ? "" : fmt::format("inport == @{} && {}", name_, own.term("src"));
  }

  Expansion& to_;
  RuleInputs& inputs_;
  const std::vector<SharedAddress>& shared_;
  const SecurityGroupSpec& group_;
  std::string name_;
  std::vector<const RowSpec*> members_;
  FirstUse names_;
};

void inherit_groups(const RowSpec& on, RowSpec& port) {
  for (const std::string& group : on.texts("security-groups")) {
    if (std::ranges::count(port.texts("security-groups"), group) > 0) continue;
    std::get<std::vector<std::string>>(port["security-groups"]).push_back(group);
    port.places.keys.emplace("security-groups", on.places.at("security-groups"));
  }
}

}  // namespace

void expand_group_members(Expansion& to) {
  Desired& desired = to.desired();
  std::map<std::string, std::vector<std::string>> members;
  for (auto& [key, port] : to.rows(catalog::logical_switch_port())) {
    if (port.text("type") == "router" || port.text("type") == "localnet") continue;
    inherit_groups(*desired.find(catalog::logical_switch(), port.parent), port);
    for (const std::string& group : port.texts("security-groups")) members[group].push_back(key);
  }
  FirstUse names;
  for (const auto& [name, group] : desired.security_groups) {
    check_added_rules(to, group, !members[name].empty());
    if (const auto* first = names.claim(port_group_name(name), name, group.places.self)) {
      report_twice(
          to.diags(), "bad-name", group.places.self,
          fmt::format("security groups `{}` and `{}` have the same name in OVN, where `-` becomes `_`",
                      first->by, name),
          *first)
          .help = "rename one of them";
      continue;
    }
    if (!is_normal(Format::set_name, port_group_name(name))) {
      to.diags()
          .error("bad-name", group.places.self,
                 fmt::format("security group {} has a name that OVN cannot use", in_backticks(name)))
          .help = "use letters, digits, `-`, `_` and `.`, and start with a letter";
      continue;
    }
    to.at(group.places.self, "security group " + name);
    RowSpec* row = to.add(catalog::port_group(), port_group_name(name));
    if (row == nullptr) continue;
    (*row)["ports"] = std::move(members[name]);
    (*row)["exclusive"] = group.exclusive;
    row->protect = group.protect;
    if (group.moved == name || port_group_name(group.moved) != row->name)
      row->moved = port_group_name(group.moved);
    for (const char* const key : {"exclusive", "moved", "protect"})
      if (group.places.has(key)) row->places.keys[key] = group.places.at(key);
  }
  for (CheckSpec& check : desired.checks)
    for (auto* endpoints : {&check.traffic.from, &check.traffic.to, &check.traffic.except})
      for (std::string& text : *endpoints)
        if (text.starts_with('@') && desired.security_groups.contains(text.substr(1)))
          text = port_group_name(text);
}

void expand_security_rules(Expansion& to, const std::vector<SharedAddress>& shared) {
  if (to.desired().security_groups.empty()) return;
  RuleInputs inputs{.backends = backends_of(to), .networks = {to.desired(), to.model()}};
  for (const auto& [name, group] : to.desired().security_groups) GroupRules(to, inputs, shared, group).add();
}

}  // namespace kiln::config

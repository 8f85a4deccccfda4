#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/text.h"
#include "catalog/catalog.h"
#include "match/parse.h"
#include "network/host_settings.h"
#include "network/losses/comparison.h"
#include "network/ports.h"
#include "network/translations.h"

// What a router in use loses: a gateway, a physical network, a next hop, or SNAT.

namespace kiln::network {
namespace {

/// Why the gateway cannot work on a chassis that runs, or "".
std::string fault_of(const Version& version, const Gateway& gateway, const std::string& chassis) {
  for (const Link* link : outer_links(version.model, gateway))
    if (!is_mapped(version, *link->on, chassis)) return why_unmapped(version, *link->on, chassis);
  return "";
}

bool runs(const Version& version, const std::string& chassis) {
  const auto found = version.environment.chassis.find(chassis);
  return found == version.environment.chassis.end() ? !version.environment.has_all_chassis
                                                    : found->second.exists;
}

std::optional<std::string> first_chassis(const Gateway& gateway, const auto& is_fit) {
  for (const Candidate& candidate : gateway.candidates)
    if (is_fit(candidate.chassis)) return candidate.chassis;
  return std::nullopt;
}

/// The chassis that OVN chooses, or "".
std::string first_running(const Version& version, const Gateway& gateway) {
  return first_chassis(gateway, [&](const std::string& chassis) { return runs(version, chassis); })
      .value_or("");
}

std::ptrdiff_t count_running(const Version& version, const Gateway& gateway) {
  return std::ranges::count_if(gateway.candidates,
                               [&](const Candidate& one) { return runs(version, one.chassis); });
}

/// The rows that say where a gateway runs.
void add_placement(const Model& model, const Gateway& gateway, std::vector<const Row*>& rows) {
  rows.push_back(&gateway.row());
  if (const Row* group = gateway.port == nullptr ? nullptr : chassis_group_of(model, *gateway.port))
    rows.push_back(group);
  for (const Candidate& candidate : gateway.candidates) rows.push_back(candidate.row);
}

/// A route, with whoever takes its packets.
using RouteKey = std::tuple<Prefix, std::optional<Ip>, bool, std::string, Uuid>;

std::set<RouteKey> route_keys(Ways& ways, const Row& router) {
  std::set<RouteKey> keys;
  for (const RoutingTable::Entry& entry : ways.table(router).entries()) {
    const Neighbour next =
        entry.port != nullptr && entry.next_hop ? ways.beyond(*entry.port, *entry.next_hop) : Neighbour();
    if (entry.port != nullptr)
      keys.emplace(entry.prefix, entry.next_hop, entry.is_by_source, entry.table,
                   next.port != nullptr                   ? next.port->uuid
                   : next.kind == Neighbour::Kind::nobody ? Uuid()
                                                          : router.uuid);
  }
  return keys;
}

/// The networks whose packets a policy or a route by source takes. Empty if they are not written as such.
std::vector<Prefix> sources_of(const Row& rule) {
  if (rule.kind == &catalog::static_route()) return addresses_in_option(rule.text("ip-prefix"));
  std::vector<Prefix> sources;
  if (const match::Parsed parsed = match::parse(rule.text("match")); parsed.expression)
    for (const match::Leaf& leaf : match::leaves(*parsed.expression))
      for (const match::Constant& constant : leaf.constants) {
        if (leaf.field != "ip4.src" && leaf.field != "ip6.src") continue;
        const std::optional<Prefix> network = Prefix::parse(constant.range.in(rule.text("match")));
        if (!network || leaf.negated || leaf.op != match::Operator::equal) return {};
        sources.push_back(*network);
      }
  return sources;
}

/// True if a policy takes only the packets for certain networks.
bool names_destination(const Row& rule) {
  if (rule.kind != &catalog::router_policy()) return false;
  const match::Parsed parsed = match::parse(rule.text("match"));
  return parsed.expression &&
         std::ranges::any_of(match::leaves(*parsed.expression), [](const match::Leaf& leaf) {
           return (leaf.field == "ip4.dst" || leaf.field == "ip6.dst") && !leaf.negated &&
                  leaf.op == match::Operator::equal;
         });
}

class RouterLosses {
 public:
  RouterLosses(Comparison& comparison, const Row& old)
      : to_(comparison), old_(old), now_(to_.later(old)), subject_(to_.router_subject(old)) {}

  void add() {
    const std::size_t known = to_.found.all.size();
    for (const Gateway& gateway : gateways_of(to_.before.model, old_)) check_gateway(gateway);
    if (to_.found.all.size() > known) return;
    for (const Link& link : to_.before.model.links_of(old_))
      if (link.is_enabled() && !dead_ports_.contains(link.router_port)) check_link(link);
    if (to_.found.all.size() > known || now_ == nullptr || !carries_traffic()) return;
    check_routes();
    check_diversions();
    if (dead_ports_.empty()) check_source_nat();
  }

 private:
  /// False if the router has no guests, outside or translations of its own, and joins no other routers.
  bool carries_traffic() const {
    const Model& model = to_.before.model;
    std::ptrdiff_t neighbours = std::ranges::count_if(model.children(old_, catalog::logical_router_port()),
                                                      [](const Row& port) { return !peer_of(port).empty(); });
    for (const Link& link : model.links_of(old_)) {
      const auto leads_outside = [](const Row& port) {
        return !is_host_port(port) && port.text("type") != "router";
      };
      if (to_.has_guest(*link.on) ||
          std::ranges::any_of(model.children(*link.on, catalog::logical_switch_port()), leads_outside))
        return true;
      neighbours += std::ssize(model.links_of(*link.on)) - 1;
    }
    return neighbours > 1 || !model.nat_of(old_).empty() || !model.load_balancers_of(old_).empty();
  }

  std::optional<Gateway> next_gateway(const Gateway& gateway) const {
    if (now_ == nullptr || !now_->flag("enabled")) return std::nullopt;
    std::vector<Gateway> all = gateways_of(to_.after.model, *now_);
    std::erase_if(all, [](const Gateway& one) { return !one.row().flag("enabled"); });
    const auto same =
        std::ranges::find(all, gateway.row().uuid, [](const Gateway& one) { return one.row().uuid; });
    if (same != all.end()) return *same;
    for (const Gateway& one : all)
      if (one.port == nullptr || gateway.port == nullptr ||
          to_.before.model.find(*one.port->kind, one.port->uuid) == nullptr)
        return one;
    return std::nullopt;
  }

  std::string why_no_chassis(const Gateway& next) const {
    const std::vector<std::string> names = next.chassis();
    if (names.empty()) return "the gateway has no chassis to run on";
    const auto is_known = [&](const std::string& name) {
      return to_.after.environment.chassis.contains(name);
    };
    return (std::ranges::any_of(names, is_known) ? "no chassis runs on " : "there is no chassis ") +
           join(names, " or ");
  }

  void check_gateway(const Gateway& gateway) {
    const std::optional<std::string> seen = to_.usage.active_chassis(gateway);
    const std::string active = seen.value_or(first_running(to_.before, gateway));
    if (active.empty() || !fault_of(to_.before, gateway, active).empty()) {
      for (const Link* link : outer_links(to_.before.model, gateway)) dead_ports_.insert(link->router_port);
      return;
    }
    const std::string name =
        (gateway.port == nullptr ? "gateway router "
                                 : "gateway port " + gateway.port->name() + " of router ") +
        old_.name();
    const std::vector<Uuid> path{gateway.row().uuid};
    const std::optional<Gateway> next = next_gateway(gateway);
    if (!next) {
      const bool is_last = now_ == nullptr || gateways_of(to_.after.model, *now_).empty();
      const bool is_deleted = to_.later(gateway.row()) == nullptr;
      to_.lose(subject_,
               is_last || gateway.port == nullptr ? "its last working gateway"
                                                  : "its gateway " + gateway.port->name(),
               (is_deleted ? "the plan deletes " : "the plan turns off ") + name, path)
          .fix = now_ == nullptr && to_.creates(*old_.kind)
                     ? "if it is only renamed, set moved = \"" + old_.label() + "\" in the new router"
                     : "";
      if (is_deleted)
        to_.list("the plan deletes", "gateway",
                 name + (seen ? " on " + active : "") +
                     (is_last && gateway.port != nullptr ? " (its last gateway)" : ""));
      return;
    }
    check_placement(gateway, *next, active, name, seen.has_value());
  }

  /// Why a chassis that runs cannot take the gateway after the plan, or "".
  std::string later_fault(const Gateway& gateway, const Gateway& next, const std::string& chassis) const {
    const std::string fault = fault_of(to_.after, next, chassis);
    return fault.empty() ? to_.usage.fault_on(gateway, chassis, true) : fault;
  }

  /// Why no chassis but the active one can carry the gateway, or "". It is also "" if the gateway has no
  /// other.
  std::string why_alone(const Gateway& gateway, const Gateway& next, const std::string& active) const {
    std::string why;
    for (const std::string& other : next.chassis()) {
      if (other == active) continue;
      why = runs(to_.after, other) ? later_fault(gateway, next, other) : "no chassis runs on " + other;
      if (why.empty()) break;
    }
    return why;
  }

  std::string why_behind(const std::string& chassis, const std::string& active) const {
    return to_.usage.is_behind(chassis, active) ? chassis + " may be down, because its nb_cfg is behind" : "";
  }

  /// OVN binds a gateway with several chassis only on one that has a BFD session. Returns why there may be
  /// none, or "".
  std::string check_first_standby(const Gateway& gateway, const Gateway& next, const std::string& active,
                                  const std::string& successor) {
    if (count_running(to_.before, gateway) != 1 || count_running(to_.after, next) < 2) return "";
    std::string why;
    for (const std::string& other : next.chassis()) {
      if (other == successor || !runs(to_.after, other)) continue;
      why = why_behind(other, active);
      if (why.empty()) break;
    }
    if (why.empty()) to_.found.first_standbys[successor].push_back(subject_);
    return why.empty() ? "" : "it needs a BFD session, and " + why;
  }

  /// The gateway remains. Like a quorum, it must not lose its last working chassis while it has others.
  void check_placement(const Gateway& gateway, const Gateway& next, std::string active,
                       const std::string& name, bool is_seen) {
    const auto works = [&](const std::string& chassis) {
      return runs(to_.before, chassis) && to_.usage.fault_on(gateway, chassis, false).empty();
    };
    const auto will_work = [&](const std::string& chassis) {
      return runs(to_.after, chassis) && later_fault(gateway, next, chassis).empty();
    };
    std::string successor = first_running(to_.after, next);
    // With BGP, a chassis without a session passes the traffic on to the next.
    if (uses_bgp(to_.before.model, gateway) && !works(active))
      active = first_chassis(gateway, works).value_or(active);
    if (uses_bgp(to_.after.model, next)) successor = first_chassis(next, will_work).value_or(successor);
    const bool is_stopped = to_.usage.stopped.contains(active);
    const std::string stop = is_stopped ? to_.usage.stopped.at(active) + ' ' + active : "";
    // A standby that is active stays so while the one before it is down.
    if (!is_stopped && next.chassis() == gateway.chassis() && successor == first_running(to_.before, gateway))
      successor = active;
    std::vector<const Row*> rows;
    add_placement(to_.before.model, gateway, rows);
    add_placement(to_.after.model, next, rows);
    const std::string listed = name + (old_.manager() == Manager::configuration ? "" : " (unmanaged)");
    if (is_stopped && successor.empty())
      to_.list(stop + " stops the last chassis of", "gateway", listed);
    else if (is_stopped)
      to_.list(stop + " moves", "active gateway", listed + " to " + successor);
    std::string fault = successor.empty() ? why_no_chassis(next) : fault_of(to_.after, next, successor);
    // A gateway with a known fault is not protected, so that a repair never waits.
    const bool is_sound = to_.usage.fault_on(gateway, active, false).empty();
    if (fault.empty() && is_sound && successor != active)
      fault = to_.usage.fault_on(gateway, successor, true);
    // BFD tells every chassis of a stop, but only the database tells them of another move.
    if (fault.empty() && is_sound && successor != active && !is_stopped)
      fault = to_.usage.missed_move(gateway);
    if (fault.empty() && successor != active) fault = why_behind(successor, active);
    if (const std::string why =
            fault.empty() && is_seen ? check_first_standby(gateway, next, active, successor) : "";
        !why.empty())
      return hold(std::move(rows), "", why, name, active);
    if (fault.empty() && is_sound && successor == active && to_.usage.interrupted.contains(active))
      return check_interruption(gateway, next, active, name);
    if (fault.empty()) {
      if (successor != active) to_.found.moves.push_back({std::move(rows), successor, gateway.row().uuid});
      return;
    }
    const bool is_last =
        successor.empty() && (next.candidates.empty() || std::ranges::count(next.chassis(), active) > 0);
    const bool is_planned_stop = is_stopped && is_last && !to_.usage.removed.contains(active);
    if (is_stopped && is_last) fault = stop + " stops its last chassis";
    const bool is_held = is_last ? is_stopped && is_sound && next.candidates.size() > 1 : successor != active;
    const bool starts = !successor.empty() && !runs(to_.before, successor);
    if (is_held && starts && !is_stopped) fault += "; its own guests have no network until it starts";
    if (is_held)
      hold(std::move(rows), is_stopped ? active : starts ? successor : "", fault, name, active);
    else if (is_sound && successor == active && next.candidates.size() > 1 &&
             to_.usage.interrupted.contains(active))
      hold({}, "", fault, name, active);
    else
      to_.lose(subject_, "its last working gateway", fault);
    if (is_held && !is_sound) to_.found.harms.back().carrier.clear();
    if (!is_planned_stop && is_seen) to_.found.all.back().paths = {{gateway.row().uuid}};
  }

  /// OVN does not move a gateway whose chassis only loses its physical network.
  void check_interruption(const Gateway& gateway, const Gateway& next, const std::string& active,
                          const std::string& name) {
    if (const std::string why = why_alone(gateway, next, active); !why.empty())
      return hold({}, "", fmt::format("the plan may interrupt {}, and {}", active, why), name, active);
    const std::string replugging = to_.usage.replugging(gateway);
    if (replugging.empty()) return;
    const bool has_standby = next.candidates.size() > 1;
    if (has_standby && later_fault(gateway, next, active) == replugging)
      hold({}, "", replugging, name, active);
    else
      to_.lose(subject_, "its link on " + active, replugging);
    if (has_standby)
      to_.found.all.back().fix = "drain " + active + " first: kiln tests its link before it returns";
  }

  void hold(std::vector<const Row*> rows, std::string node, const std::string& fault, const std::string& name,
            const std::string& active) {
    to_.lose(subject_, "its last working gateway", fault);
    to_.found.harms.push_back({std::move(rows), std::move(node),
                               fmt::format("{} works on {}, and would stop: {}", name, active, fault),
                               subject_, active});
  }

  void check_link(const Link& link) {
    const Row& port = *link.router_port;
    if (!is_mapped(to_.before, *link.on, "")) return;
    for (const std::string& network : physical_networks_of(to_.before.model, *link.on)) {
      std::vector<const Row*> ports;
      if (now_ != nullptr)
        for (const Link& next : to_.after.model.links_of(*now_))
          if (next.is_enabled() && physical_networks_of(to_.after.model, *next.on).contains(network))
            ports.push_back(next.router_port);
      if (ports.empty()) {
        to_.lose(subject_, "its physical network " + network,
                 "none of its ports is on that network and VLAN any more", {port.uuid});
        continue;
      }
      for (const Ip& ip : ips_of(port)) {
        const auto same = std::ranges::find_if(
            ports, [&](const Row* one) { return std::ranges::count(ips_of(*one), ip) > 0; });
        if (same == ports.end()) {
          to_.lose(subject_, "its address " + ip.text(), "its port on " + network + " no longer has it",
                   {port.uuid});
        } else if (const std::string mac = mac_of(port); mac_of(**same) != mac) {
          const std::string fix =
              fmt::format("to keep it, set mac = \"{}\" in router port {}", mac, (*same)->label());
          to_.lose(subject_, "its MAC address " + mac, "its neighbours on " + network + " may still use it")
              .fix = fix;
          to_.list("the plan changes the MAC address of", "router port", port.name() + " (" + fix + ')');
        }
      }
    }
  }

  void check_routes() {
    using enum Comparison::Others;
    const std::set<RouteKey> before = route_keys(to_.old_ways, old_);
    const std::set<RouteKey> after = route_keys(to_.new_ways, *now_);
    std::vector<RouteKey> different;
    std::ranges::set_symmetric_difference(before, after, std::back_inserter(different));
    for (const RouteKey& key : different) {
      const auto& [prefix, hop, is_by_source, table, neighbour] = key;
      const bool is_gone = before.contains(key);
      if (is_by_source || !table.empty()) {
        if (hop && is_gone && neighbour != Uuid())
          to_.lose(subject_, "its next hop " + hop->text(),
                   "the route for " + prefix.text() + " no longer leads there");
        continue;
      }
      // Guests on a network of the router itself lose their gateway instead.
      if (is_gone && !hop) continue;
      if (const auto lost = to_.lost_way(old_, *now_, prefix,
                                         !hop      ? ignored
                                         : is_gone ? need_same_next_hop
                                                   : need_any_way);
          lost && !dead_ports_.contains(lost->port))
        to_.lose(subject_, lost->what, lost->cause, {lost->port->uuid});
    }
  }

  /// Why no next hop of a policy or route is known to take its packets, or "".
  std::string why_diverted(Ways& ways, const Row& rule) const {
    std::string why;
    for (const auto& [port, hop] : ways.next_hops(rule)) {
      const Neighbour next = ways.beyond(*port, hop);
      const bool has_bfd = rule.is_set(rule.kind == &catalog::router_policy() ? "bfd-sessions" : "bfd");
      if (!to_.arrives({.end = next}))
        why = "no bound port has " + hop.text();
      else if (to_.is_untried(old_, hop, next) && !has_bfd && !names_destination(rule))
        why = "kiln cannot see whether " + hop.text() + " answers";
      else
        return "";
    }
    return why;
  }

  /// Policies and routes by source take packets away from the routes that check_routes() follows.
  void check_diversions() {
    for (const RowKind* kind : {&catalog::router_policy(), &catalog::static_route()})
      for (const Row& rule : to_.after.model.children(*now_, *kind)) {
        if (kind == &catalog::static_route() ? rule.text("policy") != "src-ip"
                                             : rule.text("action") != "reroute")
          continue;
        const std::vector<Prefix> sources = sources_of(rule);
        const auto has_guests = [&](const Prefix& one) {
          return !to_.guests_in(to_.region_of(old_), one).empty();
        };
        const Row* old = to_.before.model.find(*kind, rule.uuid);
        if (const std::string why = why_diverted(to_.new_ways, rule);
            !why.empty() && (old != nullptr ? why_diverted(to_.old_ways, *old).empty()
                                            : sources.empty() || std::ranges::any_of(sources, has_guests)))
          to_.lose(subject_, "its next hop for the packets of " + rule.subject(), why);
      }
  }

  void check_source_nat() {
    if (!to_.changed().contains(&old_)) return;
    for (const auto& [external, rule] : to_.before.model.nat_of(old_)) {
      const std::optional<NatRule> nat =
          to_.later(*rule) != nullptr && !to_.changed().contains(rule) ? std::nullopt : read_nat(*rule);
      if (!nat || nat->is_inbound) continue;
      for (const auto& [ip, port] : to_.guests_in(to_.region_of(old_), nat->internal, true)) {
        const auto covers = [&](const auto& other) {
          const std::optional<NatRule> next = read_nat(*other.second);
          return next && next->is_outbound && next->internal.contains(ip);
        };
        const auto [first, end] = to_.after.model.nat_of(*now_).equal_range(external);
        if (std::none_of(first, end, covers) &&
            std::ranges::any_of(to_.new_ways.from(*now_, ip),
                                [&](const Way& way) { return way.end.kind == Neighbour::Kind::guest; }))
          to_.lose(subject_, "SNAT for " + nat->internal.text(),
                   "no rule translates it to " + external.text() + " any more");
      }
    }
  }

  Comparison& to_;
  const Row& old_;
  const Row* now_;
  std::string subject_;
  std::set<const Row*> dead_ports_;  ///< those of gateways that do not work now
};

}  // namespace

void add_router_losses(Comparison& comparison) {
  for (const Region* region : comparison.changed_regions())
    for (const Row* member : region->members)
      if (member->kind == &catalog::logical_router() && member->flag("enabled") && !is_for_bgp(*member))
        RouterLosses(comparison, *member).add();
}

}  // namespace kiln::network

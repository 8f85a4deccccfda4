#include "checks/reachability.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "catalog/catalog.h"
#include "catalog/global_options.h"
#include "checks/classes.h"
#include "checks/expand.h"
#include "checks/network.h"
#include "checks/prober.h"
#include "checks/reachability_groups.h"
#include "network/ports.h"

namespace kiln::checks {
namespace {

/// Finds the switches whose hosts can be affected by the rows that differ between two networks.
class AffectedSwitches {
 public:
  AffectedSwitches(const Network& before, const Network& after)
      : everything_(global_options(before) != global_options(after)) {
    for (const auto& [one, other] : {std::pair(&before, &after), std::pair(&after, &before)}) {
      std::set<Uuid> changed;
      for (const auto& [name, table] : one->tables())
        for (const auto& [uuid, row] : table) {
          const auto same = other->table(name).find(uuid);
          if (name == "NB_Global" || (same != other->table(name).end() && same->second == row)) continue;
          changed.insert(uuid);
          everything_ = everything_ || !(name == "ACL" || name == "Port_Group" || name == "Logical_Switch" ||
                                         (name == "Logical_Switch_Port" &&
                                          network::is_host_port({catalog::logical_switch_port(), row})));
        }
      add_holders(*one, changed);
      for (const auto& [label, port] : one->ports())
        if (const auto same = other->ports().find(label);
            same == other->ports().end() || !is_same_host(port, same->second))
          switches_.insert(port.on);
    }
    for (const Network* const network : {&before, &after}) add_paths_through(*network);
    networks_ = {&before, &after};
  }

  /// An address that NAT or a load balancer translates can lead to any switch.
  bool has(const End& end) const {
    return everything_ || std::ranges::any_of(networks_, [&](const Network* network) {
             if (end.port.empty()) return !switches_.empty() && !network->is_outside(end.ip);
             const auto port = network->ports().find(end.port);
             return port != network->ports().end() && switches_.contains(port->second.on);
           });
  }

 private:
  /// Without those that ovn-northd writes, which differ between any two sandboxes.
  static TextMap global_options(const Network& network) {
    TextMap options;
    for (const auto& [uuid, row] : network.table("NB_Global"))
      options = ovsdb::column(row, "options").as_string_map();
    std::erase_if(options, [](const auto& option) {
      return catalog::is_generated_by_northd(option.first) || catalog::is_overwritten_by_northd(option.first);
    });
    return options;
  }

  /// Workloads can give a port its address and gateway without changing a row.
  static bool is_same_host(const Port& one, const Port& other) {
    return one.node == other.node && one.addresses == other.addresses;
  }

  void add_holders(const Network& network, std::set<Uuid> changed) {
    const auto holds_one = [&](const ovsdb::Row& row, const char* name) {
      return std::ranges::any_of(ovsdb::column(row, name).as_uuids(),
                                 [&](const Uuid& uuid) { return changed.contains(uuid); });
    };
    for (const auto& [uuid, group] : network.table("Port_Group"))
      if (changed.contains(uuid) || holds_one(group, "acls"))
        for (const Uuid& member : ovsdb::column(group, "ports").as_uuids()) changed.insert(member);
    for (const auto& [uuid, row] : network.table("Logical_Switch"))
      if (changed.contains(uuid) || holds_one(row, "acls") || holds_one(row, "ports")) switches_.insert(uuid);
  }

  /// Traffic between other switches can cross a switch that has a localnet port, several routers or a next
  /// hop.
  void add_paths_through(const Network& network) {
    for (const auto& [uuid, each] : network.switches())
      everything_ =
          everything_ || (switches_.contains(uuid) && (!each.localnets.empty() || each.routers.size() > 1));
    for (const Route& route : network.routes())
      for (const Port* const port : network.owners(route.next_hop))
        everything_ = everything_ || switches_.contains(port->on);
  }

  std::vector<const Network*> networks_;
  std::set<Uuid> switches_;
  bool everything_ = false;
};

/// A translated address can stay reachable and lead to another host. Each backend that only `one` network has
/// is therefore a target of its own.
void add_changed_backends(const Network& one, const Network& other, std::vector<EndClass>& classes) {
  for (const Translation& translation : one.translations())
    for (const Via& inner : translation.inner) {
      const auto is_same = [&](const Translation* each) {
        return each->outer == translation.outer && each->protocol == translation.protocol &&
               std::ranges::find(each->inner, inner) != each->inner.end();
      };
      if (std::ranges::any_of(other.translations_to(inner.ip), is_same)) continue;
      const Via& outer = translation.outer;
      const std::string way =
          " via " + outer.ip.text() + (outer.port == 0 ? "" : " port " + std::to_string(outer.port));
      for (const Port* const port : one.owners(inner.ip))
        classes.push_back({{{port->label, inner.ip}},
                           {port->label + way},
                           outer,
                           translation.protocol,
                           {{inner.port, inner.port}}});
    }
}

/// The classes of ports and outside addresses, followed by each address that is translated.
std::vector<EndClass> all_classes(const std::vector<const Network*>& networks,
                                  const Distinctions& distinctions, std::size_t& sources) {
  std::set<End> ends;
  std::set<Ip> translated;
  for (const Network* const network : networks) {
    for (const auto& [label, port] : network->ports())
      for (const HostAddress& address : port.addresses) ends.insert({label, address.ip});
    for (const Translation& translation : network->translations()) translated.insert(translation.outer.ip);
  }
  std::vector<EndClass> classes;
  for (std::vector<End>& members : classes_of({ends.begin(), ends.end()}, distinctions)) {
    std::set<std::string> names;
    for (const End& end : members) names.insert(end.port);
    classes.push_back({std::move(members), {names.begin(), names.end()}});
  }
  if (std::ranges::any_of(networks, &Network::has_outside))
    for (const Ip& ip : distinctions.outside_addresses())
      classes.push_back({{{"", ip}}, {distinctions.describe_outside(ip)}});
  sources = classes.size();
  for (const Ip& ip : translated) classes.push_back({{{"", ip}}, {ip.text()}});
  add_changed_backends(*networks.front(), *networks.back(), classes);
  add_changed_backends(*networks.back(), *networks.front(), classes);
  return classes;
}

/// A translated address that only one network has is an outside address for the other. The outside host's
/// reply must not count as the same connection.
bool allows(const Network& network, const Probe& probe, bool is_translated, const Outcome& outcome) {
  if (is_translated && network.translations_of(probe.to.ip, probe.service).empty() &&
      network.is_outside(probe.to.ip))
    return false;
  return outcome.verdict == Verdict::allow || outcome.verdict == Verdict::partial;
}

}  // namespace

Result<Reachability> compare(Testbed* before, Testbed& after, bool with_matrix) {
  std::vector<const Network*> networks{&after.network()};
  std::optional<AffectedSwitches> affected;
  if (before) networks.push_back(&before->network());
  if (before && !with_matrix) affected.emplace(before->network(), after.network());
  const Distinctions distinctions(networks);
  std::size_t sources = 0;
  const std::vector<EndClass> classes = all_classes(networks, distinctions, sources);
  const std::map<Protocol, std::vector<PortClass>> services{
      {Protocol::tcp, distinctions.port_classes(Protocol::tcp, {{1, 65535}})},
      {Protocol::udp, distinctions.port_classes(Protocol::udp, {{1, 65535}})},
      {Protocol::icmp, {{}}}};
  std::vector<bool> may_differ;
  for (const EndClass& each : classes) may_differ.push_back(!affected || affected->has(each.ends.front()));

  std::vector<Probe> probes;
  std::vector<Cell> cells;
  for (std::size_t from = 0; from < sources; ++from)
    for (std::size_t to = 0; to < classes.size(); ++to) {
      if (!may_differ[from] && !may_differ[to]) continue;
      const std::optional<Probe> probe = probe_between(classes[from].ends, classes[to].ends);
      if (!probe || (to < sources && probe->from.port.empty() && probe->to.port.empty())) continue;
      const EndClass& target = classes[to];
      if (target.via && target.via->port != 0) {
        probes.push_back({probe->from, probe->to, {target.protocol, target.ports.front().first}, target.via});
        cells.push_back({from, to, target.protocol, &target.ports});
        continue;
      }
      for (const auto& [protocol, ports] : services)
        for (const PortClass& each : ports) {
          probes.push_back({probe->from, probe->to, {protocol, each.sample}});
          if (target.via) probes.back().via = Via{target.via->ip, each.sample};
          cells.push_back({from, to, protocol, &each.ranges});
        }
      if (probes.size() > kMostProbes)
        return fail(
            ErrorCode::failed,
            fmt::format("the {} classes of endpoints need more than {} probes, which is the limit: use "
                        "[[checks]] for the traffic that matters",
                        classes.size(), kMostProbes));
    }

  Reachability result{{}, {}, {}, probes.size()};
  if (probes.empty()) return result;
  const auto run_on = [&](Testbed& testbed, const char* which) {
    return Prober(testbed, distinctions.source_ports()).run(probes, [&](std::size_t done) {
      testbed.progress()(
          fmt::format("sent {} of {} probes through the {} network", done, probes.size(), which));
    });
  };
  KILN_TRY_ASSIGN(const std::vector<Outcome> now, run_on(after, "new"));
  KILN_TRY_ASSIGN(const std::vector<Outcome> then, before ? run_on(*before, "old") : now);
  std::vector<const Cell*> allowed;
  std::vector<const Cell*> denied;
  std::vector<const Cell*> undecided;
  for (std::size_t at = 0; at < cells.size(); ++at) {
    Cell& cell = cells[at];
    cell.is_allowed = allows(after.network(), probes[at], cell.to >= sources, now[at]);
    cell.was_allowed = allows(*networks.back(), probes[at], cell.to >= sources, then[at]);
    if (now[at].verdict == Verdict::unknown || then[at].verdict == Verdict::unknown) {
      if (now[at].reason != then[at].reason) undecided.push_back(&cell);
    } else if (cell.is_allowed != cell.was_allowed) {
      (cell.is_allowed ? allowed : denied).push_back(&cell);
    } else if (cell.is_allowed && now[at].verdict != then[at].verdict) {  // for some backends
      (now[at].verdict == Verdict::allow ? allowed : denied).push_back(&cell);
    }
  }
  result.newly_allowed = group_cells(allowed, classes, networks);
  result.newly_denied = group_cells(denied, classes, networks);
  result.undecided = group_cells(undecided, classes, networks);
  if (with_matrix) result.matrix = make_matrix(cells, classes, after.network());
  return result;
}

}  // namespace kiln::checks

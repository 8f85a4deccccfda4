#include "checks/placement/placements.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/paths/dns_responder.h"
#include "checks/paths/gateways.h"
#include "network/gateways.h"

namespace kiln::checks {
namespace {

/// The userspace datapath limits the passes through connection tracking on each node, so a path through more
/// switches depends on where its tunnels are.
constexpr std::ptrdiff_t kMostSwitchesAnywhere = 2;

bool is_long(const Course& course) {
  return std::ranges::count(course.rows, &catalog::logical_switch(), &network::Row::kind) >
         kMostSwitchesAnywhere;
}

std::string text_of(const Placement& placement, const std::set<std::string>& gateways) {
  const std::string& source = placement.source_node;
  const std::string& target = placement.target_node;
  const std::string without = gateways.empty() ? "" : " without a gateway";
  const auto where = [&](const std::string& node) {
    return gateways.contains(node)   ? "the gateway node " + node
           : Chassis::has_name(node) ? "node " + node
                                     : "a node" + without;
  };
  const auto other = [&](const std::string& node) {
    return Chassis::has_name(node) ? where(node) : "another node";
  };
  if (const std::string& entry = placement.entry_node; !entry.empty())
    return "the request entering at " + where(entry) +
           (target.empty() ? "" : " and the target on " + (target == entry ? "that node" : other(target)));
  if (source.empty() && target.empty()) return "";
  if (source.empty() || target.empty())
    return source.empty() ? "the target on " + where(target) : "the source on " + where(source);
  if (!Chassis::has_name(source) && !Chassis::has_name(target))
    return (source == target ? "both ends on one node" : "the ends on different nodes") + without;
  if (source == target) return "both ends on " + where(source);
  return "the source on " + other(source) + " and the target on " + other(target);
}

}  // namespace

void Placements::add_course(const Probe& probe, const Course& course, bool with_gateways,
                            Participants& found) const {
  const Network& network = analysis_.network;
  const auto add = [&](const Port* port) {
    if (port == found.source || !testbed_.can_plug(*port)) return false;
    if (std::ranges::count(found.targets, port) == 0) found.targets.push_back(port);
    return true;
  };
  bool has_port = found.source != nullptr;
  for (const Port* const host : course.hosts)
    if (course.rows.contains(network.model().find(catalog::logical_switch_port(), host->uuid)))
      has_port = add(host) || has_port;
  if (const auto sender = network.ports().find(course.hop.interface); sender != network.ports().end())
    has_port = add(&sender->second) || has_port;
  // An outside host sends to every router, and most of them lead nowhere.
  if (!has_port && course.open.empty()) return;
  if (course.hop.source_mac == kOutsideMac && !course.is_closed() && testbed_.chassis().several_may_be_up())
    for (const RouterLink& link : network.switches().at(course.hop.on).routers)
      if (link.is_distributed && std::ranges::count(course.inports, link.row) > 0)
        found.entrances.insert(&network.switches().at(course.hop.on));
  std::vector<const network::Row*> routers;
  for (const network::Row* const row : course.rows) {
    if (row->kind == &catalog::logical_router()) routers.push_back(row);
    if (row->kind == &catalog::logical_router_port() &&
        network::bound_peer_of(network.model(), *row) != nullptr)
      found.has_bound_peer = true;
    if (row->kind != &catalog::logical_switch()) continue;
    const Switch& on = network.switches().at(row->uuid);
    for (const Localnet& localnet : on.localnets) found.physnets.insert(localnet.physnet);
    for (const RouterLink& link : probe.is_unicast() ? std::vector<RouterLink>() : on.routers)
      routers.push_back(link.row->parent);
  }
  // The routers for BGP keep no state, and a gateway prefers the one on its own node.
  for (const network::Row* const router : routers)
    if (with_gateways && !network::is_for_bgp(*router) && !testbed_.lacks_gateway(router->uuid))
      for (const network::Gateway& gateway : gateways_of(network.model(), *router)) {
        found.gateways.insert(active_node(gateway, testbed_.chassis()));
        if (course.rows.contains(gateway.port))
          found.redirections.merge(physnets_of_redirection(gateway, network));
      }
  found.gateways.erase("");
}

const Placements::Entry* Placements::of(const Probe& probe) {
  const Network& network = analysis_.network;
  const auto is_usable = [&](const End& end) {
    const auto port = network.ports().find(end.port);
    return end.port.empty() || (port != network.ports().end() && testbed_.can_plug(port->second));
  };
  if (!is_usable(probe.from) || !is_usable(probe.to)) return nullptr;
  std::vector<Course> courses = analysis_.forwarding.follow(probe);
  const bool is_exhaustive = testbed_.is_exhaustive();
  const bool may_pass_drop = std::ranges::any_of(courses, [&](const Course& course) {
    return analysis_.anywhere.meets_other_rule(probe, course) ||
           (may_pass_as_dns_answer(probe) && !course.is_closed());
  });
  if (may_pass_drop || is_exhaustive) courses = analysis_.forwarding.follow(probe, Packets::of_any_service);
  const bool with_gateways = is_exhaustive || std::ranges::any_of(courses, [&](const Course& course) {
                               return analysis_.anywhere.passes_other_row(course);
                             });
  if (!with_gateways && !may_pass_drop && probe.size == 0 && std::ranges::none_of(courses, is_long))
    return nullptr;
  Participants found{probe.from.port.empty() ? nullptr : &network.ports().at(probe.from.port)};
  for (const Course& course : courses) add_course(probe, course, with_gateways, found);
  if (found == Participants()) return nullptr;
  std::ranges::sort(found.targets, {}, &Port::label);
  const auto [known, is_new] = known_.try_emplace(std::move(found));
  if (is_new) known->second = layouts_of(known->first);
  return &*known;
}

/// Empty if the port has none. A container runs where its parent does.
std::vector<std::string> Placements::fixed_nodes(const Port& port) const {
  if (!port.node.empty()) return {port.node};
  const Network& network = analysis_.network;
  const network::Row& row = *network.model().find(catalog::logical_switch_port(), port.uuid);
  if (const network::Row* const parent = network.model().named(*row.kind, row.text("parent-name"));
      parent != nullptr && !parent->is_set("parent-name"))
    if (const auto host = network.ports().find(network.name_of(row.kind->table, parent->uuid).name);
        host != network.ports().end())
      return fixed_nodes(host->second);
  std::vector<std::string> nodes;
  for (const char* const key : {"requested-chassis", "l2gateway-chassis"})
    for (const std::string& name : split(row.option(key), ','))
      if (!name.empty() && testbed_.chassis().is_up(name))
        nodes.push_back(testbed_.chassis().node_called(name));
  return nodes;
}

bool Placements::can_run_on(const Port& port, const std::string& node) const {
  if (const std::vector<std::string> fixed = fixed_nodes(port); !fixed.empty())
    return std::ranges::count(fixed, node) > 0;
  return testbed_.chassis().suits(node, analysis_.network.switches().at(port.on));
}

bool Placements::is_free(const Port& port) const {
  return fixed_nodes(port).empty() && !port.is_local &&
         std::ranges::all_of(testbed_.chassis().hosts(),
                             [&](const std::string& node) { return can_run_on(port, node); });
}

std::vector<std::string> Placements::fixed_nodes(const Participants& participants) const {
  std::vector<const Port*> ports = participants.targets;
  if (participants.source != nullptr) ports.push_back(participants.source);
  std::vector<std::string> nodes;
  for (const Port* const port : ports) std::ranges::move(fixed_nodes(*port), std::back_inserter(nodes));
  return nodes;
}

/// A node with a gateway or a fixed port keeps its name. Any other is described by its equipment.
std::string Placements::kind_of(const Placement& placement, const Participants& participants,
                                const std::vector<std::string>& fixed) const {
  const auto describe = [&](const std::string& node) {
    if (node.empty() || participants.gateways.contains(node) || std::ranges::count(fixed, node) > 0)
      return node;
    const Equipment equipment = testbed_.chassis().equipment_of(node).on(participants.physnets);
    return fmt::format("({}) ({})", fmt::join(equipment.unmapped, ","),
                       fmt::join(equipment.with_own_mac, ","));
  };
  const std::string& target = placement.target_node;
  const bool is_together = target == placement.source_node || target == placement.entry_node;
  return fmt::format("{}; {}; {}; {}", describe(placement.source_node), describe(placement.entry_node),
                     describe(target), is_together);
}

/// The nodes of the gateways, two further ones of each kind, and those that ports are fixed to.
std::vector<std::string> Placements::candidates(const Participants& participants) const {
  std::vector<std::string> nodes(participants.gateways.begin(), participants.gateways.end());
  std::map<Equipment, int> counts;
  for (const std::string& node : testbed_.chassis().hosts())
    if (!participants.gateways.contains(node) &&
        ++counts[testbed_.chassis().equipment_of(node).on(participants.physnets)] <= 2)
      nodes.push_back(node);
  for (const std::string& node : fixed_nodes(participants))
    if (std::ranges::count(nodes, node) == 0) nodes.push_back(node);
  if (nodes.empty()) nodes.emplace_back("other node 1");
  return nodes;
}

/// A target that cannot run on `target` is on the first node that suits it. Targets do not meet each other,
/// so those on nodes of one kind without the source or a gateway share a chassis.
Layout Placements::layout_of(const Participants& participants, const std::string& source,
                             const std::string& target, const std::vector<std::string>& nodes) const {
  Layout layout{{participants.source == nullptr ? "" : source, "", ""}};
  if (!participants.entrances.empty()) layout.placement.entry_node = source;
  std::map<std::pair<std::string, Equipment>, std::size_t> positions;
  const auto position_of = [&](const std::string& node) {
    const Equipment equipment = testbed_.chassis().equipment_of(node);
    const bool is_distinct = node == layout.placement.source_node || node == layout.placement.entry_node ||
                             participants.gateways.contains(node);
    const auto [position, is_new] = positions.try_emplace(
        {is_distinct ? node : "", equipment.on(participants.physnets)}, layout.nodes.size());
    if (is_new) layout.nodes.push_back(equipment);
    return position->second;
  };
  for (const std::string& node : participants.gateways)
    layout.node_of[gateway_seat(node)] = position_of(node);
  const auto put_port = [&](const Port& port, const std::string& node) {
    layout.node_of[port.label] = position_of(node);
    std::set<std::string> missing =
        testbed_.chassis().equipment_of(node).on(participants.redirections).unmapped;
    if (const Switch& on = analysis_.network.switches().at(port.on); !testbed_.chassis().suits(node, on))
      missing = {on.localnets.front().physnet};
    if (!missing.empty())
      layout.obstacle = node + " has no bridge for the physical network " + *missing.begin();
  };
  if (participants.source != nullptr) put_port(*participants.source, source);
  for (const Port* const port : participants.targets) {
    const auto suits = [&](const std::string& node) { return can_run_on(*port, node); };
    const auto first = std::ranges::find_if(nodes, suits);
    std::string node = suits(target) || first == nodes.end() ? target : *first;
    if (participants.source != nullptr && port->is_local) node = source;
    put_port(*port, node);
    if (layout.placement.target_node != target) layout.placement.target_node = node;
  }
  if (!participants.entrances.empty()) layout.entry = position_of(source);
  layout.placement.text = text_of(layout.placement, participants.gateways);
  return layout;
}

std::vector<Layout> Placements::layouts_of(const Participants& participants) const {
  const std::vector<std::string> nodes = candidates(participants);
  const Port* const port = participants.source;
  std::vector<std::string> sources = nodes;
  std::erase_if(sources, [&](const std::string& node) {
    const auto suits = [&](const Switch* on) { return testbed_.chassis().suits(node, *on); };
    return port == nullptr ? std::ranges::none_of(participants.entrances, suits) : !can_run_on(*port, node);
  });
  if (sources.empty()) sources = {nodes.front()};
  std::vector<Layout> layouts;
  std::set<std::tuple<std::map<std::string, std::size_t>, std::optional<std::size_t>, std::vector<Equipment>>>
      seen;
  for (const std::string& source : sources)
    for (const std::string& target : nodes) {
      Layout layout = layout_of(participants, source, target, nodes);
      if (port != nullptr && port->is_local && !participants.targets.empty() &&
          layout.placement.target_node != source)
        continue;
      std::vector<Equipment> kinds;
      for (const Equipment& each : layout.nodes) kinds.push_back(each.on(participants.physnets));
      if (seen.emplace(layout.node_of, layout.entry, std::move(kinds)).second)
        layouts.push_back(std::move(layout));
    }
  const std::vector<std::string> fixed = fixed_nodes(participants);
  for (Layout& layout : layouts) {
    layout.placement.kind = kind_of(layout.placement, participants, fixed);
    layout.placement.unfixed_kind = kind_of(layout.placement, participants, {});
  }
  return layouts;
}

}  // namespace kiln::checks

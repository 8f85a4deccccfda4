#include "checks/compare/reachability_groups.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/text.h"
#include "checks/compare/reachability.h"
#include "checks/paths/network.h"
#include "checks/probes/port_ranges.h"
#include "model/traffic.h"

namespace kiln::checks {
namespace {

using Names = std::set<std::string>;
using Ranges = PortRanges;

/// With more translated addresses, the cells do not name them, so that equal cells can be listed together.
constexpr std::size_t kMostNamedAddresses = 4;

void append(Ranges& ranges, const Cell& cell) {
  if (cell.ports != nullptr) ranges.insert(ranges.end(), cell.ports->begin(), cell.ports->end());
}

/// The members of each port group and switch, by the name that a check would use.
std::map<std::string, Names> named_sets(const std::vector<const Network*>& networks) {
  std::map<std::string, Names> sets;
  for (const Network* const network : networks)
    for (const auto& [label, port] : network->ports()) {
      if (port.addresses.empty()) continue;
      sets[network->switches().at(port.on).label + "/*"].insert(label);
      for (const std::string& group : port.groups) sets['@' + group].insert(label);
    }
  return sets;
}

EndpointSet name_endpoints(const Names& members, const std::map<std::string, Names>& sets) {
  EndpointSet named{{}, {members.begin(), members.end()}};
  std::ranges::sort(named.members, natural_less);
  std::vector<const std::pair<const std::string, Names>*> whole;
  for (const auto& set : sets)
    if (set.second.size() > 1 && std::ranges::includes(members, set.second)) whole.push_back(&set);
  std::ranges::stable_sort(whole, std::greater(), [](const auto* set) { return set->second.size(); });
  Names rest = members;
  for (const auto* const set : whole)
    if (std::erase_if(rest, [&](const std::string& name) { return set->second.contains(name); }) > 0)
      named.parts.push_back(set->first);
  for (const std::string& name : named.members)
    if (rest.contains(name)) named.parts.push_back(name);
  return named;
}

std::vector<std::string> service_texts(const std::map<Protocol, Ranges>& services,
                                       const std::string& suffix = "") {
  std::vector<std::string> texts;
  for (const auto& [protocol, ports] : services)
    texts.push_back(Flow{{}, {}, protocol, merged(ports)}.service() + suffix);
  return texts;
}

Names groups_of_port(const Port& port, const Network& network) {
  Names groups;
  for (const std::string& group : port.groups) groups.insert('@' + group);
  if (groups.empty()) groups.insert("other ports of " + network.switches().at(port.on).label);
  return groups;
}

/// A VIP or a floating IP.
bool is_translated_address(const EndClass& each) {
  return !each.via && each.sample().port.empty() && !each.sample().is_outside;
}

/// The rows and columns of the matrix that a class belongs to.
Names matrix_groups(const EndClass& each, const Network& network) {
  if (each.via) return {};
  const End end = each.sample();
  if (end.port.empty()) return end.is_outside ? Names{"outside"} : Names{each.names.front()};
  const auto port = network.ports().find(end.port);
  return port == network.ports().end() ? Names() : groups_of_port(port->second, network);
}

bool uses_translation(const Cell& cell, const Translation& translation) {
  const int port = translation.outer.port;
  return port == 0 || (cell.protocol == translation.protocol && cell.ports != nullptr &&
                       !intersection(*cell.ports, {{port, port}}).empty());
}

/// For each group, the translated addresses through which the cells of one row reach its ports. A backend
/// address that several ports have is left out.
std::map<std::string, Names> indirect_targets(const std::vector<const Cell*>& row,
                                              const std::vector<EndClass>& classes, const Network& network) {
  std::map<std::size_t, std::vector<const Cell*>> open;  // by target
  for (const Cell* const cell : row)
    if ((cell->access.after == Access::some || cell->access.after == Access::all) &&
        is_translated_address(classes[cell->to]))
      open[cell->to].push_back(cell);
  std::map<std::string, Names> addresses;
  const auto add = [&](const Translation& translation) {
    for (const Via& inner : network.translated_from(translation.outer, translation.protocol))
      if (const std::vector<const Port*> owners = network.owners(inner.ip); owners.size() == 1)
        for (const std::string& group : groups_of_port(*owners.front(), network))
          addresses[group].insert(translation.outer.ip.text());
  };
  for (const auto& [target, cells] : open) {
    const Ip address = classes[target].sample().ip;
    for (const Translation& translation : network.translations())
      if (translation.outer.ip == address &&
          std::ranges::any_of(cells, [&](const Cell* cell) { return uses_translation(*cell, translation); }))
        add(translation);
  }
  return addresses;
}

MatrixCell summarise(const std::vector<const Cell*>& cells) {
  std::map<Protocol, Ranges> allowed;  // for some pair
  std::map<Protocol, Ranges> denied;
  std::map<Protocol, Ranges> undecided;
  std::map<Protocol, Ranges> newly_allowed;
  std::map<Protocol, Ranges> newly_denied;
  for (const Cell* const cell : cells) {
    const auto [before, after] = cell->access;
    if (after == Access::some || after == Access::all) append(allowed[cell->protocol], *cell);
    if (after != Access::all) append(denied[cell->protocol], *cell);
    if (after == Access::unknown) append(undecided[cell->protocol], *cell);
    if (before != after && before != Access::unknown && after != Access::unknown)
      append((after > before ? newly_allowed : newly_denied)[cell->protocol], *cell);
  }
  std::map<Protocol, Ranges> for_all;
  std::map<Protocol, Ranges> for_some;
  for (const auto& [protocol, ports] : allowed) {
    if (protocol == Protocol::icmp) {
      (denied.contains(protocol) ? for_some : for_all)[protocol] = {};
      continue;
    }
    if (Ranges rest = difference(ports, denied[protocol]); !rest.empty()) for_all[protocol] = std::move(rest);
    if (Ranges both = intersection(ports, denied[protocol]); !both.empty())
      for_some[protocol] = std::move(both);
  }
  MatrixCell summary{service_texts(for_all), service_texts(newly_allowed), service_texts(newly_denied),
                     !cells.empty()};
  if (summary.allowed == std::vector<std::string>{"all tcp", "all udp", "icmp"}) summary.allowed = {"all"};
  for (std::string& text : service_texts(for_some, " (some)")) summary.allowed.push_back(std::move(text));
  for (std::string& text : service_texts(undecided, " (undecided)"))
    summary.allowed.push_back(std::move(text));
  return summary;
}

}  // namespace

std::string Flow::service() const {
  constexpr int kLastPort = 65535;
  std::string name(to_string(protocol));
  if (protocol == Protocol::icmp) return name;
  std::vector<std::string> listed;
  std::vector<std::string> gaps;
  std::size_t count = 0;
  int next = 1;
  for (const PortRange& range : ports) {
    listed.push_back(range.text());
    if (range.first > next) gaps.push_back(PortRange{next, range.first - 1}.text());
    next = range.last + 1;
    count += range.size();
  }
  if (next <= kLastPort) gaps.push_back(PortRange{next, kLastPort}.text());
  if (gaps.empty()) return "all " + name;
  return count > kLastPort / 2 ? name + " except " + join(gaps, ",") : name + '/' + join(listed, ",");
}

std::vector<Flow> group_cells(const std::vector<const Cell*>& cells, const std::vector<EndClass>& classes,
                              const std::vector<const Network*>& networks) {
  std::map<std::tuple<std::size_t, std::size_t, Protocol>, Ranges> by_pair;
  for (const Cell* const cell : cells) append(by_pair[{cell->from, cell->to, cell->protocol}], *cell);
  std::map<std::tuple<std::size_t, Protocol, Ranges>, Names> by_target;
  for (const auto& [key, ports] : by_pair) {
    const auto& [from, to, protocol] = key;
    by_target[{to, protocol, merged(ports)}].insert(classes[from].names.begin(), classes[from].names.end());
  }
  std::map<std::tuple<Names, Protocol, Ranges, int>, Names> by_sources;
  for (const auto& [key, sources] : by_target) {
    const auto& [to, protocol, ports] = key;
    const EndClass& target = classes[to];
    by_sources[{sources, protocol, ports, target.sample().ip.v6 ? 6 : 4}].insert(target.names.begin(),
                                                                                 target.names.end());
  }
  std::map<std::tuple<Names, Names, Protocol, Ranges>, std::vector<int>> by_flow;
  for (const auto& [key, targets] : by_sources) {
    const auto& [sources, protocol, ports, family] = key;
    by_flow[{sources, targets, protocol, ports}].push_back(family);
  }
  const std::map<std::string, Names> sets = named_sets(networks);
  std::vector<Flow> flows;
  for (const auto& [key, families] : by_flow) {
    const auto& [sources, targets, protocol, ports] = key;
    flows.push_back(
        {name_endpoints(sources, sets), name_endpoints(targets, sets), protocol, ports, families});
  }
  return flows;
}

Matrix make_matrix(const std::vector<Cell>& cells, const std::vector<EndClass>& classes,
                   const Network& network) {
  std::vector<Names> groups;
  Names sources;
  Names translated;
  for (const EndClass& each : classes) {
    groups.push_back(matrix_groups(each, network));
    (is_translated_address(each) ? translated : sources).insert(groups.back().begin(), groups.back().end());
  }
  Matrix matrix{{sources.begin(), sources.end()}, {}};
  std::ranges::stable_partition(matrix.names, [](const std::string& name) { return name.starts_with('@'); });
  std::ranges::copy(translated, std::back_inserter(matrix.names));
  std::vector<std::vector<std::size_t>> positions(classes.size());
  for (std::size_t at = 0; at < matrix.names.size(); ++at)
    for (std::size_t each = 0; each < classes.size(); ++each)
      if (groups[each].contains(matrix.names[at])) positions[each].push_back(at);
  // A port's further addresses count only where they are open.
  const auto is_shown = [&](const Cell& cell) {
    return cell.access.after != Access::none ||
           (!classes[cell.from].is_further && !classes[cell.to].is_further);
  };
  std::vector<std::vector<const Cell*>> by_row(sources.size());
  for (const Cell& cell : cells)
    for (const std::size_t row : positions[cell.from])
      if (is_shown(cell)) by_row[row].push_back(&cell);
  for (const std::vector<const Cell*>& of_row : by_row) {
    std::vector<std::vector<const Cell*>> by_column(matrix.names.size());
    for (const Cell* const cell : of_row)
      for (const std::size_t column : positions[cell->to]) by_column[column].push_back(cell);
    std::vector<MatrixCell>& row = matrix.cells.emplace_back();
    std::ranges::transform(by_column, std::back_inserter(row), summarise);
    const std::map<std::string, Names> indirect = indirect_targets(of_row, classes, network);
    for (std::size_t column = 0; column < row.size(); ++column)
      if (const auto found = indirect.find(matrix.names[column]);
          found != indirect.end() && row[column].allowed.empty())
        row[column].allowed = {"only via " +
                               (translated.size() > kMostNamedAddresses
                                    ? "NAT or a VIP"
                                    : join({found->second.begin(), found->second.end()}, ", "))};
  }
  return matrix;
}

}  // namespace kiln::checks

#include "checks/expand.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/ip.h"
#include "base/text.h"
#include "checks/classes.h"
#include "checks/network.h"
#include "checks/probe.h"
#include "checks/variants.h"
#include "engine/proof/checks.h"
#include "model/traffic.h"

namespace kiln::checks {
namespace {

/// A check of at most this many connections, without `*`, probes each of them.
constexpr std::size_t kMostExhaustive = 256;

bool selects(const Selector& selector, const Network& network, const Port& port) {
  if (network.unmanaged_ports(selector).contains(port.uuid)) return true;
  switch (selector.kind) {
    case Selector::Kind::everything:
      return true;
    case Selector::Kind::group:
      return port.groups.contains(selector.name);
    case Selector::Kind::whole_switch:
      return network.switches().at(port.on).label == selector.name;
    case Selector::Kind::port:
      return port.label == selector.name;
    case Selector::Kind::workload:
      return port.workload == selector.name || port.name == selector.name;
    default:
      return false;
  }
}

/// The ports that a selector may name. A port's label needs no search.
auto ports_to_search(const Selector& selector, const Network& network) {
  const std::map<std::string, Port>& ports = network.ports();
  const auto [first, last] =
      selector.kind == Selector::Kind::port && network.unmanaged_ports(selector).empty()
          ? ports.equal_range(selector.name)
          : std::pair(ports.begin(), ports.end());
  return std::ranges::subrange(first, last);
}

std::optional<Prefix> prefix_in(const Selector& selector) {
  const bool has_one = selector.kind == Selector::Kind::address || selector.kind == Selector::Kind::network;
  return has_one ? Prefix::parse(selector.name) : std::nullopt;
}

/// The ends that some selectors name.
struct Side {
  std::set<End> ends;
  std::set<std::string> without_address;  ///< ports
  std::vector<std::string> problems;
  bool has_wildcard = false;

  /// Returns false if the selector names none of the ends.
  bool remove(const Selector& selector, const Network& network) {
    const std::optional<Prefix> prefix = prefix_in(selector);
    const auto is_named = [&](const std::string& label) {
      return !label.empty() && selects(selector, network, network.ports().at(label));
    };
    return std::erase_if(ends, [&](const End& end) {
             return is_named(end.port) || (prefix && prefix->contains(end.ip));
           }) > 0;
  }
};

void add_address(const Ip& ip, bool is_source, const Network& network, Side& side) {
  const std::vector<const Port*> owners = network.owners(ip);
  if (owners.size() == 1)
    side.ends.insert({owners.front()->label, ip});
  else if (!ip.is_unicast())
    side.problems.push_back(ip.text() + " is not a routable unicast address");
  else if (network.is_outside(ip) || (!is_source && network.own_addresses().contains(ip)))
    side.ends.insert({"", ip});
  else if (!owners.empty())
    side.problems.push_back(fmt::format("both `{}` and `{}` have the address {}: name the port instead",
                                        owners[0]->label, owners[1]->label, ip.text()));
  else if (network.own_addresses().contains(ip))
    side.problems.push_back(ip.text() + " belongs to a router or load balancer, so it cannot be a source");
  else
    side.problems.push_back(ip.text() + " is in the subnet of a switch, but no port has that address");
}

Side resolve_side(const std::vector<std::string>& texts, bool is_source, const Network& network,
                  const std::vector<Ip>& outside) {
  Side side;
  for (const std::string& text : texts) {
    const Selector selector = Selector::parse(text);
    const std::optional<Prefix> prefix = prefix_in(selector);
    const bool is_everything = selector.kind == Selector::Kind::everything;
    side.has_wildcard = side.has_wildcard || is_everything;
    if (selector.kind == Selector::Kind::address) {
      add_address(prefix->address, is_source, network, side);
      continue;
    }
    bool found = false;
    for (const auto& [label, port] : ports_to_search(selector, network)) {
      const bool is_named = selects(selector, network, port);
      if (is_named && port.addresses.empty()) side.without_address.insert(label);
      found = found || is_named;
      for (const HostAddress& address : port.addresses)
        if (is_named || (prefix && prefix->contains(address.ip))) {
          side.ends.insert({label, address.ip});
          found = true;
        }
    }
    for (const Translation& translation : network.translations())
      if (!is_source && prefix && prefix->contains(translation.outer.ip)) {
        side.ends.insert({"", translation.outer.ip});
        found = true;
      }
    for (const Ip& ip : outside)
      if (prefix ? prefix->contains(ip) : is_everything && network.has_outside()) {
        side.ends.insert({"", ip});
        found = true;
      }
    if (!found) side.problems.push_back('`' + text + "` names no port that a host can be attached to");
  }
  return side;
}

struct ServiceClass {
  Service sample;
  std::uint64_t size = 1;
};

/// A DHCP port is not probed from every source port, so it stands only for itself.
void add_class(Protocol protocol, const PortClass& ports, std::vector<ServiceClass>& services) {
  bool has_sample = false;
  for (PortRange rest : ports.ranges) {
    for (; !has_sample && rest.first <= rest.last; ++rest.first) {
      services.push_back({{protocol, rest.first}});
      has_sample = dhcp_ports(services.back().sample) == 0;
    }
    if (rest.first <= rest.last) services.back().size += rest.size();
  }
}

std::vector<ServiceClass> services_of(const TrafficSpec& traffic, const Distinctions& distinctions) {
  constexpr std::size_t kShortRange = 8;
  std::vector<ServiceClass> services;
  for (const auto& [protocol, ranges] :
       {std::pair(Protocol::tcp, &traffic.tcp), std::pair(Protocol::udp, &traffic.udp)}) {
    std::vector<PortRange> long_ranges;
    std::set<int> listed;
    for (const PortRange& range : *ranges) {
      if (range.size() > kShortRange) long_ranges.push_back(range);
      for (int port = range.first; range.size() <= kShortRange && port <= range.last; ++port)
        if (listed.insert(port).second) services.push_back({{protocol, port}});
    }
    for (const PortClass& ports : distinctions.port_classes(protocol, long_ranges))
      add_class(protocol, ports, services);
  }
  if (traffic.icmp) services.push_back({});
  return services;
}

/// The floating IP address by which the outside reaches a port.
std::optional<Via> floating_address(const Probe& probe, const Network& network) {
  if (!probe.from.port.empty() || probe.to.port.empty()) return std::nullopt;
  const std::vector<RouterLink>& routers =
      network.switches().at(network.ports().at(probe.to.port).on).routers;
  for (const Translation* const translation : network.translations_to(probe.to.ip))
    if (translation->router &&
        (network.owners(probe.to.ip).size() == 1 ||
         std::ranges::find(routers, *translation->router, &RouterLink::router) != routers.end()))
      return Via{translation->outer.ip, probe.service.port};
  return std::nullopt;
}

/// Every NAT address and VIP that leads to the probe's target and service.
std::set<Via> ways_to(const Probe& probe, const Network& network, const std::vector<std::string>& except) {
  std::set<Via> ways;
  if (probe.to.port.empty()) return ways;
  for (const Translation* const translation : network.translations_to(probe.to.ip)) {
    if (translation->outer.port == 0) ways.insert({translation->outer.ip, probe.service.port});
    if (translation->outer.port != 0 && translation->protocol == probe.service.protocol &&
        std::ranges::find(translation->inner, Via{probe.to.ip, probe.service.port}) !=
            translation->inner.end())
      ways.insert(translation->outer);
  }
  for (const std::string& text : except)
    if (const auto prefix = Prefix::parse(text))
      std::erase_if(ways, [&](const Via& via) { return prefix->contains(via.ip); });
  return ways;
}

std::vector<std::vector<End>> group_ends(const std::set<End>& ends, bool exhaustive,
                                         const Distinctions& distinctions) {
  std::vector<End> ordered(ends.begin(), ends.end());
  std::ranges::stable_sort(ordered, natural_less, &End::port);
  if (!exhaustive) return classes_of(ordered, distinctions);
  std::vector<std::vector<End>> alone;
  for (const End& end : ordered) alone.push_back({end});
  return alone;
}

std::uint64_t pairs_between(const std::vector<End>& sources, const std::vector<End>& targets) {
  std::map<std::string, std::uint64_t> own;
  for (const End& source : sources)
    if (!source.port.empty()) ++own[source.port];
  std::uint64_t pairs = 0;
  for (const End& target : targets) pairs += sources.size() - own[target.port];
  return pairs;
}

void leave_out(const TrafficSpec& traffic, const Network& network, Side& from, Side& to) {
  for (const std::string& text : traffic.except) {
    const Selector selector = Selector::parse(text);
    for (Side* const side : {&from, &to})
      std::erase_if(side->without_address, [&](const std::string& label) {
        return selects(selector, network, network.ports().at(label));
      });
    apply_exception(from, to, from.has_wildcard, to.has_wildcard,
                    [&](Side& side) { return side.remove(selector, network); });
  }
}

void report_sides(const Side& from, const Side& to, const Network& network, Expansion& expansion) {
  std::set<std::string> without_address = from.without_address;
  without_address.insert(to.without_address.begin(), to.without_address.end());
  expansion.problems = from.problems;
  expansion.problems.insert(expansion.problems.end(), to.problems.begin(), to.problems.end());
  std::size_t unmanaged = 0;
  for (const std::string& label : without_address)
    if (network.ports().at(label).managed)
      expansion.problems.push_back("port `" + label +
                                   "` has no IP address: give it one, or list it in `except`");
    else
      ++unmanaged;
  if (unmanaged > 0)
    expansion.notes.push_back("left out " + count_of(unmanaged, "unmanaged port", "unmanaged ports") +
                              " without an IP address");
}

/// A check that expects `allow` cannot pass for a port that has no address of the other side's IP family.
void require_common_family(const Side& one, const Side& other, Expansion& expansion) {
  std::set<bool> families;
  for (const End& end : other.ends) families.insert(end.ip.v6);
  std::map<std::string, bool> fits;
  for (const End& end : one.ends)
    if (!end.port.empty() || !one.has_wildcard) fits[end.name()] |= families.contains(end.ip.v6);
  for (const auto& [name, has_family] : fits)
    if (!has_family && !families.empty())
      expansion.problems.push_back(fmt::format("`{}` has no IPv{} address, which the other end needs", name,
                                               *families.begin() ? 6 : 4));
}

}  // namespace

TrafficSpec traffic_of(const CheckSpec& check) {
  TrafficSpec traffic = check.traffic;
  if (!check.is_ping()) return traffic;
  traffic.from = {check.from};
  traffic.to = {check.to};
  traffic.icmp = true;
  traffic.name = engine::title_of_ping(check);
  return traffic;
}

std::vector<std::vector<End>> classes_of(const std::vector<End>& ends, const Distinctions& distinctions) {
  std::vector<std::vector<End>> classes;
  std::map<std::string, std::size_t> positions;
  for (const End& end : ends) {
    const std::string signature = end.port.empty() ? end.ip.text() : distinctions.signature(end);
    const auto [found, is_new] = positions.try_emplace(signature, classes.size());
    if (is_new) classes.emplace_back();
    classes[found->second].push_back(end);
  }
  return classes;
}

std::optional<Probe> probe_between(const std::vector<End>& sources, const std::vector<End>& targets) {
  if (sources.front().ip.v6 != targets.front().ip.v6) return std::nullopt;
  for (const End& source : sources)
    for (const End& target : targets)
      if (source.name() != target.name()) return Probe{source, target, {}};
  return std::nullopt;
}

Expansion expand(const TrafficSpec& traffic, const Network& network, const Distinctions& distinctions) {
  std::optional<Distinctions> refined;
  std::vector<Ip> outside;
  bool needs_outside = false;
  for (const auto* const texts : {&traffic.from, &traffic.to, &traffic.except})
    for (const std::string& text : *texts) {
      const Selector selector = Selector::parse(text);
      const bool is_network = selector.kind == Selector::Kind::network;
      needs_outside = needs_outside || is_network || selector.kind == Selector::Kind::everything;
      if (is_network || (texts == &traffic.except && prefix_in(selector)))
        (refined ? *refined : refined.emplace(distinctions)).add(*prefix_in(selector));
    }
  if (needs_outside) outside = (refined ? *refined : distinctions).outside_addresses();
  Side from = resolve_side(traffic.from, true, network, outside);
  Side to = resolve_side(traffic.to, false, network, outside);
  leave_out(traffic, network, from, to);

  Expansion expansion;
  report_sides(from, to, network, expansion);
  if (traffic.expects_allow()) {
    require_common_family(from, to, expansion);
    if (expansion.problems.empty()) require_common_family(to, from, expansion);
  }
  const std::vector<ServiceClass> services = services_of(traffic, distinctions);
  const bool exhaustive = !from.has_wildcard && !to.has_wildcard &&
                          from.ends.size() * to.ends.size() * services.size() <= kMostExhaustive;
  const auto sources = group_ends(from.ends, exhaustive, distinctions);
  const auto targets = group_ends(to.ends, exhaustive, distinctions);
  if (const std::size_t needed = sources.size() * targets.size() * services.size(); needed > kMostProbes) {
    expansion.problems.push_back(fmt::format(
        "it needs up to {} probes, and the limit is {}: split it into smaller checks", needed, kMostProbes));
    return expansion;
  }
  for (const std::vector<End>& source : sources)
    for (const std::vector<End>& target : targets) {
      std::optional<Probe> probe = probe_between(source, target);
      if (!probe || (probe->from.port.empty() && network.is_outside(probe->to.ip))) continue;
      const std::uint64_t pairs = pairs_between(source, target);
      for (const ServiceClass& service : services) {
        probe->service = service.sample;
        probe->via = traffic.expects_allow() ? floating_address(*probe, network) : std::nullopt;
        expansion.probes.push_back(*probe);
        expansion.connections += pairs * service.size;
        for (const Via& via :
             traffic.expects_allow() ? std::set<Via>() : ways_to(*probe, network, traffic.except)) {
          expansion.probes.push_back({probe->from, probe->to, probe->service, via});
          expansion.connections += pairs * (via.port == service.sample.port ? service.size : 1);
        }
      }
    }
  if (expansion.probes.empty() && expansion.problems.empty())
    expansion.problems.emplace_back(
        "it covers no traffic: after `except`, `from` and `to` need two different endpoints of one IP "
        "family, not both outside");
  return expansion;
}

Result<Probe> single_probe(const std::string& from, const std::string& to, const Service& service,
                           const Network& network) {
  const Side source = resolve_side({from}, true, network, {});
  const Side target = resolve_side({to}, false, network, {});
  for (const auto& [text, side] : {std::pair(&from, &source), std::pair(&to, &target)}) {
    if (!side->problems.empty()) return fail(ErrorCode::not_found, side->problems.front());
    if (side->ends.empty()) return fail(ErrorCode::not_found, '`' + *text + "` has no IP address");
    if (side->ends.begin()->name() != side->ends.rbegin()->name())
      return fail(ErrorCode::not_found, fmt::format("`{}` names several ports: choose one, such as `{}`",
                                                    *text, side->ends.begin()->name()));
  }
  for (const End& one : source.ends)
    for (const End& other : target.ends)
      if (std::optional<Probe> probe = probe_between({one}, {other})) {
        if (one.port.empty() && network.is_outside(other.ip))
          return fail(ErrorCode::not_found, "both addresses are outside of the logical networks");
        probe->service = service;
        probe->via = floating_address(*probe, network);
        return *probe;
      }
  return fail(ErrorCode::not_found, "FROM and TO must be different, and have addresses of one IP family");
}

}  // namespace kiln::checks

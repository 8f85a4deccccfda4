#include "checks/probes/expand.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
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
#include "checks/packets/host_setup.h"
#include "checks/paths/dns_responder.h"
#include "checks/paths/earlier_rows.h"
#include "checks/paths/network.h"
#include "checks/probes/classes.h"
#include "checks/probes/endpoints.h"
#include "checks/probes/outside_hosts.h"
#include "checks/probes/port_ranges.h"
#include "checks/probes/probe.h"
#include "checks/probes/variants.h"
#include "checks/probes/ways_in.h"
#include "engine/proof/checks.h"
#include "model/traffic.h"

namespace kiln::checks {
namespace {

/// A check of at most so many connections, without `*`, probes each of them.
std::size_t most_probed_singly(const ExpansionContext& context) {
  constexpr std::size_t kForCheck = 256;
  constexpr std::size_t kForRun = 2048;
  return context.is_exhaustive ? kForCheck : std::clamp<std::size_t>(kForRun / context.checks, 1, kForCheck);
}

struct ServiceClass {
  Service sample;
  std::uint64_t size = 1;
};

/// A DHCP port is not probed from every source port, so it stands only for itself.
void add_class(Protocol protocol, const PortRanges& ports, std::vector<ServiceClass>& services) {
  bool has_sample = false;
  for (PortRange rest : ports) {
    for (; !has_sample && rest.first <= rest.last; ++rest.first) {
      services.push_back({{protocol, rest.first}});
      has_sample = dhcp_ports(services.back().sample) == 0;
    }
    if (rest.first <= rest.last) services.back().size += rest.size();
  }
}

/// `tests_of` returns the PortTests of a protocol.
std::vector<ServiceClass> services_of(const TrafficSpec& traffic, PortClasses& classes,
                                      const auto& tests_of) {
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
    if (long_ranges.empty()) continue;
    for (const PortClass& ports : classes.of(protocol, tests_of(protocol)))
      add_class(protocol, intersection(ports.ranges, long_ranges), services);
  }
  if (traffic.icmp) services.push_back({});
  return services;
}

/// The port of DNS needs a probe of its own, also if no rule tells it from others.
void single_out_dns(const TrafficSpec& traffic, std::vector<ServiceClass>& services) {
  const Service dns{Protocol::udp, kDnsPort};
  if (!intersection(traffic.udp, {{kDnsPort, kDnsPort}}).empty() &&
      std::ranges::count(services, dns, &ServiceClass::sample) == 0)
    services.push_back({dns, 0});
}

std::vector<std::vector<End>> group_ends(const std::set<End>& ends, bool exhaustive,
                                         const Distinctions& distinctions, const Network& network) {
  std::vector<End> ordered(ends.begin(), ends.end());
  std::ranges::stable_sort(ordered, natural_less, &End::port);
  std::vector<std::vector<End>> classes;
  std::map<std::size_t, std::size_t> positions;
  for (const End& end : ordered) {
    const std::size_t at =
        exhaustive || end.port.empty()
            ? classes.size()
            : positions.try_emplace(distinctions.class_of(end, network), classes.size()).first->second;
    if (at == classes.size()) classes.emplace_back();
    classes[at].push_back(end);
  }
  return classes;
}

std::uint64_t pairs_between(const std::vector<End>& sources, const std::vector<End>& targets,
                            const Network& network) {
  std::uint64_t pairs = sources.size() * targets.size();
  // The members of a class are on one switch.
  if (sources.front().port.empty() || targets.front().port.empty() ||
      network.ports().at(sources.front().port).on != network.ports().at(targets.front().port).on)
    return pairs;
  std::map<std::string, std::uint64_t> own;
  for (const End& source : sources) ++own[source.port];
  for (const End& target : targets) pairs -= own[target.port];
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
  expansion.problems.insert(expansion.problems.end(), from.problems.begin(), from.problems.end());
  expansion.is_resolved = from.problems.empty() && to.problems.empty();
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
void require_common_family(const Side& one, const Side& other, const Network& network, Expansion& expansion) {
  const auto name_of = [&](const End& end) {
    const bool is_balancer = end.translator && network.table("Load_Balancer").contains(*end.translator);
    return is_balancer ? "load-balancer/" + network.name_of("Load_Balancer", *end.translator).name
                       : end.name();
  };
  std::set<bool> families;
  for (const End& end : other.ends) families.insert(end.ip.v6);
  std::map<std::string, bool> fits;
  for (const End& end : one.ends)
    if (!end.port.empty() || !(one.has_wildcard || one.has_any_family))
      fits[name_of(end)] |= families.contains(end.ip.v6);
  for (const auto& [name, has_family] : fits)
    if (!has_family && !families.empty())
      expansion.problems.push_back(fmt::format("`{}` has no IPv{} address, which the other end needs", name,
                                               *families.begin() ? 6 : 4));
}

std::optional<Probe> probe_between(const std::vector<End>& sources, const std::vector<End>& targets,
                                   const Network& network) {
  if (!can_connect(sources.front(), targets.front(), network)) return std::nullopt;
  for (const End& source : sources)
    for (const End& target : targets)
      if (source.name() != target.name()) return Probe{source, target, {}};
  return std::nullopt;
}

/// The probes of a check about connections.
class ConnectionProbes {
 public:
  ConnectionProbes(const TrafficSpec& traffic, const ExpansionContext& context, Expansion& expansion)
      : traffic_(traffic),
        context_(context),
        network_(context.analysis.network),
        outside_(context.analysis.forwarding, context.is_exhaustive),
        services_(services_of(traffic, context.port_classes, [](Protocol) { return PortTests::unknown(); })),
        first_probe_(context.sampler.size()),
        expansion_(expansion) {
    for (const std::string& text : traffic.except) except_.push_back(Selector::parse(text));
    for (const std::vector<PortRange>* ranges : {&traffic.tcp, &traffic.udp}) {
      for (const PortRange& range : *ranges) services_text_ += range.text() + ' ';
      services_text_ += traffic.icmp ? icmp_text(traffic.icmp_types, '+') : "-";
    }
    // An exception can take a translation from the paths to a target.
    for (const Selector& selector : except_)
      if (selector.kind == Selector::Kind::address || !selector.load_balancer().empty() ||
          !selector.floating_ip().empty())
        services_text_ += selector.name + ' ';
  }

  void add(const Side& from, const Side& to) {
    const bool is_small =
        !from.has_wildcard && !to.has_wildcard &&
        from.ends.size() * to.ends.size() * services_.size() <= most_probed_singly(context_);
    const bool may_sample = !is_small && !context_.is_exhaustive && !traffic_.expects_allow();
    accepts_ = may_sample ? Sampler::Accepts::denial : Sampler::Accepts::nothing;
    if (may_sample && !traffic_.size) closed_pairs_ = context_.closed_pairs;
    const auto sources = group_ends(from.ends, is_small, context_.distinctions, network_);
    const auto targets = group_ends(to.ends, is_small, context_.distinctions, network_);
    for (const std::vector<End>& source : sources) {
      for (const std::vector<End>& target : targets) add_pair(source, target);
      for (const End& target : overlapping_hosts(to, source.front())) add_pair(source, {target});
    }
    for (const std::vector<End>& target : targets)
      for (const End& source : overlapping_hosts(from, target.front())) add_pair({source}, target);
    require_named_services(to);
    if (context_.sampler.size() == first_probe_ && expansion_.problems.empty() && !has_unchanged_pairs_)
      expansion_.problems.emplace_back(
          "it covers no traffic: after `except`, `from` and `to` need two different endpoints of one IP "
          "family, not both outside");
  }

 private:
  /// By the address that is translated, or by nothing for the direct path.
  using Paths = std::map<std::optional<Ip>, PairPath>;

  /// Those of the side's overlapping addresses that are outside for `end`, and unlike its other outside
  /// hosts.
  std::vector<End> overlapping_hosts(const Side& side, const End& end) const {
    std::vector<End> hosts;
    if (side.overlapping.empty() || end.is_outside || end.ip.is_link_local()) return hosts;
    std::set<std::string> seen;
    for (const End& other : side.ends)
      if (other.is_outside && other.ip.v6 == end.ip.v6 && other.ip.is_unicast())
        seen.insert(outside_.signature(other.ip, end));
    for (const Ip& ip : side.overlapping)
      if (ip.v6 == end.ip.v6 && !context_.analysis.forwarding.is_behind_own_router(end, ip))
        if (std::string signature = outside_.signature(ip, end);
            !seen.contains(signature) && outside_.may_have(ip, end)) {
          seen.insert(std::move(signature));
          hosts.push_back(End::outside(ip));
        }
    return hosts;
  }

  bool serves(const End& target, const Service& service) const {
    return !target.translator || std::ranges::any_of(network_.translations_of(target.ip, service),
                                                     [&](const Translation* translation) {
                                                       return translation->row->uuid == target.translator;
                                                     });
  }

  bool is_excepted_service(const End& target, const Service& service) const {
    if (!target.port.empty() || except_.empty()) return false;
    const std::vector<const Translation*> all = network_.translations_of(target.ip, service);
    return !all.empty() && std::ranges::all_of(all, [&](const Translation* one) {
      return is_excepted(one, except_, network_);
    });
  }

  /// A load balancer that a check names must have a VIP for each of its ports.
  void require_named_services(const Side& to) {
    for (const std::string& text : traffic_.to) {
      const std::vector<const Translation*> named = translations_named_by(Selector::parse(text), network_);
      for (const ServiceClass& service : services_)
        if (!named.empty() && !to.ends.empty() && (traffic_.expects_allow() || service.size == 1) &&
            std::ranges::none_of(named, [&](const Translation* one) {
              return one->covers(service.sample.protocol, service.sample.port);
            }))
          (traffic_.expects_allow() ? expansion_.problems : expansion_.notes)
              .push_back('`' + text + "` has no VIP for " + service.sample.text());
    }
  }

  void add_pair(const std::vector<End>& sources, const std::vector<End>& targets) {
    if (sources.front().ip.v6 != targets.front().ip.v6) return;
    const std::optional<Probe> pair = probe_between(sources, targets, network_);
    if (!pair || context_.sampler.is_full() ||
        (pair->from.is_outside && pair->to.is_outside && network_.translations_to(pair->to.ip).empty()))
      return;
    for (const auto& [one, other] : {std::pair(&pair->from, &pair->to), std::pair(&pair->to, &pair->from)})
      if (one->is_outside && !outside_.may_have(one->ip, *other)) {
        if (std::ranges::count(expansion_.problems, no_port_has(one->ip)) == 0)
          expansion_.problems.push_back(no_port_has(one->ip));
        return;
      }
    if (context_.only != nullptr && !context_.only->may_have(pair->from, pair->to)) {
      has_unchanged_pairs_ = true;
      return;
    }
    const std::uint64_t pairs = pairs_between(sources, targets, network_);
    // Each target needs a probe of its own.
    if (closed_pairs_ != nullptr && !followed_targets_.insert(pair->to).second)
      if (const ClosedPairs::Witness* const witness =
              closed_pairs_->find(pair->from, pair->to, services_text_)) {
        expansion_.connections += pairs * witness->connections;
        return;
      }
    ClosedPairs::Witness witness{expansion_.connections, context_.sampler.size()};
    context_.sampler.take_closure();
    const Paths paths = paths_of(*pair);
    add_services(*pair, paths, pairs);
    if (closed_pairs_ == nullptr || pairs == 0) return;
    witness.connections = (expansion_.connections - witness.connections) / pairs;
    witness.end_of_probes = context_.sampler.size();
    std::vector<Ip> destinations;
    for (const auto& [outer, path] : paths) destinations.push_back(outer.value_or(pair->to.ip));
    closed_pairs_->add(*pair, services_text_, destinations, context_.sampler.take_closure(), witness);
  }

  /// The direct path, and one through each address that may lead to the target.
  Paths paths_of(const Probe& pair) const {
    Paths paths;
    paths.try_emplace(std::nullopt, context_.analysis, pair);
    std::vector<Ip> addresses{pair.to.ip};
    if (traffic_.expects_allow() && !pair.from.is_outside) return paths;
    if (traffic_.expects_allow() && !pair.to.port.empty())
      for (const AllowedAddresses& entry : network_.ports().at(pair.to.port).allowed)
        addresses.push_back(entry.prefix.address);
    for (std::size_t at = 0; at < addresses.size(); ++at)
      for (const Translation* const translation : network_.translations_to(addresses[at])) {
        const Ip& outer = translation->outer.ip;
        if (paths.try_emplace(outer, context_.analysis, Probe{pair.from, pair.to, {}, Via{outer}}).second)
          addresses.push_back(outer);
      }
    return paths;
  }

  void add_services(const Probe& pair, const Paths& paths, std::uint64_t pairs) {
    if (context_.only != nullptr &&
        std::ranges::none_of(paths, [&](const auto& path) { return context_.only->has(path.second); })) {
      has_unchanged_pairs_ = true;
      return;
    }
    const auto tests_of = [&](Protocol protocol) {
      PortTests tests =
          context_.is_exhaustive || context_.has_all_port_classes ? PortTests::unknown() : PortTests();
      for (const auto& [address, path] : paths) tests.add(path.port_tests(protocol));
      return tests;
    };
    const auto add = [&](const Probe& probe, std::uint64_t services) {
      const PairPath& path = paths.at(probe.via ? std::optional(probe.via->ip) : std::nullopt);
      context_.sampler.add(probe, path, accepts_, first_probe_);
      expansion_.connections += pairs * services;
      note_other_traffic(probe);
      if (!traffic_.expects_allow()) add_evasions(probe, path);
    };
    std::vector<ServiceClass> services = services_of(traffic_, context_.port_classes, tests_of);
    if (!traffic_.expects_allow() &&
        std::ranges::any_of(std::views::values(paths), &PairPath::has_dns_responder))
      single_out_dns(traffic_, services);
    for (const ServiceClass& service : services) {
      if (traffic_.expects_allow() && !serves(pair.to, service.sample)) continue;
      if (service.sample.protocol == Protocol::icmp && !traffic_.pings(pair.from.ip.v6)) continue;
      if (is_excepted_service(pair.to, service.sample)) continue;
      Probe probe{pair.from, pair.to, service.sample};
      probe.size = traffic_.size.value_or(0);
      if (!probe.from.is_outside || !probe.to.is_outside)
        for (const Probe& each : traffic_.expects_allow()
                                     ? through_floating_addresses(probe, context_.analysis.forwarding)
                                     : std::vector{probe})
          add(each, service.size);
      for (const Via& via : traffic_.expects_allow() ? std::vector<Via>() : ways_to(probe, network_, except_))
        add({probe.from, probe.to, probe.service, via},
            via.port == service.sample.port ? service.size : std::min<std::uint64_t>(service.size, 1));
    }
  }

  /// A host that wants to get through sends from port 53, or by the gateway that DHCP does not make it use.
  void add_evasions(const Probe& probe, const PairPath& path) {
    const std::size_t number = context_.sampler.size() - 1;
    if (probe.service.protocol == Protocol::udp && path.has_dns_responder() &&
        (context_.exempts_every_port || may_have_dns_port(probe, network_))) {
      Probe from_dns = probe;
      from_dns.header.source_port = kDnsPort;
      // No rows close the gap of an OVN that exempts every port.
      if (context_.exempts_every_port || network_.desired().defaults_version >= kDnsPortGap.closed_by)
        context_.sampler.add_evasion(number, from_dns, path, accepts_, first_probe_);
      else if (std::ranges::count(expansion_.notes, kDnsPortGap.note) == 0)
        expansion_.notes.emplace_back(kDnsPortGap.note);
    }
    const auto has_unused_gateway = [&](const End& end) {
      return !end.port.empty() && !end.ip.v6 && network_.ports().at(end.port).unused_gateway;
    };
    const auto has_unused = [&](const Course& course) {
      return std::ranges::any_of(course.hosts,
                                 [](const Port* host) { return host->unused_gateway.has_value(); });
    };
    if (has_unused_gateway(probe.from) ||
        (!probe.from.ip.v6 && std::ranges::any_of(path.courses(), has_unused))) {
      Probe by_gateway = probe;
      by_gateway.uses_gateways = true;
      context_.sampler.add_evasion(number, by_gateway, path, accepts_, first_probe_);
    }
  }

  /// A denial of all TCP, UDP and echo traffic reads as a denial of everything, which it is not.
  void note_other_traffic(const Probe& probe) {
    const PortRanges all{kAllPorts};
    if (traffic_.expects_allow() || probe.service.protocol != Protocol::icmp || traffic_.tcp != all ||
        traffic_.udp != all)
      return;
    for (const Rule* const rule : context_.analysis.variants.on_other_traffic(probe))
      if (rule->table == "ACL" && rule->effect == Rule::Effect::allows && noted_.insert(rule).second)
        expansion_.notes.push_back(context_.analysis.rules.text(*rule) +
                                   " may allow another protocol or ICMP type, which checks do not cover");
  }

  const TrafficSpec& traffic_;
  const ExpansionContext& context_;
  const Network& network_;
  OutsideHosts outside_;
  std::vector<ServiceClass> services_;  ///< as all rules of the network divide them
  std::size_t first_probe_;
  std::vector<Selector> except_;
  Sampler::Accepts accepts_ = Sampler::Accepts::nothing;
  ClosedPairs* closed_pairs_ = nullptr;
  std::string services_text_;
  std::set<End> followed_targets_;
  std::set<const Rule*> noted_;
  bool has_unchanged_pairs_ = false;
  Expansion& expansion_;
};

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

bool can_connect(const End& from, const End& to, const Network& network) {
  if (from.ip.v6 != to.ip.v6) return false;
  if (!from.ip.is_link_local() && !to.ip.is_link_local()) return true;
  const auto one = network.ports().find(from.port);
  const auto other = network.ports().find(to.port);
  if (one != network.ports().end() && other != network.ports().end())
    return network.share_link(one->second.on, other->second.on);
  const auto port = one != network.ports().end() ? one : other;
  return port != network.ports().end() && (from.port.empty() ? from : to).ip.is_link_local() &&
         !network.switches().at(port->second.on).localnets.empty();
}

Expansion expand(const TrafficSpec& traffic, const ExpansionContext& context) {
  const Network& network = context.analysis.network;
  const Distinctions& distinctions = context.distinctions;
  Expansion expansion;
  std::vector<Prefix> prefixes;
  for (const auto* const texts : {&traffic.from, &traffic.to, &traffic.except})
    for (const std::string& text : *texts) {
      const Selector selector = Selector::parse(text);
      if (selector.has_host_bits())
        expansion.problems.push_back('`' + text + "` could mean a host or a network");
      if (const auto ip = Ip::parse(selector.name);
          ip && texts == &traffic.except && network.owners(*ip).size() > 1)
        expansion.problems.push_back("several ports have the address " + text +
                                     ": name the port in `except` instead");
      if (const auto prefix = prefix_in(selector);
          prefix && (selector.kind == Selector::Kind::network || texts == &traffic.except))
        prefixes.push_back(*prefix);
    }
  const std::optional<Distinctions> refined =
      prefixes.empty() ? std::nullopt : std::optional(distinctions.refined(prefixes));
  const Endpoints endpoints(network, refined ? &*refined : &distinctions, !traffic.expects_allow());
  Side from = endpoints.resolve(traffic.from, true);
  Side to = endpoints.resolve(traffic.to, false);
  leave_out(traffic, network, from, to);
  report_sides(from, to, network, expansion);
  for (const Side* const side : {&from, &to})
    for (const End& end : side->ends)
      if (!end.port.empty() && traffic.expects_allow()) expansion.ports.insert(end.port);
  if (traffic.has_connections()) {
    if (traffic.expects_allow()) require_common_family(from, to, network, expansion);
    if (traffic.expects_allow() && expansion.problems.empty())
      require_common_family(to, from, network, expansion);
    ConnectionProbes(traffic, context, expansion).add(from, to);
  }
  if (traffic.dhcp || !traffic.resolve.empty()) {
    std::erase_if(from.ends, [&](const End& end) {
      return end.port.empty() || !network.ports().at(end.port).is_assigned(end.ip);
    });
    if (from.ends.empty() && expansion.problems.empty())
      expansion.problems.emplace_back("`from` names no port that could use DHCP or DNS");
    std::set<std::string> hosts;
    for (const std::vector<End>& ends :
         group_ends(from.ends, from.ends.size() <= most_probed_singly(context), distinctions, network))
      hosts.insert(ends.front().port);
    std::vector<Probe> probes;
    for (const std::string& label : hosts)
      add_setup_probes(traffic, network.ports().at(label), context.analysis.forwarding, probes, expansion);
    for (const Probe& probe : probes) context.sampler.add(probe);
  }
  return expansion;
}

Result<Probe> single_probe(const std::string& from, const std::string& to, const Service& service,
                           std::optional<bool> v6, const Forwarding& forwarding,
                           const Distinctions& distinctions) {
  const Network& network = forwarding.network();
  // Of the endpoints with many outside hosts, only those with a name are traced.
  const auto resolve = [&](const std::string& text, bool is_source) {
    const bool is_name = Selector::parse(text).kind == Selector::Kind::workload;
    Side side = Endpoints(network, is_name ? &distinctions : nullptr, false).resolve({text}, is_source);
    const auto is_public = [](const End& end) { return end.is_outside && !end.ip.is_private(); };
    if (text == kOutsideEndpoint && std::ranges::any_of(side.ends, is_public))
      std::erase_if(side.ends, std::not_fn(is_public));
    return side;
  };
  const Side source = resolve(from, true);
  Side target = resolve(to, false);
  const auto serves = [&](const End& end) {
    return !end.translator || !network.translations_of(end.ip, service).empty();
  };
  if (std::ranges::any_of(target.ends, serves)) std::erase_if(target.ends, std::not_fn(serves));
  for (const auto& [text, side] :
       {std::pair(&from, &source), std::pair<const std::string*, const Side*>(&to, &target)}) {
    if (!side->problems.empty()) return fail(ErrorCode::not_found, side->problems.front());
    if (std::ranges::none_of(side->ends, [&](const End& end) { return end.ip.v6 == v6.value_or(end.ip.v6); }))
      return fail(ErrorCode::not_found, fmt::format("`{}` has no {} address", *text,
                                                    !v6   ? "IP"
                                                    : *v6 ? "IPv6"
                                                          : "IPv4"));
    const End& first = *side->ends.begin();
    if (const End& last = *side->ends.rbegin(); first.port != last.port && first.ip != last.ip)
      return fail(ErrorCode::not_found,
                  fmt::format("`{}` names several ports: choose one, such as `{}`", *text, first.name()));
  }
  for (const End& one : source.ends)
    for (const End& other : target.ends)
      if (std::optional<Probe> probe = probe_between({one}, {other}, network);
          probe && one.ip.v6 == v6.value_or(one.ip.v6)) {
        if (one.is_outside && other.is_outside)
          return fail(ErrorCode::not_found, "both addresses are outside of the logical networks");
        if (const End& outside = one.is_outside ? one : other;
            outside.is_outside &&
            !OutsideHosts(forwarding).may_have(outside.ip, one.is_outside ? other : one))
          return fail(ErrorCode::not_found, no_port_has(outside.ip));
        probe->service = service;
        return through_floating_addresses(*probe, forwarding).front();
      }
  return fail(ErrorCode::not_found, "FROM and TO must be different, and have addresses of one IP family");
}

}  // namespace kiln::checks

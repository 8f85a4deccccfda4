#include "checks/compare/comparison_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <numeric>
#include <string>
#include <string_view>
#include <utility>

#include "checks/paths/dns_responder.h"
#include "checks/probes/expand.h"
#include "checks/probes/limits.h"
#include "checks/probes/outside_hosts.h"

namespace kiln::checks {
namespace {

/// The paths of so many pairs are in memory at a time.
constexpr std::size_t kPairsAtOnce = 32;

/// These select one of the Versions.
struct Earlier {
  const auto& operator()(const auto& versions) const { return versions.before; }
};
struct Later {
  const auto& operator()(const auto& versions) const { return versions.after; }
};

Probe with_service(Probe probe, const Cell& cell) {
  probe.service = {cell.protocol, cell.ports->empty() ? 0 : cell.ports->front().first};
  if (probe.via && probe.via->port == 0) probe.via->port = probe.service.port;
  return probe;
}

/// Link-local addresses are left out, because they have few partners.
std::size_t count_pairs(const EndClasses& classes, const std::vector<bool>& is_near) {
  std::map<std::pair<bool, bool>, std::size_t> sources;  // by Ip::v6, and by whether they are near
  std::map<std::pair<bool, bool>, std::size_t> targets;
  for (std::size_t at = 0; at < classes.all.size(); ++at) {
    const Ip ip = classes.all[at].sample().ip;
    if (ip.is_link_local() || (at >= classes.first_overlapping && at < classes.sources)) continue;
    sources[{ip.v6, is_near[at]}] += at < classes.sources ? 1 : 0;
    ++targets[{ip.v6, is_near[at]}];
  }
  std::size_t pairs = 0;
  for (const auto& [kind, count] : sources)
    pairs += count * (targets[{kind.first, true}] + (kind.second ? targets[{kind.first, false}] : 0));
  return pairs;
}

}  // namespace

ComparisonPlan::ComparisonPlan(const Versions<const Network*>& networks, Options options)
    : networks_(networks),
      options_(std::move(options)),
      distinctions_({networks.after, networks.before}),
      ports_(match_ports(networks)),
      classes_(end_classes(networks, ports_, distinctions_)),
      after_(*networks.after, distinctions_) {
  if (networks.before == networks.after) return;
  before_.emplace(*networks.before, distinctions_);
  changed_.emplace(Versions<const Analysis*>{&before_->analysis, &after_.analysis}, options_.down,
                   options_.is_exhaustive);
}

/// Each version has a thread, because only one may use its analysis. `work` gets that, and Earlier or Later.
/// The result for the old version is empty if there is none.
template <typename Value, typename Work>
Versions<Value> ComparisonPlan::in_both_versions(const Work& work) const {
  std::future<Value> earlier;
  if (before_) earlier = std::async(std::launch::async, [&] { return work(before_->analysis, Earlier()); });
  Value later = work(after_.analysis, Later());
  return {before_ ? earlier.get() : Value(), std::move(later)};
}

bool ComparisonPlan::is_behind_own_router(const EndVersions& end, const Ip& ip) const {
  return (end.after && after_.analysis.forwarding.is_behind_own_router(*end.after, ip)) ||
         (before_ && end.before && before_->analysis.forwarding.is_behind_own_router(*end.before, ip));
}

/// The overlapping outside hosts that the rows on the way of this class tell from the other outside hosts.
std::set<std::size_t> ComparisonPlan::overlapping_for(const EndClass& each) const {
  std::set<std::size_t> found;
  if (each.sample().is_outside || each.sample().ip.is_link_local()) return found;
  std::vector<std::pair<std::size_t, Ip>> hosts;
  for (std::size_t at = 0; at < classes_.sources; ++at)
    if (const End host = classes_.all[at].sample(); host.is_outside && host.ip.v6 == each.sample().ip.v6 &&
                                                    !host.ip.is_link_local() &&
                                                    !is_behind_own_router(each.members.front(), host.ip))
      hosts.emplace_back(at, host.ip);
  const EndVersions& ends = each.members.front();
  auto signatures = in_both_versions<std::vector<std::string>>([&](const Analysis& analysis, auto version) {
    const OutsideHosts outside(analysis.forwarding, options_.is_exhaustive);
    std::vector<std::string> texts;
    texts.reserve(hosts.size());
    for (const auto& [at, ip] : hosts)
      texts.push_back(version(ends) ? outside.signature(ip, *version(ends)) : "");
    return texts;
  });
  signatures.before.resize(hosts.size());
  const auto may_have = [](const Version& version, const Ip& ip, const std::optional<End>& end) {
    return !end || OutsideHosts(version.analysis.forwarding).may_have(ip, *end);
  };
  std::set<Versions<std::string_view>> seen;
  for (std::size_t number = 0; number < hosts.size(); ++number) {
    const auto& [at, ip] = hosts[number];
    const Versions<std::string_view> signature{signatures.before[number], signatures.after[number]};
    if (seen.contains(signature) || (before_ && !may_have(*before_, ip, ends.before)) ||
        !may_have(after_, ip, ends.after))
      continue;
    seen.insert(signature);
    if (at >= classes_.first_overlapping) found.insert(at);
  }
  return found;
}

bool ComparisonPlan::is_needed(std::size_t host, std::size_t other) {
  if (host < classes_.first_overlapping || host >= classes_.sources) return true;
  const Ip ip = classes_.all[host].sample().ip;
  if (ip.v6 != classes_.all[other].sample().ip.v6 ||
      is_behind_own_router(classes_.all[other].members.front(), ip))
    return false;
  const auto [known, is_new] = overlapping_.try_emplace(other);
  if (is_new) known->second = overlapping_for(classes_.all[other]);
  return known->second.contains(host);
}

Result<> ComparisonPlan::fill(const Progress& progress) {
  const std::vector<EndClass>& all = classes_.all;
  // Only the pairs with an end near a change can differ.
  std::vector<bool> is_near;
  std::vector<std::size_t> every(all.size());
  std::iota(every.begin(), every.end(), 0);
  for (const EndClass& each : all)
    is_near.push_back(!changed_ || options_.with_matrix || each.via ||
                      std::ranges::any_of(each.members, [&](const EndVersions& end) {
                        return !end.before || end.before != end.after || changed_->may_reach(*end.before);
                      }));
  std::vector<std::size_t> near = every;
  std::erase_if(near, [&](std::size_t at) { return !is_near[at]; });
  if (count_pairs(classes_, is_near) > kMostPairs) return past_limit("pairs of endpoints", kMostPairs);
  const auto is_full = [&] { return after_.sampler.is_full() || (before_ && before_->sampler.is_full()); };
  for (std::size_t from = 0; from < classes_.sources && !is_full(); ++from) {
    // The overlapping outside hosts are many, but few of them have a partner.
    if (const std::size_t total = classes_.first_overlapping; from < total)
      progress(
          {fmt::format("chose the probes from {} of {} classes of endpoints", from, total), from, total});
    const bool is_outside = all[from].sample().is_outside;
    std::vector<Pair> pairs;
    for (const std::size_t to : is_near[from] ? every : near)
      if (!(is_outside && !all[to].via && all[to].sample().is_outside) && is_needed(from, to) &&
          is_needed(to, from))
        if (Probes probes = probes_between(all[from], all[to]); probes.before || probes.after)
          pairs.push_back({from, to, std::move(probes)});
    for (std::size_t first = 0; first < pairs.size(); first += kPairsAtOnce)
      add_cells_of_pairs(std::span(pairs).subspan(first, std::min(kPairsAtOnce, pairs.size() - first)));
  }
  if (before_) KILN_TRY(before_->sampler.choose());
  return after_.sampler.choose();
}

Result<> ComparisonPlan::add_cells(const Progress& progress) {
  const Result<> filled = before_ || options_.with_matrix ? fill(progress) : Result<>();
  if (filled) return {};
  return fail(ErrorCode::failed,
              fmt::format("the {} classes of endpoints need {}: use [[checks]] for the traffic that matters",
                          classes_.all.size() - (classes_.sources - classes_.first_overlapping),
                          filled.error().text()));
}

ComparisonPlan::Probes ComparisonPlan::probes_between(const EndClass& sources,
                                                      const EndClass& targets) const {
  const auto probe_in = [&](const std::optional<End>& from, const std::optional<End>& to,
                            const Network& network) {
    const bool exists =
        from && to && can_connect(*from, *to, network) && !(targets.via && from->ip.is_link_local());
    return exists ? std::optional(Probe{*from, *to, {}, targets.via}) : std::nullopt;
  };
  const auto is_same = [](const std::optional<End>& one, const std::optional<End>& other) {
    return one && other && one->port == other->port && (!one->port.empty() || one->ip == other->ip);
  };
  for (const EndVersions& from : sources.members)
    for (const EndVersions& to : targets.members)
      if (!is_same(from.before, to.before) && !is_same(from.after, to.after))
        return {probe_in(from.before, to.before, *networks_.before),
                probe_in(from.after, to.after, *networks_.after)};
  return {};
}

ComparisonPlan::Probes ComparisonPlan::probes_of(const Cell& cell) const {
  const auto [before, after] = probes_between(classes_.all[cell.from], classes_.all[cell.to]);
  const auto complete = [&](const Probe& probe) { return with_service(probe, cell); };
  return {before.transform(complete), after.transform(complete)};
}

void ComparisonPlan::add_cells_of_pairs(std::span<const Pair> pairs) {
  using Some = std::vector<std::optional<PairPath>>;
  Versions<Some> paths = in_both_versions<Some>([&](const Analysis& analysis, auto version) {
    Some some(pairs.size());
    for (std::size_t at = 0; at < pairs.size(); ++at)
      if (const std::optional<Probe>& probe = version(pairs[at].probes)) some[at].emplace(analysis, *probe);
    return some;
  });
  paths.before.resize(pairs.size());
  for (std::size_t at = 0; at < pairs.size(); ++at)
    add_cells_of_pair(pairs[at], {std::move(paths.before[at]), std::move(paths.after[at])});
}

void ComparisonPlan::add_cells_of_pair(const Pair& ends, Versions<std::optional<PairPath>> paths) {
  const EndClass& target = classes_.all[ends.to];
  const Probes& pair = ends.probes;
  const bool may_differ =
      changed_ && (target.via || !paths.before || !paths.after || changed_->has(*paths.before, *paths.after));
  if (!may_differ && !options_.with_matrix) return;
  if (!may_differ) paths.before.reset();
  // A change is reported only as packets have shown it, or as far as they cannot arrive.
  const Sampler::Accepts accepts = options_.is_exhaustive ? Sampler::Accepts::nothing
                                   : may_differ           ? Sampler::Accepts::denial
                                                          : Sampler::Accepts::any_result;
  const auto has_bypass = [&](const Cell& cell) {
    const auto in = [&](const std::optional<PairPath>& path, const std::optional<Probe>& probe) {
      return path && probe && path->has_dns_bypass(with_service(*probe, cell));
    };
    return cell.protocol == Protocol::udp && (in(paths.before, pair.before) || in(paths.after, pair.after));
  };
  const auto add = [&](Protocol protocol, const std::vector<PortRange>& ports) {
    const Cell& cell = cells_.emplace_back(Cell{ends.from, ends.to, &ports, protocol, may_differ});
    const bool may_evade = has_bypass(cell);
    const auto add_to = [&](Version& version, const Probe& probe, const PairPath& path) {
      Probe sent = with_service(probe, cell);
      version.sampler.add(sent, path, may_evade ? Sampler::Accepts::nothing : accepts);
      sent.header.source_port = kDnsPort;
      if (may_evade) version.sampler.add_evasion(version.cells.size(), sent, path, accepts, 0);
      version.cells.push_back(static_cast<std::uint32_t>(cells_.size() - 1));
    };
    if (before_ && pair.before && paths.before) add_to(*before_, *pair.before, *paths.before);
    if (pair.after && paths.after) add_to(after_, *pair.after, *paths.after);
  };
  if (target.via && target.via->port != 0) return add(target.protocol, target.ports);
  static const std::vector<PortRange> kOnlyDns{{kDnsPort, kDnsPort}};
  for (const Protocol protocol : {Protocol::tcp, Protocol::udp, Protocol::icmp}) {
    PortTests tests = options_.is_exhaustive ? PortTests::unknown() : PortTests();
    tests.varies_dns_source = has_bypass({ends.from, ends.to, &kOnlyDns, protocol, may_differ});
    if (paths.before) tests.add(paths.before->port_tests(protocol));
    if (paths.after) tests.add(paths.after->port_tests(protocol));
    for (const PortClass& each : port_classes_.of(protocol, tests)) add(protocol, each.ranges);
  }
}

}  // namespace kiln::checks

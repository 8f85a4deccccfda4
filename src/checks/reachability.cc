#include "checks/reachability.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/text.h"
#include "checks/affected_switches.h"
#include "checks/classes.h"
#include "checks/end_classes.h"
#include "checks/examiner.h"
#include "checks/expand.h"
#include "checks/outside_hosts.h"
#include "checks/reachability_groups.h"
#include "checks/uncompared.h"

namespace kiln::checks {
namespace {

/// The result of a cell in one version.
struct CellFinding {
  Access access = Access::none;
  std::string detail = {};  ///< which connections work if only some do, or why that is unknown
  bool arrives = false;     ///< the request, whatever becomes of the reply
  std::set<std::string> receivers = {};
};

/// A line of the configuration moves when another is inserted above it.
std::string without_places(std::string text) {
  for (std::size_t open = text.find(" ("); open != std::string::npos; open = text.find(" (", open + 1))
    if (const std::size_t close = text.find(')', open);
        close != std::string::npos && text.find(':', open) < close)
      text.erase(open, close - open + 1);
  return text;
}

/// `all` if a check that expects `allow` passes, and `none` if one that expects `deny` does.
CellFinding finding_of(const Examination& result, const std::map<std::string, std::string>& labels) {
  const Outcome& outcome = result.outcome;
  CellFinding finding{.arrives = outcome.reached >= Reached::target};
  for (const Sent& sent : outcome.attempts)
    if (sent.reached == Reached::source_again)
      finding.receivers.insert(labels.contains(sent.receiver) ? labels.at(sent.receiver) : sent.receiver);
  const auto with = [&](Access access, std::string detail) {
    finding.access = access;
    finding.detail = std::move(detail);
    return finding;
  };
  if (outcome.verdict == Verdict::unknown) return with(Access::unknown, without_places(outcome.reason));
  if (outcome.verdict == Verdict::partial) return with(Access::some, "for some backends or paths");
  if (outcome.verdict == Verdict::allow && outcome.untranslated)
    return with(Access::some, "without SNAT, the reply needs a route outside of OVN");
  for (const auto& [probe, varied] : result.variants) {
    if (varied.verdict == outcome.verdict || varied.verdict == Verdict::unknown) continue;
    const auto fields = probe.header.unusual(probe.service.protocol);
    return with(Access::some, fmt::format("depending on {}", fields.front().first));
  }
  for (const ProbeResult& variant : result.variants)
    if (variant.outcome.verdict == Verdict::unknown)
      return with(Access::unknown, without_places(variant.outcome.reason));
  if (!result.problem.empty()) return with(Access::unknown, without_places(result.problem));
  return with(outcome.verdict == Verdict::allow ? Access::all : Access::none, "");
}

class Comparison {
 public:
  Comparison(Testbed* before, Testbed& after, bool with_matrix)
      : networks_{before == nullptr ? &after.network() : &before->network(), &after.network()},
        distinctions_({networks_.after, networks_.before}),
        ports_(match_ports(networks_)),
        classes_(end_classes(networks_, ports_, distinctions_)),
        after_(after, distinctions_.source_ports(), "new"),
        services_{{Protocol::tcp, distinctions_.port_classes(Protocol::tcp, {{1, 65535}})},
                  {Protocol::udp, distinctions_.port_classes(Protocol::udp, {{1, 65535}})},
                  {Protocol::icmp, {{}}}},
        with_matrix_(with_matrix) {
    if (before != nullptr) before_.emplace(*before, distinctions_.source_ports(), "old");
    if (before != nullptr && !with_matrix) affected_.emplace(*networks_.before, *networks_.after);
  }

  Result<Reachability> run() {
    KILN_TRY(add_cells());
    Reachability result;
    result.probes = cells_.size();
    KILN_TRY_ASSIGN(findings_.after, examine(after_, &Versions<std::optional<Probe>>::after));
    KILN_TRY_ASSIGN(findings_.before,
                    before_ ? examine(*before_, &Versions<std::optional<Probe>>::before) : findings_.after);
    for (std::size_t at = 0; at < cells_.size(); ++at)
      cells_[at].access = {findings_.before[at].access, findings_.after[at].access};
    if (before_) list_changes(*before_, result);
    if (with_matrix_ && !cells_.empty()) result.matrix = make_matrix(cells_, classes_.all, *networks_.after);
    return result;
  }

 private:
  /// The cells that changed in one way, by the condition of their flows.
  using Changes = std::map<std::string, std::vector<const Cell*>>;

  bool may_differ(const EndClass& each) const {
    const auto [before, after] = each.members.front();
    return !affected_ || (before && affected_->has(*before)) || (after && affected_->has(*after));
  }

  /// The overlapping outside hosts that the rows on the way of this class tell from the other outside hosts.
  std::set<std::size_t> overlapping_for(const EndClass& each, const Versions<OutsideHosts>& outside) const {
    const EndVersions& end = each.members.front();
    std::set<std::size_t> found;
    if (each.sample().is_outside || each.sample().ip.is_link_local()) return found;
    std::set<std::string> seen;
    for (std::size_t at = 0; at < classes_.sources; ++at) {
      const End host = classes_.all[at].sample();
      if (!host.is_outside || host.ip.v6 != each.sample().ip.v6 || host.ip.is_link_local()) continue;
      if ((end.before && !outside.before.may_have(host.ip, *end.before)) ||
          (end.after && !outside.after.may_have(host.ip, *end.after)))
        continue;
      const std::string signature = (end.before ? outside.before.signature(host.ip, *end.before) : "") + ' ' +
                                    (end.after ? outside.after.signature(host.ip, *end.after) : "");
      if (seen.insert(signature).second && at >= classes_.first_overlapping) found.insert(at);
    }
    return found;
  }

  Result<> add_cells() {
    const std::vector<EndClass>& all = classes_.all;
    const Versions<OutsideHosts> outside{OutsideHosts((before_ ? *before_ : after_).forwarding()),
                                         OutsideHosts(after_.forwarding())};
    std::map<std::size_t, std::set<std::size_t>> overlapping;
    const auto is_needed = [&](std::size_t host, std::size_t other) {
      if (host < classes_.first_overlapping || host >= classes_.sources) return true;
      if (!overlapping.contains(other)) overlapping[other] = overlapping_for(all[other], outside);
      return overlapping.at(other).contains(host);
    };
    std::vector<bool> differs;
    differs.reserve(all.size());
    for (const EndClass& each : all) differs.push_back(may_differ(each));
    for (std::size_t from = 0; from < classes_.sources; ++from)
      for (std::size_t to = 0; to < all.size(); ++to) {
        if ((!differs[from] && !differs[to] && !all[to].via) ||
            (all[from].sample().is_outside && all[to].sample().is_outside && !all[to].via))
          continue;
        if (is_needed(from, to) && is_needed(to, from)) add_cells_of_pair(from, to);
        if (cells_.size() > kMostProbes)
          return fail(
              ErrorCode::failed,
              fmt::format("the {} classes of endpoints need more than {} probes, which is the limit: use "
                          "[[checks]] for the traffic that matters",
                          all.size(), kMostProbes));
      }
    return {};
  }

  Versions<std::optional<Probe>> probes_between(const EndClass& sources, const EndClass& targets) const {
    const auto probe_in = [&](const std::optional<End>& from, const std::optional<End>& to,
                              const Network& network) {
      const bool exists =
          from && to && can_connect(*from, *to, network) && !(targets.via && from->ip.is_link_local());
      return exists ? std::optional(Probe{*from, *to, {}}) : std::nullopt;
    };
    const auto is_same = [](const std::optional<End>& one, const std::optional<End>& other) {
      return one && other && one->name() == other->name();
    };
    for (const EndVersions& from : sources.members)
      for (const EndVersions& to : targets.members)
        if (!is_same(from.before, to.before) && !is_same(from.after, to.after))
          return {probe_in(from.before, to.before, *networks_.before),
                  probe_in(from.after, to.after, *networks_.after)};
    return {};
  }

  void add_cells_of_pair(std::size_t from, std::size_t to) {
    const EndClass& target = classes_.all[to];
    const Versions<std::optional<Probe>> pair = probes_between(classes_.all[from], target);
    if (!pair.before && !pair.after) return;
    const auto add = [&](const Service& service, const std::vector<PortRange>& ports) {
      Versions<std::optional<Probe>>& added = probes_.emplace_back(pair);
      for (std::optional<Probe>* const probe : {&added.before, &added.after}) {
        if (!*probe) continue;
        (*probe)->service = service;
        if (target.via)
          (*probe)->via = Via{target.via->ip, target.via->port == 0 ? service.port : target.via->port};
      }
      cells_.push_back({from, to, service.protocol, &ports});
    };
    if (target.via && target.via->port != 0)
      return add({target.protocol, target.ports.front().first}, target.ports);
    for (const auto& [protocol, ports] : services_)
      for (const PortClass& each : ports) add({protocol, each.sample}, each.ranges);
  }

  Result<std::vector<CellFinding>> examine(
      Examiner& examiner, std::optional<Probe> Versions<std::optional<Probe>>::* version) const {
    std::vector<Probe> probes;
    for (const auto& each : probes_)
      if (const std::optional<Probe>& probe = each.*version) probes.push_back(*probe);
    std::vector<CellFinding> findings(probes_.size());
    if (probes.empty()) return findings;
    KILN_TRY_ASSIGN(const std::vector<Examination> results, examiner.decide_with_variants(probes));
    std::map<std::string, std::string> labels;
    for (const auto& [before, after] : ports_)
      if (&examiner != &after_ && before != nullptr && after != nullptr) labels[before->label] = after->label;
    auto next = results.begin();
    for (std::size_t at = 0; at < probes_.size(); ++at)
      if (probes_[at].*version) findings[at] = finding_of(*next++, labels);
    return findings;
  }

  std::vector<Flow> flows_of(const Changes& changes) const {
    std::vector<Flow> flows;
    for (const auto& [condition, cells] : changes)
      for (Flow& flow : group_cells(cells, classes_.all, {networks_.after, networks_.before}))
        flows.emplace_back(std::move(flow)).condition = condition;
    return flows;
  }

  /// Leaves out the cells of further addresses whose ports have the same change with an assigned address.
  void drop_repeated(Changes& changes) const {
    std::map<std::string, std::set<std::size_t>> classes_by_name;
    for (std::size_t at = 0; at < classes_.all.size(); ++at)
      for (const std::string& name :
           classes_.all[at].is_further ? std::vector<std::string>() : classes_.all[at].names)
        classes_by_name[name].insert(at);
    const auto ordinary_classes = [&](std::size_t at) {
      std::set<std::set<std::size_t>> found;
      if (!classes_.all[at].is_further) found.insert({at});
      for (const std::string& name :
           classes_.all[at].is_further ? classes_.all[at].names : std::vector<std::string>())
        found.insert(classes_by_name[name]);
      return found;
    };
    std::set<std::tuple<std::size_t, std::size_t, const std::vector<PortRange>*>> listed;
    for (const Cell* const cell : changes[""]) listed.emplace(cell->from, cell->to, cell->ports);
    const auto is_one_port = [&](const std::set<std::size_t>& sources, const std::set<std::size_t>& targets) {
      return !sources.empty() && sources == targets && classes_.all[*sources.begin()].names.size() == 1;
    };
    const auto is_repeated = [&](const Cell* cell) {
      if (!classes_.all[cell->from].is_further && !classes_.all[cell->to].is_further) return false;
      for (const std::set<std::size_t>& sources : ordinary_classes(cell->from))
        for (const std::set<std::size_t>& targets : ordinary_classes(cell->to))
          if (!is_one_port(sources, targets) && std::ranges::none_of(sources, [&](std::size_t from) {
                return std::ranges::any_of(
                    targets, [&](std::size_t to) { return listed.contains({from, to, cell->ports}); });
              }))
            return false;
      return true;
    };
    for (auto& [condition, cells] : changes) std::erase_if(cells, is_repeated);
  }

  std::string condition_of(const Cell& cell, const std::string& detail) const {
    std::vector<std::string> parts;
    for (const std::size_t at : {cell.from, cell.to}) {
      const Ip ip = classes_.all[at].sample().ip;
      const std::string part =
          ip.is_link_local() ? "with link-local addresses" : "with the address " + ip.text();
      if (classes_.all[at].is_further && std::ranges::count(parts, part) == 0) parts.push_back(part);
    }
    if (!detail.empty()) parts.push_back(detail);
    return join(parts, "; ");
  }

  void list_changes(const Examiner& before, Reachability& result) const {
    Changes allowed;
    Changes denied;
    Changes undecided;
    Changes unlisted;
    for (std::size_t at = 0; at < cells_.size(); ++at) {
      const Cell& cell = cells_[at];
      const CellFinding& then = findings_.before[at];
      const CellFinding& now = findings_.after[at];
      const std::string condition =
          condition_of(cell, now.access == Access::unknown || then.detail.empty() ? now.detail : then.detail);
      if (then.access == Access::unknown || now.access == Access::unknown) {
        (then.detail == now.detail ? unlisted["are undecided in both versions: " + now.detail]
                                   : undecided[condition])
            .push_back(&cell);
      } else if (then.access != now.access) {
        (now.access > then.access ? allowed : denied)[condition].push_back(&cell);
      } else if (now.access == Access::some) {
        if (!std::ranges::includes(then.receivers, now.receivers)) allowed[condition].push_back(&cell);
        if (!std::ranges::includes(now.receivers, then.receivers)) denied[condition].push_back(&cell);
      } else if (now.access == Access::none && cell.protocol == Protocol::udp &&
                 then.arrives != now.arrives) {
        unlisted[now.arrives ? "now arrive, but get no reply" : "no longer arrive, and got no reply before"]
            .push_back(&cell);
      }
    }
    list_uncompared(before, allowed, denied, result);
    for (Changes* const changes : {&allowed, &denied}) drop_repeated(*changes);
    result.newly_allowed = flows_of(allowed);
    result.newly_denied = flows_of(denied);
    result.undecided = flows_of(undecided);
    for (const Flow& flow : flows_of(unlisted))
      result.not_compared.push_back(fmt::format("requests from {} to {} on {} {}", few_of(flow.from),
                                                few_of(flow.to), flow.service(), flow.condition));
  }

  static std::string few_of(const EndpointSet& endpoints) {
    constexpr std::size_t kShown = 4;
    std::vector<std::string> parts = endpoints.parts;
    parts.resize(std::min(parts.size(), kShown));
    return join(parts, ", ") + (endpoints.parts.size() > kShown ? " and others" : "");
  }

  void list_uncompared(const Examiner& before, const Changes& allowed, const Changes& denied,
                       Reachability& result) const {
    const auto pairs_in = [](const Changes& changes) {
      std::set<std::pair<std::size_t, std::size_t>> pairs;
      for (const auto& [condition, cells] : changes)
        for (const Cell* const cell : cells) pairs.emplace(cell->from, cell->to);
      return pairs;
    };
    const auto opened = pairs_in(allowed);
    const auto closed = pairs_in(denied);
    Uncompared uncompared({&before, &after_});
    uncompared.add_settings(ports_);
    std::set<std::size_t> with_changed_echo;
    for (const Cell& cell : cells_)
      if (cell.protocol == Protocol::icmp && cell.access.before != cell.access.after)
        with_changed_echo.insert(cell.from);
    for (std::size_t at = 0; at < classes_.first_overlapping; ++at)
      if (!classes_.all[at].is_further && may_differ(classes_.all[at]))
        uncompared.add_services_of_ovn(classes_.all[at].members.front(), with_changed_echo.contains(at));
    for (std::size_t at = 0; at < cells_.size(); ++at) {
      const auto& [then, now] = probes_[at];
      const Versions<const Probe*> probe{then ? &*then : nullptr, now ? &*now : nullptr};
      const std::pair pair(cells_[at].from, cells_[at].to);
      uncompared.cover(probe);
      if (findings_.before[at].access == Access::some && findings_.after[at].access == Access::some)
        uncompared.add_partial(probe);
      if (cells_[at].protocol == Protocol::icmp)
        uncompared.add_other_protocols(probe, opened.contains(pair), closed.contains(pair));
    }
    result.not_compared = uncompared.lines();
    if (!distinctions_.is_complete())
      result.not_compared.emplace_back(
          "the outside, because masks with gaps tell too many kinds of addresses apart");
  }

  Versions<const Network*> networks_;
  Distinctions distinctions_;
  std::vector<PortVersions> ports_;
  EndClasses classes_;
  Examiner after_;
  std::optional<Examiner> before_;
  std::optional<AffectedSwitches> affected_;
  std::map<Protocol, std::vector<PortClass>> services_;
  bool with_matrix_;
  std::vector<Cell> cells_;
  std::vector<Versions<std::optional<Probe>>>
      probes_;  ///< for each cell; nothing in a version without its ends
  Versions<std::vector<CellFinding>> findings_;
};

}  // namespace

Result<Reachability> compare(Testbed* before, Testbed& after, bool with_matrix) {
  return Comparison(before, after, with_matrix).run();
}

}  // namespace kiln::checks

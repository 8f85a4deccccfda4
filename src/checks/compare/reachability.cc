#include "checks/compare/reachability.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <future>
#include <iterator>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/text.h"
#include "checks/compare/comparison_plan.h"
#include "checks/compare/reachability_groups.h"
#include "checks/compare/uncompared.h"
#include "checks/packets/examiner.h"
#include "checks/paths/dns_responder.h"
#include "checks/probes/port_ranges.h"

namespace kiln::checks {
namespace {

/// A line of the configuration moves when another is inserted above it.
std::string without_places(std::string text) {
  for (std::size_t open = text.find(" ("); open != std::string::npos; open = text.find(" (", open + 1))
    if (const std::size_t close = text.find(')', open);
        close != std::string::npos && text.find(':', open) < close)
      text.erase(open, close - open + 1);
  return text;
}

/// `other` is the same placement in the other version, which may lack it.
bool works_better(const Placement& one, const Placement* other) {
  if (one.verdict == Verdict::deny || one.verdict == Verdict::unknown) return false;
  if (other == nullptr || other->verdict == Verdict::deny) return true;
  return other->verdict == Verdict::partial &&
         (one.verdict == Verdict::allow || !std::ranges::includes(other->receivers, one.receivers));
}

/// The result of a cell in one version.
struct CellFinding {
  Access access = Access::none;
  std::string detail = {};  ///< which connections work if only some do, or why that is unknown
  bool arrives = false;     ///< the request, whatever becomes of the reply
  std::set<std::string> receivers = {};
  bool has_proviso = false;  ///< for all connections that work
  std::set<std::string> assumptions = {};
  /// For an unknown access: the causes of its doubts, and the verdicts that occur.
  std::set<std::string> evidence = {};
  std::map<std::string, Placement> placements = {};  ///< by their text, if it is unknown or depends on them
  std::optional<Placement> everywhere = {};   ///< if the ordinary probe fares alike with every placement
  std::map<Header, Placement> variants = {};  ///< those with a certain verdict, if only some connections work

  /// For a placement of the other version, in which other nodes may stand for their kinds.
  const Placement* counterpart_of(const Placement& placement) const {
    if (const auto same = placements.find(placement.text); same != placements.end()) return &same->second;
    for (const auto& [text, own] : placements)
      if (own.kind == placement.kind) return &own;
    for (const auto& [text, own] : placements)
      if (own.kind == placement.unfixed_kind || own.unfixed_kind == placement.kind) return &own;
    return everywhere ? &*everywhere : nullptr;
  }
  /// True if a placement of both versions has another verdict here.
  bool differs_from(const CellFinding& other) const {
    return std::ranges::any_of(std::views::values(placements), [&](const Placement& own) {
      const Placement* const there = other.counterpart_of(own);
      return there != nullptr && there->verdict != own.verdict;
    });
  }
  bool has_same_doubt(const CellFinding& other) const {
    return evidence == other.evidence && !differs_from(other) && !other.differs_from(*this);
  }
  /// True if both versions have a certain verdict for the same variants.
  bool has_variants_of(const CellFinding& other) const {
    return !variants.empty() &&
           std::ranges::equal(std::views::keys(variants), std::views::keys(other.variants));
  }
  /// True if a backend, a placement or a variant works better here than in the other version.
  bool works_beyond(const CellFinding& other) const {
    const auto is_better = [&](const Placement& own) { return works_better(own, other.counterpart_of(own)); };
    const auto is_worse = [&](const Placement& there) {
      const Placement* const own = counterpart_of(there);
      return own != nullptr && works_better(*own, &there);
    };
    const auto is_better_variant = [&](const auto& own) {
      const auto there = other.variants.find(own.first);
      return there != other.variants.end() && works_better(own.second, &there->second);
    };
    return !std::ranges::includes(other.receivers, receivers) ||
           std::ranges::any_of(variants, is_better_variant) ||
           std::ranges::any_of(std::views::values(placements), is_better) ||
           std::ranges::any_of(std::views::values(other.placements), is_worse) ||
           (everywhere && other.everywhere && is_better(*everywhere));
  }
  /// A placement that is undecided only here, and why.
  std::optional<std::string> doubt_beyond(const CellFinding& other) const {
    const bool has_doubt =
        std::ranges::count(std::views::values(other.placements), Verdict::unknown, &Placement::verdict) > 0;
    for (const auto& [text, own] : placements) {
      const Placement* const there = other.counterpart_of(own);
      const bool is_undecided_there = there == nullptr ? has_doubt : there->verdict == Verdict::unknown;
      if (own.verdict == Verdict::unknown && !is_undecided_there)
        return fmt::format("{}: {}", text, without_places(own.doubt));
    }
    return std::nullopt;
  }
};

/// Returns why an outcome cannot be compared.
std::optional<std::string> doubt_of(const Outcome& outcome) {
  if (outcome.verdict == Verdict::unknown) return without_places(outcome.reason);
  if (outcome.proviso && outcome.proviso->hides_other_ways) return outcome.proviso->reason;
  return std::nullopt;
}

void add_evidence(const Outcome& outcome, std::set<std::string>& evidence) {
  if (const std::optional<std::string> doubt = doubt_of(outcome))
    evidence.insert(outcome.cause_of_doubt.empty() ? *doubt : without_places(outcome.cause_of_doubt));
  evidence.emplace(to_string(outcome.verdict));
  for (const Placement& placement : outcome.placements) evidence.emplace(to_string(placement.verdict));
}

/// `all` if a check that expects `allow` passes, and `none` if one that expects `deny` does.
CellFinding finding_of(const Examination& result, const std::map<std::string, std::string>& labels) {
  const Outcome& outcome = result.outcome;
  CellFinding finding{.arrives = outcome.reached >= Reached::target, .assumptions = outcome.assumptions};
  const auto relabelled = [&](const std::set<std::string>& receivers) {
    std::set<std::string> names;
    for (const std::string& one : receivers) names.insert(labels.contains(one) ? labels.at(one) : one);
    return names;
  };
  finding.receivers = relabelled(outcome.receivers());
  const auto with = [&](Access access, std::string detail) {
    finding.access = access;
    finding.detail = std::move(detail);
    return finding;
  };
  const auto with_placements = [&](Access access, std::string detail) {
    for (const Placement& placement : outcome.placements)
      (finding.placements[placement.text] = placement).receivers = relabelled(placement.receivers);
    return with(access, std::move(detail));
  };
  const auto undecided = [&](const std::string& doubt) {
    add_evidence(outcome, finding.evidence);
    for (const ProbeResult& variant : result.variants) add_evidence(variant.outcome, finding.evidence);
    finding.evidence.insert(without_places(result.problem));
    return with_placements(Access::unknown, doubt);
  };
  if (const auto doubt = doubt_of(outcome)) return undecided(*doubt);
  finding.has_proviso = outcome.proviso.has_value();
  if (outcome.verdict == Verdict::partial && outcome.placements.size() > 1)
    return with_placements(Access::some, "depending on the nodes of the ends");
  const auto everywhere = [&](std::string detail) {
    finding.everywhere.emplace("", "", "", outcome.verdict).receivers = finding.receivers;
    return with(Access::some, std::move(detail));
  };
  if (outcome.verdict == Verdict::partial) return everywhere("for some backends or paths");
  if (outcome.proviso) return with(Access::some, std::string(outcome.proviso->in_short));
  const auto works_by_itself = [](const ProbeResult& one) {
    return one.outcome.verdict != Verdict::deny && !one.outcome.proviso;
  };
  for (const auto& [probe, varied] : result.variants) {
    if ((varied.verdict == outcome.verdict && !varied.proviso) || doubt_of(varied)) continue;
    finding.has_proviso = !works_by_itself(result) && std::ranges::none_of(result.variants, works_by_itself);
    const auto fields = probe.header.unusual(probe.service.protocol);
    std::string detail = fmt::format("depending on {}", fields.front().first);
    if (finding.has_proviso && varied.proviso) detail += fmt::format("; {}", varied.proviso->in_short);
    for (const auto& [each, fate] : result.variants)
      if (!doubt_of(fate))
        finding.variants.try_emplace(each.header, "", "", "", fate.verdict).first->second.receivers =
            relabelled(fate.receivers());
    return everywhere(std::move(detail));
  }
  for (const ProbeResult& variant : result.variants)
    if (const auto doubt = doubt_of(variant.outcome)) return undecided(*doubt);
  if (!result.problem.empty()) return undecided(without_places(result.problem));
  return with(outcome.verdict == Verdict::allow ? Access::all : Access::none, "");
}

/// Sends the probes of a plan, and sorts their results.
class Evaluation {
 public:
  explicit Evaluation(ComparisonPlan& plan)
      : plan_(plan), networks_(plan.networks()), classes_(plan.classes()), cells_(plan.cells()) {}

  Result<Reachability> run(Testbed* before, Testbed& after, bool with_matrix,
                           const Comparison::Work& on_before, const Comparison::Work& on_after) {
    Reachability result;
    after.expect(plan_.after().sampler.ports());
    if (plan_.before() != nullptr) before->expect(plan_.before()->sampler.ports());
    std::future<Result<Findings>> earlier = std::async(std::launch::async, [&]() -> Result<Findings> {
      if (on_before) KILN_TRY(on_before());
      return plan_.before() == nullptr ? Findings()
                                       : examine(*plan_.before(), *before, &Versions<Access>::before);
    });
    if (on_after) KILN_TRY(on_after());
    KILN_TRY_ASSIGN(findings_.after, examine(plan_.after(), after, &Versions<Access>::after));
    if (plan_.before() != nullptr) after.progress()("waiting for the probes through the old network");
    KILN_TRY_ASSIGN(findings_.before, earlier.get());
    result.probes = std::max(findings_.before.size(), findings_.after.size());
    for (auto& [cell, finding] : findings_.after) result.assumptions.merge(finding.assumptions);
    for (Cell& cell : cells_)
      if (!cell.may_differ) cell.access.before = cell.access.after;
    if (before != nullptr) KILN_TRY(list_changes({before, &after}, result));
    if (with_matrix && !cells_.empty()) result.matrix = make_matrix(cells_, classes_.all, *networks_.after);
    return result;
  }

 private:
  /// The cells that changed in one way, by the condition of their flows.
  using Changes = std::map<std::string, std::vector<const Cell*>>;
  using Findings = std::map<std::size_t, CellFinding>;  ///< of the cells whose probes were sent

  /// Sets the access of the cells in one version.
  Result<Findings> examine(ComparisonPlan::Version& version, Testbed& testbed,
                           Access Versions<Access>::* access) {
    const bool is_old = access == &Versions<Access>::before;
    Examiner examiner(testbed, version.analysis, plan_.distinctions());
    examiner.vary_undecided_probes();
    KILN_TRY_ASSIGN(const auto results, version.sampler.run(examiner));
    for (std::size_t number = 0; number < version.cells.size(); ++number)
      if (version.sampler.assumed(number) == Sampler::Assumed::allowed)
        cells_[version.cells[number]].access.*access = Access::all;
    std::map<std::string, std::string> labels;
    for (const auto& [before, after] : plan_.ports())
      if (is_old && before != nullptr && after != nullptr) labels[before->label] = after->label;
    Findings findings;
    for (const auto& [number, result] : results) {
      const std::size_t at = version.cells[number];
      cells_[at].access.*access = (findings[at] = finding_of(result, labels)).access;
    }
    return findings;
  }

  Versions<CellFinding> findings_of(std::size_t at) const {
    const auto find = [&](const Findings& findings, Access access) {
      const auto found = findings.find(at);
      return found == findings.end() ? CellFinding{access} : found->second;
    };
    const CellFinding now = find(findings_.after, cells_[at].access.after);
    return {cells_[at].may_differ ? find(findings_.before, cells_[at].access.before) : now, now};
  }

  std::vector<Flow> flows_of(const Changes& changes) const {
    std::vector<Flow> flows;
    for (const auto& [condition, cells] : changes)
      for (Flow& flow : group_cells(cells, classes_.all, {networks_.after, networks_.before}))
        flows.emplace_back(std::move(flow)).condition = condition;
    return flows;
  }

  /// Leaves out the traffic of further addresses whose ports have the same change with an assigned address.
  void drop_repeated(Changes& changes) {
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
    const auto ports_of = [](const Cell& cell) {
      return cell.ports->empty() ? PortRanges{kAllPorts} : *cell.ports;
    };
    std::map<std::tuple<std::size_t, std::size_t, Protocol>, PortRanges> listed;
    for (const Cell* const cell : changes[""])
      std::ranges::copy(ports_of(*cell), std::back_inserter(listed[{cell->from, cell->to, cell->protocol}]));
    const auto is_one_port = [&](const std::set<std::size_t>& sources, const std::set<std::size_t>& targets) {
      return !sources.empty() && sources == targets && classes_.all[*sources.begin()].names.size() == 1;
    };
    const auto unlisted_ports = [&](const Cell& cell) {
      PortRanges unlisted;
      for (const std::set<std::size_t>& sources : ordinary_classes(cell.from))
        for (const std::set<std::size_t>& targets : ordinary_classes(cell.to)) {
          PortRanges rest = is_one_port(sources, targets) ? PortRanges() : ports_of(cell);
          for (const std::size_t from : sources)
            for (const std::size_t to : targets) rest = difference(rest, listed[{from, to, cell.protocol}]);
          unlisted.insert(unlisted.end(), rest.begin(), rest.end());
        }
      return merged(unlisted);
    };
    for (auto& [condition, cells] : changes) {
      for (const Cell*& cell : cells) {
        if (!classes_.all[cell->from].is_further && !classes_.all[cell->to].is_further) continue;
        auto& [rest, ports] = remainders_.emplace_back(*cell, unlisted_ports(*cell));
        if (cell->protocol != Protocol::icmp) rest.ports = &ports;
        cell = ports.empty() ? nullptr : &rest;
      }
      std::erase(cells, nullptr);
    }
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

  Result<> list_changes(const Versions<Testbed*>& testbeds, Reachability& result) {
    Changes allowed;
    Changes denied;
    Changes undecided;
    Changes unlisted;
    for (std::size_t at = 0; at < cells_.size(); ++at) {
      const Cell& cell = cells_[at];
      if (cell.access.before == cell.access.after && !findings_.before.contains(at) &&
          !findings_.after.contains(at))
        continue;
      const auto [then, now] = findings_of(at);
      const bool ends_proviso = then.has_proviso && !now.has_proviso && now.access != Access::none;
      const bool starts_proviso = now.has_proviso && !then.has_proviso && then.access != Access::unknown;
      const bool shows_now =
          now.access == Access::unknown || then.detail.empty() || ends_proviso || starts_proviso;
      const std::string condition = condition_of(cell, shows_now ? now.detail : then.detail);
      if (then.access == Access::unknown || now.access == Access::unknown) {
        (then.has_same_doubt(now) ? unlisted["are undecided in both versions: " + now.detail]
                                  : undecided[condition])
            .push_back(&cell);
      } else if (then.access != now.access) {
        (now.access > then.access ? allowed : denied)[condition].push_back(&cell);
      } else if (now.access == Access::some) {
        if (ends_proviso || now.works_beyond(then)) allowed[condition].push_back(&cell);
        if (starts_proviso || then.works_beyond(now)) denied[condition].push_back(&cell);
        if (const auto text = now.doubt_beyond(then))
          undecided[condition_of(cell, "it is now undecided with " + *text)].push_back(&cell);
        else if (const auto earlier = then.doubt_beyond(now))
          undecided[condition_of(cell, "it was undecided with " + *earlier)].push_back(&cell);
      } else if (now.access == Access::none && cell.protocol == Protocol::udp &&
                 then.arrives != now.arrives) {
        unlisted[now.arrives ? "now arrive, but get no reply" : "no longer arrive, and got no reply before"]
            .push_back(&cell);
      }
    }
    if (const ComparisonPlan::Version* const before = plan_.before()) {
      Uncompared uncompared = find_uncompared(before->analysis, allowed, denied, unlisted);
      KILN_TRY(ping_routers(testbeds, uncompared));
      if (exempts_every_port(testbeds.after->version())) uncompared.add_dns_exemptions(plan_.ports());
      result.not_compared = uncompared.lines();
    }
    if (!plan_.distinctions().is_complete())
      result.not_compared.emplace_back(
          "the outside, because masks with gaps tell too many kinds of addresses apart");
    for (Changes* const changes : {&allowed, &denied}) drop_repeated(*changes);
    result.newly_allowed = flows_of(allowed);
    result.newly_denied = flows_of(denied);
    result.undecided = flows_of(undecided);
    for (const Flow& flow : flows_of(unlisted))
      result.not_compared.push_back(fmt::format("requests from {} to {} on {} {}", few_of(flow.from),
                                                few_of(flow.to), flow.service(), flow.condition));
    return {};
  }

  Result<> ping_routers(const Versions<Testbed*>& testbeds, Uncompared& uncompared) {
    const Versions<std::vector<Probe>>& echoes = uncompared.echoes();
    if (echoes.after.empty()) return {};
    Examiner earlier(*testbeds.before, plan_.before()->analysis, plan_.distinctions());
    Examiner later(*testbeds.after, plan_.after().analysis, plan_.distinctions());
    KILN_TRY_ASSIGN(const std::vector<Outcome> then, earlier.decide(echoes.before));
    KILN_TRY_ASSIGN(const std::vector<Outcome> now, later.decide(echoes.after));
    for (std::size_t at = 0; at < now.size(); ++at)
      if (then[at].verdict != now[at].verdict || then[at].proviso != now[at].proviso || doubt_of(now[at]))
        uncompared.add_changed_echo(echoes.after[at].from);
    return {};
  }

  static std::string few_of(const EndpointSet& endpoints) {
    constexpr std::size_t kShown = 4;
    std::vector<std::string> parts = endpoints.parts;
    parts.resize(std::min(parts.size(), kShown));
    return join(parts, ", ") + (endpoints.parts.size() > kShown ? " and others" : "");
  }

  Uncompared find_uncompared(const Analysis& before, const Changes& allowed, const Changes& denied,
                             Changes& unlisted) const {
    const auto pairs_in = [](const Changes& changes) {
      std::set<std::pair<std::size_t, std::size_t>> pairs;
      for (const auto& [condition, cells] : changes)
        for (const Cell* const cell : cells) pairs.emplace(cell->from, cell->to);
      return pairs;
    };
    const auto opened = pairs_in(allowed);
    const auto closed = pairs_in(denied);
    Uncompared uncompared({&before, &plan_.after().analysis});
    uncompared.add_settings(plan_.ports());
    std::set<std::size_t> with_changed_echo;
    for (const Cell& cell : cells_)
      if (cell.protocol == Protocol::icmp && cell.access.before != cell.access.after)
        with_changed_echo.insert(cell.from);
    for (std::size_t at = 0; at < classes_.first_overlapping; ++at)
      if (!classes_.all[at].is_further && plan_.changed()->is_near(classes_.all[at].members.front()))
        uncompared.add_services_of_ovn(classes_.all[at].members.front(), with_changed_echo.contains(at));
    for (std::size_t at = 0; at < cells_.size(); ++at) {
      if (!cells_[at].may_differ) continue;
      const auto [then, now] = plan_.probes_of(cells_[at]);
      const Versions<const Probe*> probe{then ? &*then : nullptr, now ? &*now : nullptr};
      const std::pair pair(cells_[at].from, cells_[at].to);
      uncompared.cover(probe);
      if (cells_[at].access == Versions<Access>{Access::some, Access::some}) {
        const Versions<CellFinding> found = findings_of(at);
        const std::string rules =
            uncompared.unprobed_rules_of(probe, found.after.has_variants_of(found.before));
        if (!rules.empty())
          unlisted["are partly allowed in both versions, and depend on " + rules].push_back(&cells_[at]);
      }
      if (cells_[at].protocol != Protocol::icmp) continue;
      uncompared.add_other_protocols(probe, opened.contains(pair), closed.contains(pair));
      if (then && now && !with_changed_echo.contains(pair.first) && !classes_.all[pair.first].is_further)
        uncompared.add_routers_on_way(probe, *plan_.changed());
    }
    return uncompared;
  }

  ComparisonPlan& plan_;
  Versions<const Network*> networks_;
  const EndClasses& classes_;
  std::vector<Cell>& cells_;
  Versions<Findings> findings_;
  std::deque<std::pair<Cell, PortRanges>> remainders_;  ///< what drop_repeated() has left of some cells
};

}  // namespace

Result<> Comparison::make_plan() {
  const Versions<const Network*> networks{&(before_ == nullptr ? after_ : before_)->network(),
                                          &after_->network()};
  if (plan_ && plan_->networks() == networks) return {};
  plan_.reset();
  plan_ = std::make_shared<ComparisonPlan>(
      networks, ComparisonPlan::Options{with_matrix_, after_->is_exhaustive(), after_->down()});
  return plan_->add_cells(after_->progress());
}

Result<Comparison> Comparison::prepare(Testbed* before, Testbed& after, bool with_matrix) {
  Comparison comparison(before, after, with_matrix);
  KILN_TRY(comparison.make_plan());
  return comparison;
}

Result<Reachability> Comparison::run(const Work& on_before, const Work& on_after) {
  std::future<Result<>> earlier = std::async(std::launch::async, [&] {
    return before_ == nullptr || before_ == after_ ? Result<>() : before_->start();
  });
  KILN_TRY(after_->start());
  KILN_TRY(earlier.get());
  KILN_TRY(make_plan());
  return Evaluation(*std::exchange(plan_, nullptr)).run(before_, *after_, with_matrix_, on_before, on_after);
}

}  // namespace kiln::checks

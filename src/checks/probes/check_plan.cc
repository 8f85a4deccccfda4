#include "checks/probes/check_plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "checks/paths/dns_responder.h"
#include "checks/probes/endpoints.h"
#include "checks/probes/limits.h"

namespace kiln::checks {

/// Link-local addresses are left out, because they have few partners.
Result<> CheckPlan::count_pairs(const std::vector<CheckSpec>& checks) const {
  using Counts = std::map<bool, std::size_t>;  // by Ip::v6
  std::map<std::tuple<std::vector<std::string>, bool, bool>, Counts> known;
  const auto classes_of = [&](const std::vector<std::string>& texts, bool is_denial, bool is_source) {
    const auto [found, is_new] = known.try_emplace({texts, is_denial, is_source});
    if (!is_new) return found->second;
    const Side side = Endpoints(analysis_.network, &distinctions_, is_denial).resolve(texts, is_source);
    std::set<std::size_t> seen;
    for (const End& end : side.ends)
      if (!end.ip.is_link_local() &&
          (end.port.empty() || seen.insert(distinctions_.class_of(end, analysis_.network)).second))
        ++found->second[end.ip.v6];
    return found->second;
  };
  std::size_t pairs = 0;
  for (const CheckSpec& check : checks) {
    const TrafficSpec traffic = traffic_of(check);
    Counts targets = classes_of(traffic.to, !traffic.expects_allow(), false);
    for (const auto& [v6, sources] : classes_of(traffic.from, !traffic.expects_allow(), true))
      pairs += sources * targets[v6];
    if (pairs > kMostPairs) return past_limit("pairs of endpoints", kMostPairs);
  }
  return {};
}

Result<> CheckPlan::add(const std::vector<CheckSpec>& checks, const Testbed& testbed,
                        bool has_all_port_classes) {
  KILN_TRY(count_pairs(checks));
  // A network builds its indexes on demand, so two threads cannot share one.
  std::optional<Network> later;
  std::optional<Analysis> later_analysis;
  std::optional<ChangedPaths> changed;
  if (later_ != nullptr)
    changed.emplace(Versions<const Analysis*>{&analysis_, &later_analysis.emplace(later.emplace(
                                                              later_->tables(), later_->desired()))},
                    testbed.down(), testbed.is_exhaustive());
  const ExpansionContext context{analysis_,
                                 distinctions_,
                                 port_classes_,
                                 sampler_,
                                 checks.size(),
                                 testbed.is_exhaustive(),
                                 changed ? &*changed : nullptr,
                                 has_all_port_classes,
                                 exempts_every_port(testbed.version()),
                                 closed_pairs_ ? &*closed_pairs_ : nullptr};
  for (std::size_t at = 0; at < checks.size() && !sampler_.is_full(); ++at) {
    testbed.progress()(
        {fmt::format("chose the probes for {} of {} checks", at, checks.size()), at, checks.size()});
    expansions_.push_back(expand(traffic_of(checks[at]), context));
    ends_.push_back(sampler_.size());
  }
  return sampler_.choose();
}

Result<std::unique_ptr<CheckPlan>> CheckPlan::make(const std::vector<CheckSpec>& checks,
                                                   const Testbed& testbed, const Network* later) {
  const Network& network = testbed.network();
  std::unique_ptr<CheckPlan> plan(new CheckPlan(network, later, Distinctions({&network})));
  plan->closed_pairs_.emplace(plan->analysis_);
  return filled(std::move(plan), checks, testbed, false);
}

Result<std::unique_ptr<CheckPlan>> CheckPlan::with_every_pair(const std::vector<CheckSpec>& checks,
                                                              const Testbed& testbed) const {
  const Network& network = testbed.network();
  return filled(std::unique_ptr<CheckPlan>(new CheckPlan(network, later_, Distinctions({&network}))), checks,
                testbed, false);
}

Result<std::unique_ptr<CheckPlan>> CheckPlan::make(const std::vector<CheckSpec>& checks,
                                                   const Testbed& testbed, Distinctions distinctions) {
  return filled(
      std::unique_ptr<CheckPlan>(new CheckPlan(testbed.network(), nullptr, std::move(distinctions))), checks,
      testbed, true);
}

std::vector<Probe> CheckPlan::probes_of(std::size_t check) const {
  std::vector<Probe> probes;
  for (std::size_t at = check == 0 ? 0 : ends_[check - 1]; at < ends_[check]; ++at) {
    probes.push_back(sampler_.probe_at(at));
    std::ranges::move(sampler_.evasions_of(at), std::back_inserter(probes));
  }
  return probes;
}

Result<std::unique_ptr<CheckPlan>> CheckPlan::filled(std::unique_ptr<CheckPlan> plan,
                                                     const std::vector<CheckSpec>& checks,
                                                     const Testbed& testbed, bool has_all_port_classes) {
  if (const Result<> fits = plan->add(checks, testbed, has_all_port_classes); !fits)
    return fail(ErrorCode::failed,
                "the checks need " + fits.error().text() +
                    ": narrow them, or run some at a time with `kiln test --check PATTERN`");
  return plan;
}

Result<std::vector<std::vector<Examination>>> CheckPlan::run(Examiner& examiner) {
  KILN_TRY_ASSIGN(auto examined, sampler_.run(examiner));
  std::vector<std::vector<Examination>> results(ends_.size());
  while (!examined.empty()) {
    auto first = examined.extract(examined.begin());
    const auto check = std::ranges::upper_bound(ends_, first.key()) - ends_.begin();
    results[static_cast<std::size_t>(check)].push_back(std::move(first.mapped()));
  }
  return results;
}

}  // namespace kiln::checks

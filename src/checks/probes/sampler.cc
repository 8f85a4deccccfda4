#include "checks/probes/sampler.h"

#include <algorithm>
#include <set>
#include <utility>

#include "checks/paths/dns_responder.h"
#include "checks/paths/passages.h"
#include "checks/probes/limits.h"
#include "checks/probes/variants.h"

namespace kiln::checks {
namespace {

bool works_entirely(const Examination& result) {
  const auto is_allowed = [](const ProbeResult& one) { return one.outcome.is_allowed_outright(); };
  return is_allowed(result) && result.problem.empty() && std::ranges::all_of(result.variants, is_allowed);
}

bool has_not_arrived(const ProbeResult& result) {
  return result.outcome.verdict == Verdict::deny && result.outcome.reached < Reached::target;
}

/// A request that returns to its sender can look like the reply to itself, if a variant makes its two ports
/// equal. Connection tracking then lets it pass a drop which the rows make certain.
bool may_pass_as_reply(const Probe& probe, const Course& course, const Variants& variants) {
  return probe.service.protocol != Protocol::icmp &&
         std::ranges::count(course.hosts, probe.from.port, &Port::label) > 0 && variants.may_vary(probe);
}

}  // namespace

Cover::Fact Sampler::fact(Kind kind, std::size_t first, std::size_t second, std::size_t third) {
  const auto [known, is_new] = facts_.try_emplace({static_cast<std::size_t>(kind), first, second, third},
                                                  static_cast<Cover::Fact>(facts_.size()));
  if (is_new) kinds_.push_back(kind);
  return known->second;
}

std::uint32_t Sampler::number_of(const End& end) {
  const auto [known, is_new] = end_numbers_.try_emplace(end, static_cast<std::uint32_t>(ends_.size()));
  if (is_new) ends_.push_back(&known->first);
  return known->second;
}

/// Equal for the services of one protocol whose classes on their paths begin with the same port. Never 0.
std::size_t Sampler::service_class(const Service& service, const PairPath& path) {
  std::size_t first = 0;
  for (const PortClass& each : port_classes_.of(service.protocol, path.port_tests(service.protocol)))
    for (const PortRange& range : each.ranges)
      if (range.first <= service.port && service.port <= range.last)
        first = static_cast<std::size_t>(each.sample);
  return 1 + (first << 2U | static_cast<std::size_t>(service.protocol));
}

void Sampler::note_closed(const Course& course) {
  for (const network::Row* const row : course.rows) {
    if (course.datapaths.contains(row->uuid)) closure_.datapaths.insert(row->uuid);
    closure_.reaches_host =
        closure_.reaches_host || (std::ranges::count(course.hosts, row->uuid, &Port::uuid) > 0);
  }
  for (const Ending& ending : course.endings) closure_.ends.insert(ending.on);
}

/// Returns nothing if the request may arrive, or if the result may be undecided.
std::optional<std::vector<Sampler::Facts>> Sampler::endings_by_first_hop(const Probe& probe,
                                                                         const PairPath& path) {
  const std::size_t source = number_of(probe.from);
  const std::size_t service = service_class(probe.service, path);
  const auto number_of_ending = [&](const Ending& ending) {
    return endings_.try_emplace(ending, endings_.size()).first->second;
  };
  const auto tests_services = [&](const Uuid& datapath) { return analysis_.rules.tests_services(datapath); };
  std::vector<Facts> all(path.courses().size());
  for (std::size_t at = 0; at < all.size(); ++at) {
    const Course& of_any_service = path.courses()[at];
    // A rule may drop the packet before it reaches the dead end, so each source and service tries it.
    if (!path.may_arrive(at)) {
      const std::size_t tried = std::ranges::any_of(of_any_service.datapaths, tests_services) ? service : 0;
      for (const Ending& ending : of_any_service.endings)
        all[at].push_back(fact(Kind::dead_end, number_of_ending(ending), source, tried));
      note_closed(of_any_service);
      continue;
    }
    const Course course = analysis_.forwarding.follow(probe, of_any_service.hop, Packets::with_any_header);
    if (!course.is_closed() || !analysis_.unsupported.on(course, probe).empty() ||
        may_pass_as_reply(probe, course, analysis_.variants) ||
        analysis_.anywhere.meets_other_rule(probe, course) ||
        (may_have_dns_port(probe, analysis_.network) && path.port_tests(Protocol::udp).varies_dns_source))
      return std::nullopt;
    note_closed(course);
    // A load balancer can depend on the service too.
    const bool is_alike = of_any_service.destinations.size() == 1;
    for (const Ending& ending : course.endings)
      all[at].push_back(
          fact(Kind::drop, number_of_ending(ending), is_alike && !tests_services(ending.on) ? 0 : service,
               (static_cast<std::size_t>(probe.header.source_port) * 2) + (probe.from.ip.v6 ? 1 : 0)));
  }
  return all;
}

Sampler::Facts Sampler::facts_of_denial(const Probe& probe, const PairPath& path, std::size_t group) {
  const std::optional<std::vector<Facts>> endings = endings_by_first_hop(probe, path);
  if (!endings) return {};
  Facts facts{fact(Kind::source, number_of(probe.from)), fact(Kind::target, number_of(probe.to)),
              fact(Kind::group, group)};
  for (const Facts& some : *endings) facts.insert(facts.end(), some.begin(), some.end());
  return facts;
}

Sampler::Facts Sampler::facts_of_success(const Probe& probe) {
  Facts facts;
  for (std::string& passage : passages_of(probe, analysis_))
    facts.push_back(
        fact(Kind::passage, passages_.try_emplace(std::move(passage), passages_.size()).first->second));
  if (facts.empty()) return facts;
  facts.push_back(fact(Kind::working_source, number_of(probe.from)));
  facts.push_back(fact(Kind::working_target, number_of(probe.to),
                       static_cast<std::size_t>(probe.service.protocol),
                       static_cast<std::size_t>(probe.service.port)));
  return facts;
}

void Sampler::add(const Probe& probe) {
  closure_.is_closed = false;
  always_sent_.emplace_hint(always_sent_.end(), size(), probe);
  entries_.emplace_back();
  cover_.add({});
}

void Sampler::add(const Probe& probe, const PairPath& path, Accepts accepts, std::size_t group) {
  if (accepts == Accepts::nothing || probe.size != 0 || probe.uses_gateways) return add(probe);
  Facts facts = facts_of_denial(probe, path, group);
  const bool is_denied = !facts.empty();
  if (!is_denied && accepts == Accepts::any_result) facts = facts_of_success(probe);
  Outcome expected;
  expected.reached = is_denied ? Reached::network : Reached::source_again;
  if (facts.empty() || !analysis_.overlaps.suspect(probe, expected).empty()) return add(probe);
  cover_.add(facts);
  const Via via = probe.destination();
  entries_.push_back({number_of(probe.from), number_of(probe.to), probe.via ? number_of({"", via.ip}) : 0,
                      static_cast<std::uint16_t>(via.port),
                      static_cast<std::uint16_t>(probe.header.source_port),
                      is_denied ? Assumed::denied : Assumed::allowed, probe.via.has_value(), probe.service});
}

void Sampler::add_evasion(std::size_t number, const Probe& probe, const PairPath& path, Accepts accepts,
                          std::size_t group) {
  if (always_sent_.contains(number))
    evasions_[number].push_back(probe);
  else
    add(probe, path, accepts, group);
}

std::vector<Probe> Sampler::evasions_of(std::size_t number) const {
  const auto found = evasions_.find(number);
  return found == evasions_.end() ? std::vector<Probe>() : found->second;
}

Probe Sampler::probe_at(std::size_t number) const {
  const Entry& entry = entries_[number];
  if (entry.assumed == Assumed::nothing) return always_sent_.at(number);
  return {*ends_[entry.from],
          *ends_[entry.to],
          entry.service,
          entry.has_via ? std::optional(Via{ends_[entry.via]->ip, entry.via_port}) : std::nullopt,
          {.source_port = entry.source_port}};
}

/// An outside host can send to every router, and needs only those whose endings it is to confirm.
Probe Sampler::narrowed(const Cover::Choice& choice) {
  Probe probe = probe_at(choice.item);
  if (choice.is_whole || !probe.from.is_outside || assumed(choice.item) != Assumed::denied) return probe;
  const PairPath path(analysis_, probe);
  const std::vector<Facts> endings = endings_by_first_hop(probe, path).value_or(std::vector<Facts>());
  const auto is_chosen = [&](Cover::Fact one) { return std::ranges::count(choice.facts, one) > 0; };
  for (std::size_t at = 0; at < endings.size(); ++at)
    if (path.may_arrive(at) || std::ranges::any_of(endings[at], is_chosen)) probe.first_hops.push_back(at);
  if (probe.first_hops.empty() && !endings.empty()) probe.first_hops = {0};
  if (probe.first_hops.size() == endings.size()) probe.first_hops.clear();
  return probe;
}

/// OVN may ignore a rule, or read it differently, while another rule drops this one probe. So a rule that
/// kiln has not generated stands for other probes only after a trace has shown it at work.
Result<bool> Sampler::shows_its_drops(const Examination& result, bool may_trace, Examiner& examiner) {
  const std::vector<Course> courses = analysis_.forwarding.follow(result.probe, Packets::with_any_header);
  for (std::size_t at = 0; at < courses.size(); ++at)
    for (const Ending& ending : courses[at].endings) {
      const auto rule = analysis_.rules.all().find(ending.row);
      if (rule == analysis_.rules.all().end() || seen_dropping_.contains({ending.on, ending.row})) continue;
      const Hop named = analysis_.network.name_of(rule->second.table, ending.row);
      if (!named.origin.empty()) continue;
      if (!may_trace) return false;
      Outcome traced = result.outcome;
      traced.first_hop = at;
      traced.path.reset();
      KILN_TRY(examiner.explain(result.probe, traced));
      if (traced.path.value_or(Path{}).decided_by.value_or(Hop{}).resource != named.resource) return false;
      seen_dropping_.emplace(ending.on, ending.row);
    }
  return true;
}

Result<> Sampler::learn(const Cover::Choice& choice, const Examination& result, Examiner& examiner) {
  const Probe& probe = result.probe;
  if (probe.first_hops.empty()) cover_.finish(choice.item);
  if (assumed(choice.item) == Assumed::allowed && works_entirely(result)) cover_.confirm(choice.facts);
  if (assumed(choice.item) != Assumed::denied) return {};
  if (!has_not_arrived(result) || !std::ranges::all_of(result.variants, has_not_arrived)) {
    cover_.finish(choice.item);
    const Probe whole = probe_at(choice.item);
    for (const Facts& facts :
         endings_by_first_hop(whole, PairPath(analysis_, whole)).value_or(std::vector<Facts>()))
      cover_.refute(facts);
    return {};
  }
  // A request that was never sent shows nothing about the switches and routers behind the first.
  const auto ends_at_once = [&](const Course& course) {
    return result.outcome.reached == Reached::source &&
           std::ranges::count(course.endings, course.hop.on, &Ending::on) == std::ssize(course.endings);
  };
  if (result.outcome.reached != Reached::network &&
      !std::ranges::all_of(analysis_.forwarding.follow(probe), ends_at_once))
    return {};
  const auto is_drop = [&](Cover::Fact one) { return kinds_[one] == Kind::drop; };
  Facts shown = choice.facts;
  if (std::ranges::any_of(shown, is_drop)) {
    KILN_TRY_ASSIGN(const bool is_shown, shows_its_drops(result, !choice.is_whole, examiner));
    if (!is_shown) std::erase_if(shown, is_drop);
  }
  cover_.confirm(shown);
  return {};
}

bool Sampler::is_full() const {
  return always_sent_.size() > kMostProbes || size() > kMostCandidates;
}

Result<> Sampler::choose() {
  if (size() > kMostCandidates) return past_limit("combinations of endpoints and ports", kMostCandidates);
  choices_ = cover_.next();
  if (choices_.size() > kMostProbes) return past_limit("probes", kMostProbes);
  for (const Cover::Choice& choice : choices_) {
    const Probe probe = probe_at(choice.item);
    ports_.insert({probe.from.port, probe.to.port});
  }
  ports_.erase("");
  return ports_.size() > kMostProbedPorts ? past_limit("different ports", kMostProbedPorts) : Result<>();
}

Result<std::map<std::size_t, Examination>> Sampler::run(Examiner& examiner) {
  std::map<std::size_t, Examination> results;
  for (; !choices_.empty(); choices_ = cover_.next()) {
    std::vector<Probe> probes;
    probes.reserve(choices_.size());
    std::map<std::size_t, std::vector<Probe>> evasions;
    for (const Cover::Choice& choice : choices_) {
      if (evasions_.contains(choice.item)) evasions[probes.size()] = evasions_.at(choice.item);
      probes.push_back(narrowed(choice));
    }
    KILN_TRY_ASSIGN(std::vector<Examination> examined, examiner.decide_with_variants(probes, evasions));
    for (std::size_t at = 0; at < choices_.size(); ++at) {
      KILN_TRY(learn(choices_[at], examined[at], examiner));
      results.insert_or_assign(choices_[at].item, std::move(examined[at]));
    }
  }
  return results;
}

}  // namespace kiln::checks

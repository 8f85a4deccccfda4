#include "checks/guard.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "checks/compare/correspondence.h"
#include "checks/probes/check_plan.h"
#include "checks/probes/endpoints.h"
#include "checks/run.h"
#include "checks/testbed/deployment.h"

namespace kiln::checks {
namespace {

/// The rows that the connections of a check pass, and the ports that it is about.
std::set<Uuid> rows_needed_by(CheckPlan& plan, std::size_t check) {
  const Analysis& analysis = plan.analysis();
  std::set<Uuid> rows;
  for (const std::string& label : plan.expansion(check).ports)
    rows.insert(analysis.network.ports().at(label).uuid);
  for (const Probe& probe : plan.probes_of(check))
    for (const Course& course :
         probe.is_unicast() ? analysis.forwarding.follow(probe) : std::vector<Course>()) {
      if (course.is_closed()) continue;
      rows.insert(course.datapaths.begin(), course.datapaths.end());
      for (const network::Row* row : course.rows) rows.insert(row->uuid);
    }
  return rows;
}

class CheckGuard {
 public:
  CheckGuard(const Desired& desired, const engine::GuardedChange& change, const Versions<Testbed*>& testbeds)
      : desired_(desired), change_(change), testbeds_(testbeds) {}

  Result<engine::Breakages> run() && {
    if (!change_.losses.empty()) {
      KILN_TRY(add_needed_losses(*testbeds_.before, change_.recorded));
      KILN_TRY(add_needed_losses(*testbeds_.after, change_.open));
    }
    if (change_.is_by_connection) KILN_TRY(add_changed_connections());
    return std::move(found_);
  }

 private:
  Versions<const Network*> networks() const {
    return {&testbeds_.before->network(), &testbeds_.after->network()};
  }

  void add_line(std::size_t check, std::string line) {
    if (std::vector<std::string>& lines = found_[check]; std::ranges::count(lines, line) == 0)
      lines.push_back(std::move(line));
  }

  /// A check that expects `deny` needs nothing that can be lost and that a sandbox would not show.
  Result<> add_needed_losses(const Testbed& testbed, const std::set<std::size_t>& among) {
    std::vector<std::size_t> positions;
    std::vector<CheckSpec> checks;
    for (const std::size_t at : among)
      if (traffic_of(desired_.checks[at]).expects_allow())
        checks.push_back(desired_.checks[positions.emplace_back(at)]);
    KILN_TRY_ASSIGN(const std::unique_ptr<CheckPlan> plan, CheckPlan::make(checks, testbed));
    for (std::size_t at = 0; at < checks.size(); ++at) {
      const std::set<Uuid> needed = rows_needed_by(*plan, at);
      const auto is_taken = [&](const std::vector<Uuid>& path) {
        return std::ranges::all_of(path, [&](const Uuid& row) { return needed.contains(row); });
      };
      for (const Loss& loss : change_.losses)
        if (std::ranges::any_of(loss.paths, is_taken))
          add_line(positions[at],
                   loss.text() + " (to accept that, add" + options_to_accept({loss.subject}) + ')');
    }
    return {};
  }

  bool is_released(const Port& live) const {
    return is_accepted(change_.released, live.label) ||
           is_accepted(change_.released, networks().before->switches().at(live.on).label + '/' + live.label);
  }

  /// The ports that the selectors name in one version, by their planned labels.
  std::set<std::string> ports_in(const std::vector<std::string>& selectors, bool is_live) const {
    std::set<std::string> labels;
    const Network& network = is_live ? *networks().before : *networks().after;
    for (const std::string& text : selectors)
      if (const auto kind = Selector::parse(text).kind;
          kind == Selector::Kind::group || kind == Selector::Kind::whole_switch)
        for (const End& end : Endpoints(network, nullptr, false).resolve({text}, true).ends)
          if (!is_live || planned_labels_.contains(end.port))
            labels.insert(is_live ? planned_labels_.at(end.port) : end.port);
    return labels;
  }

  /// The check with the ports that leave its groups and switches. Nothing if it has passed with all of them.
  std::optional<CheckSpec> widened(std::size_t at) const {
    CheckSpec check = desired_.checks[at];
    TrafficSpec& traffic = check.traffic;
    bool is_wider = false;
    for (std::vector<std::string>* side : {&traffic.from, &traffic.to}) {
      const std::set<std::string> remaining = ports_in(*side, false);
      for (const std::string& label : ports_in(*side, true))
        if (!remaining.contains(label)) {
          side->push_back(label);
          is_wider = true;
        }
    }
    if (const std::set<std::string> excepted = ports_in(traffic.except, true);
        !std::ranges::includes(excepted, ports_in(traffic.except, false))) {
      std::erase_if(traffic.except,
                    [&](const std::string& text) { return !ports_in({text}, false).empty(); });
      traffic.except.insert(traffic.except.end(), excepted.begin(), excepted.end());
      is_wider = true;
    }
    return is_wider || change_.failing.contains(at) ? std::optional(check) : std::nullopt;
  }

  /// Ports that the planned rows treat alike may differ on the live rows.
  void match_ends(Distinctions& distinctions) {
    for (const PortVersions& port : match_ports(networks()))
      for (const auto& [live, planned] : match_addresses(port, networks(), distinctions)) {
        if (!live || !planned || is_released(*port.before)) continue;
        live_ends_.emplace(*planned, *live);
      }
    std::map<End, std::size_t> classes;
    for (const auto& [planned, live] : live_ends_)
      classes[planned] = distinctions.class_of(live, *networks().before);
    distinctions.divide(std::move(classes));
  }

  std::optional<Probe> on_live_rows(Probe probe) const {
    for (End* end : {&probe.from, &probe.to}) {
      if (end->port.empty()) continue;
      const auto live = live_ends_.find({end->port, end->ip});
      if (live == live_ends_.end()) return std::nullopt;
      *end = live->second;
    }
    probe.first_hops.clear();
    return probe.exchange == Exchange::connection ? std::optional(probe) : std::nullopt;
  }

  Result<> add_changed_connections() {
    for (const auto& [live, planned] : match_ports(networks()))
      if (live != nullptr && planned != nullptr && !is_released(*live))
        planned_labels_.emplace(live->label, planned->label);
    std::vector<std::size_t> positions;
    std::vector<CheckSpec> checks;
    for (const std::size_t at : change_.recorded)
      if (std::optional<CheckSpec> check = found_.contains(at) ? std::nullopt : widened(at)) {
        positions.push_back(at);
        checks.push_back(std::move(*check));
      }
    if (checks.empty()) return {};
    for (Testbed* testbed : {testbeds_.before, testbeds_.after}) KILN_TRY(testbed->start());
    Distinctions distinctions({networks().before, networks().after});
    match_ends(distinctions);
    Analysis analysis(*networks().before);
    const Distinctions on_live({networks().before, networks().after});
    Examiner examiner(*testbeds_.before, analysis, on_live);
    KILN_TRY_ASSIGN(std::unique_ptr<CheckPlan> plan,
                    CheckPlan::make(checks, *testbeds_.after, std::move(distinctions)));
    KILN_TRY_ASSIGN(const std::vector<CheckResult> results,
                    run_checks(checks, *testbeds_.after, Explain::failures, std::move(plan)));
    for (std::size_t at = 0; at < results.size(); ++at)
      KILN_TRY(replay_failures(positions[at], results[at], examiner));
    return {};
  }

  Result<> replay_failures(std::size_t position, const CheckResult& check, Examiner& live) {
    std::vector<const ProbeResult*> failures;
    std::vector<Probe> probes;
    for (const ProbeResult& result : check.probes)
      if (std::optional<Probe> probe =
              check.is_expected(result) ? std::nullopt : on_live_rows(result.probe)) {
        failures.push_back(&result);
        probes.push_back(std::move(*probe));
      }
    KILN_TRY_ASSIGN(const std::vector<Outcome> outcomes, live.decide(probes));
    for (std::size_t at = 0; at < probes.size(); ++at) {
      if (!check.is_expected({probes[at], outcomes[at]}) ||
          (outcomes[at].proviso && check.traffic.expects_allow()))
        continue;
      std::vector<std::string> options;
      for (const End* end : {&probes[at].from, &probes[at].to})
        if (!end->port.empty()) options.push_back(options_to_accept({end->port}));
      add_line(position, "this connection changes: " + result_line(*failures[at]) +
                             (options.empty() ? "" : " (to accept that, add" + join(options, " or") + ')'));
    }
    return {};
  }

  const Desired& desired_;
  const engine::GuardedChange& change_;
  Versions<Testbed*> testbeds_;
  std::map<std::string, std::string> planned_labels_;  ///< of the guarded ports, by their live labels
  std::map<End, End> live_ends_;                       ///< of those ports, by their planned ends
  engine::Breakages found_;
};

}  // namespace

Result<engine::Breakages> guard_checks(const Desired& desired, const engine::GuardedChange& change,
                                       const sandbox::Environment& environment) {
  KILN_TRY_ASSIGN(const sandbox::Installation ovn,
                  closest_installation(
                      change.live.release.empty() ? desired.packages.ovn : change.live.release, environment));
  const Desired earlier = engine::without_expectations(desired);
  KILN_TRY_ASSIGN(const auto live, Testbed::prepare({earlier, &change.live, false}, {ovn, environment}));
  KILN_TRY_ASSIGN(const auto planned,
                  Testbed::prepare({desired, &change.planned, false}, {ovn, environment}));
  return CheckGuard(desired, change, {live.get(), planned.get()}).run();
}

}  // namespace kiln::checks

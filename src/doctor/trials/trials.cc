#include "doctor/trials/trials.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/text.h"
#include "base/visible_text.h"
#include "health/works.h"
#include "resources/daemon_status.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/placement.h"

// No trial increments `nb_cfg`: that would make every chassis write, and leave each stopped one behind.
// Trials send aborted transactions and OpenFlow's packet-out, so a killed run leaves nothing to clean up.

namespace kiln::doctor {
namespace {

constexpr const char* kPossibleCause = "; possible cause on ";

struct TrialResult {
  Trial trial;
  bool needs_packets = false;
  std::vector<Examination> checks = {};

  std::set<std::string> subjects() const {
    std::set<std::string> all;
    for (const Examination& check : checks)
      for (const Finding& finding : check.findings) all.insert(finding.subject);
    return all;
  }
};

void repeat_trial(const TrialInput& input, TrialResult& result) {
  const std::set<std::string> first = result.subjects();
  if (first.empty()) return;
  std::vector<Examination> again = result.trial(input);
  if (again.empty()) return;  // its facts can no longer be read
  const std::vector<Examination> before = std::exchange(result.checks, std::move(again));
  const std::set<std::string> second = result.subjects();
  for (Examination& check : result.checks) {
    const auto note = [&](const Finding& finding) {
      check.notes.push_back("seen once: " + finding.subject + ": " + finding.evidence);
    };
    std::erase_if(check.findings, [&](const Finding& finding) {
      const bool is_new = !first.contains(finding.subject) && finding.severity != Health::unknown;
      if (is_new) note(finding);
      return is_new;
    });
    if (const auto old = std::ranges::find(before, check.check, &Examination::check); old != before.end())
      for (const Finding& finding : old->findings)
        if (!second.contains(finding.subject)) note(finding);
  }
}

void add_trial_check(Examination found, Checkup& checkup) {
  for (Finding& finding : found.findings) {
    if (finding.evidence.contains(kPossibleCause))
      finding.fix.insert(0, "remove the possible cause; if the problem remains, ");
    finding.evidence = visible_text(finding.evidence);
  }
  for (std::string& note : found.notes) note = visible_text(note);
  auto earlier = std::ranges::find(checkup.checks, found.check, &Examination::check);
  // A trial that could test nothing has not passed. Only its notes remain.
  if (earlier == checkup.checks.end() && found.passed.empty() && found.findings.empty()) {
    for (std::string& note : found.notes) note.insert(0, found.check + ": ");
    earlier = std::ranges::find(checkup.checks, "works", &Examination::check);
  }
  if (earlier == checkup.checks.end()) return checkup.checks.push_back(std::move(found));
  earlier->findings.insert(earlier->findings.end(), found.findings.begin(), found.findings.end());
  earlier->notes.insert(earlier->notes.end(), found.notes.begin(), found.notes.end());
  if (!found.passed.empty()) earlier->passed += "; " + found.passed;
}

}  // namespace

std::vector<const NodeSpec*> TrialInput::ready_chassis(Examination& found) const {
  std::vector<const NodeSpec*> ready;
  for (const NodeSpec* node : patient.context.nodes_with("chassis")) {
    if (!node->stays() || node->drained()) continue;
    const Facts& facts = patient.facts();
    const auto* flows = facts.seen<FlowsSeen>(node->name, health::flows_look(resources::kIntegrationBridge));
    if (flows != nullptr && flows->count > 0 && !patient.foreign.contains(node->name) &&
        facts.seen(node->name, HostLook{}) && facts.seen(node->name, resources::interfaces_look()) &&
        facts.seen(node->name, resources::connection_status_look()))
      ready.push_back(node);
    else
      found.unseen.push_back(node->name);
  }
  return ready;
}

Health TrialInput::verdict_of(std::string_view check) const {
  const auto found = std::ranges::find(earlier.checks, check, &Examination::check);
  return found == earlier.checks.end() ? Health::pass : found->verdict();
}

std::string TrialInput::possible_causes(const std::vector<Probe>& probes) const {
  const Facts facts = observe(probes);
  std::string text;
  for (const Probe& probe : probes)
    if (const auto* seen = facts.seen<TextSeen>(probe.host, probe.look); seen && !seen->text.empty()) {
      std::vector<std::string> causes;
      for (std::string& line : split(seen->text, '\n'))
        if (causes.size() < 4 && std::ranges::count(causes, line) == 0) causes.push_back(std::move(line));
      text += kPossibleCause + probe.host + ": " + join(causes, "; ");
    }
  return text;
}

TrialLook obstacles_look(std::vector<std::string> places) {
  return {"obstacles", std::move(places)};
}

std::optional<std::vector<std::string>> answer_lines(const Facts& facts, const Probe& probe,
                                                     Examination& found) {
  if (const auto* seen = facts.seen<TextSeen>(probe.host, probe.look)) return split(seen->text, '\n');
  if (const auto why = facts.unknown(probe.host, probe.look)) found.unknown(probe.host, *why);
  return std::nullopt;
}

void run_trials(const RunInput& desired, const Facts& facts, bool sends_packets, engine::Seams& seams,
                const engine::Limits& limits, Checkup& checkup) {
  std::vector<TrialResult> results{{try_processes},         {try_port_filters, true}, {try_transactions},
                                   {try_datapaths},         {try_tunnels, true},      {try_ipsec},
                                   {try_interfaces},        {try_uplinks, true},      {try_provider, true},
                                   {try_ping_checks, true}, {try_client_handshakes},  {try_stale_gateways}};
  std::erase_if(results, [&](const TrialResult& result) { return result.needs_packets && !sends_packets; });
  engine::IgnoredEvents no_progress;  // a test that fails does not make its host unreachable
  engine::Seams quiet{seams.transport, seams.clock, seams.random, no_progress};
  const Observe observe = [&](const std::vector<Probe>& probes) {
    return engine::observe(desired, probes, quiet, limits);
  };
  const auto with_input = [&](const Facts& known, const std::function<void(const TrialInput&)>& run) {
    std::vector<std::string> unplaced;  // the check `hosts` reports unreachable nodes
    const resources::Placement placement = resources::place(desired, known, unplaced);
    const resources::Context context(desired, placement, known);
    const Patient patient{context, seams.clock.now(), sends_packets, {}};
    run({patient, checkup, observe, seams.random});
  };
  with_input(facts, [&](const TrialInput& input) {
    for (TrialResult& result : results) result.checks = result.trial(input);
  });
  if (std::ranges::any_of(results, [](const TrialResult& result) { return !result.subjects().empty(); })) {
    std::vector<Probe> probes = doctor_probes(desired);
    std::erase_if(probes, [&](const Probe& probe) {
      return !facts.seen(probe.host, probe.look) ||
             !(std::holds_alternative<RowsLook>(probe.look) || std::holds_alternative<HostLook>(probe.look));
    });
    Facts fresh = facts;
    const Facts again = observe(probes);
    for (const auto& [probe, fact] : again.all())
      if (std::holds_alternative<Seen>(fact)) fresh.set(probe, fact);
    with_input(fresh, [&](const TrialInput& input) {
      for (TrialResult& result : results) repeat_trial(input, result);
    });
  }
  for (TrialResult& result : results)
    for (Examination& found : result.checks) add_trial_check(std::move(found), checkup);
  if (sends_packets && checkup.verdict() >= Health::unknown)
    with_input(facts, [&](const TrialInput& input) { add_host_causes(input, checkup); });
}

}  // namespace kiln::doctor

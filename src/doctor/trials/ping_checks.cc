#include <algorithm>
#include <map>
#include <set>

#include "base/text.h"
#include "doctor/trials/trials.h"
#include "engine/proof/checks.h"
#include "health/in_the_way.h"

// The [[checks]] that are pings. Any other kind opens ports in workloads or starts a sandbox, which is left
// to `kiln verify`.

namespace kiln::doctor {

std::vector<Examination> try_ping_checks(const TrialInput& input) {
  constexpr int kPings = 2;
  const Desired& desired = input.patient.desired();
  Examination found{"checks", {}, {}};
  std::set<HostName> ready;
  for (const NodeSpec* node : input.ready_chassis(found)) ready.insert(node->name);
  const resources::StoppedGuests stopped = resources::stopped_guests(desired, input.patient.facts());
  const auto is_running = [&](const WorkloadSpec& workload) {
    return ready.contains(workload.node) && !stopped.contains(workload.name) &&
           !input.patient.facts().absent(workload.node, NamespaceLook{workload.name});
  };
  std::vector<Probe> probes;
  std::vector<std::size_t> positions;
  for (std::size_t at = 0; at < desired.checks.size(); ++at) {
    if (!desired.checks[at].is_ping()) continue;
    const WorkloadSpec& from = desired.workloads.at(desired.checks[at].from);
    const WorkloadSpec& to = desired.workloads.at(desired.checks[at].to);
    const std::string target = ping_addresses(from, to).second;
    if (!is_running(from) || !is_running(to) || target.empty()) continue;
    probes.push_back({from.node, PingLook{from.name, target.substr(0, target.find('/')), kPings}});
    positions.push_back(at);
  }
  if (probes.empty() || input.has_findings("iface-ids") || input.has_findings("checks")) return {};
  const Facts facts = input.observe(probes);
  for (std::size_t at = 0; at < probes.size(); ++at) {
    const auto* seen = facts.seen<PingSeen>(probes[at].host, probes[at].look);
    if (seen != nullptr && seen->received > 0) continue;
    const CheckSpec& check = desired.checks[positions[at]];
    const std::string id = engine::id_of_check(positions[at] + 1);
    const std::vector<std::string> causes = health::in_the_way(input.patient.context, check);
    if (const auto why = facts.unknown(probes[at].host, probes[at].look))
      found.unknown(id, *why);
    else
      found.fail(id,
                 engine::title_of_ping(check) + " gets no reply" +
                     (causes.empty() ? "" : "; possible cause: " + join(causes, "; ")),
                 "fix the other findings, or follow the packet with `kiln trace`");
  }
  found.passed = count_of(probes.size(), "ping was", "pings were") + " answered now";
  return {found};
}

}  // namespace kiln::doctor

#include "engine/observation/pending.h"

#include <algorithm>

#include "base/text.h"
#include "engine/observation/defaults.h"
#include "engine/observation/former_nodes.h"
#include "health/host_checks.h"
#include "health/networks.h"
#include "health/probes.h"
#include "model/lease.h"
#include "model/silence.h"
#include "planner/planner.h"
#include "resources/ids.h"
#include "resources/nb/deployment.h"
#include "resources/podman/podman.h"
#include "resources/provider/provider.h"
#include "resources/resources.h"

namespace kiln::engine {
namespace {

/// Whether the change is deferred on purpose, and not because a fact is unknown or something is in its way.
bool waits_on_purpose(const Change& change, const Desired& desired) {
  const bool is_installed_by_others = desired.packages.source == "none" &&
                                      change.reason == Reason::not_possible &&
                                      (change.id == resources::packages_id(change.host) ||
                                       change.id == resources::openvswitch_package_id(change.host));
  return change.reason == Reason::gate_closed || change.reason == Reason::left_out || is_installed_by_others;
}

std::string first_and_count(const std::vector<std::string>& texts) {
  if (texts.empty()) return {};
  const std::size_t more = texts.size() - 1;
  return texts.front() + (more == 0 ? "" : "; and " + std::to_string(more) + " more");
}

std::string outdated_note(const std::set<ResourceId>& outdated) {
  std::vector<HostName> drained;
  std::set<HostName> builds;
  std::vector<std::string> parts;
  std::size_t rows = 0;
  for (const ResourceId& id : outdated)
    if (id.kind == kChassisKind)
      drained.push_back(id.name);
    else if (id.kind == resources::kPodmanKind || id == resources::provider_id(id.name))
      builds.insert(id.name);
    else if (id.kind == resources::kProviderObjectsKind)
      parts.emplace_back("this version of kiln has new settings or rows for the network provider");
    else if (id.kind != kBridgeKind)
      ++rows;
  if (!builds.empty())
    parts.push_back("another build of kiln is installed on " +
                    hosts_in_short({builds.begin(), builds.end()}));
  const auto units = static_cast<std::size_t>(std::ranges::count(outdated, kBridgeKind, &ResourceId::kind));
  if (units > 0)
    parts.push_back("this version of kiln has a new unit for " + count_of(units, "bridge", "bridges"));
  if (rows > 0) parts.push_back("this version of kiln has new defaults for " + count_of(rows, "row", "rows"));
  if (!drained.empty()) parts.push_back("flows from before the drain are left on " + hosts_in_short(drained));
  return parts.empty() ? "" : join(parts, ", and ") + ": review them with `kiln plan`, then run `kiln apply`";
}

}  // namespace

std::vector<Probe> plan_probes(const RunInput& desired) {
  std::vector<Probe> probes = health::all_probes(desired);
  probes.push_back({kController, HostLook{}});
  // Whether another run comes between this look and the first change.
  for (const auto& [name, node] : desired.nodes) probes.push_back({name, FileLook{kLeasePath}});
  return probes;
}

std::set<HostName> silent_hosts(const Desired& desired, const Facts& facts) {
  std::set<HostName> silent;
  for (const auto& [name, why] : silent_nodes(desired, facts)) silent.insert(name);
  return silent;
}

bool nobody_answers(const Desired& desired, const Facts& facts) {
  return !desired.nodes.empty() && std::ranges::all_of(desired.nodes, [&](const auto& node) {
    return facts.unknown(node.first, HostLook{}).has_value();
  });
}

Pending pending(const RunInput& desired, const Facts& facts, Random& random, const WayToNode& way,
                Diags diags) {
  Pending pending;
  for (const Diag& diag : desired.network_errors)
    pending.errors.push_back(diag.message + place_suffix(diag.span));
  health::check_against_hosts(desired, facts, diags);
  Result<Plan> plan = planner::make_plan_without_id(desired, facts, random);
  if (plan && (!plan->steps.empty() || !desired.assumptions.empty())) {
    std::vector<std::string> unplaced;  // the plan has them
    const resources::Placement placement = resources::place(desired, facts, unplaced);
    pending.confirmed = health::check_planned_rows({desired, placement, facts}, *plan, diags);
  }
  for (const Diag& diag : diags.all())
    if (diag.severity == Severity::error)
      pending.errors.push_back(diag.message +
                               (diag.slug == "unusable-in-ovn" ? place_suffix(diag.span) : ""));
  if (!plan) {
    pending.errors.push_back(plan.error().text());
    return pending;
  }
  const std::map<HostName, std::string> silent = silent_nodes(desired, facts);
  for (const auto& [name, why] : silent) pending.unseen.push_back(name);
  const std::set<ResourceId> outdated = outdated_rows(*plan, desired, facts, random);
  pending.outdated = outdated_note(outdated);
  for (const Change& change : plan->changes) {
    if (outdated.contains(change.id)) continue;
    if (resources::is_only_commit(change)) continue;  // a new one need not change anything
    if (!desired.network_errors.empty() && change.id == resources::provider_id(change.host))
      continue;  // its files list the networks
    if (change.verb != Verb::defer) pending.verbs[change.id] = change.verb;
    if (change.verb != Verb::defer)
      pending.changes.push_back(std::string(to_string(change.verb)) + ' ' + change.id.text());
    else if (!rests_on(silent, change))
      (waits_on_purpose(change, desired) ? pending.waiting : pending.unknown)
          .push_back(change.id.text() + ": " + change.why);
  }
  for (const auto& [name, node] : with_former_nodes(desired, facts, way).nodes)
    if (node.out_of_reach)
      pending.unknown.push_back("node/" + name + ": recorded only in the northbound database, with address " +
                                node.address);
    else if (node.former && !desired.nodes.contains(name))
      pending.changes.push_back("delete node/" + name);
  return pending;
}

std::string changes_in_short(const Pending& pending) {
  constexpr std::size_t kNamed = 3;
  const std::vector<std::string>& changes = pending.changes;
  if (changes.empty()) return {};
  std::vector<std::string> named = changes;
  named.resize(std::min(kNamed, changes.size()));
  if (changes.size() > kNamed) named.emplace_back("…");
  return count_of(changes.size(), "change", "changes") + ": " + join(named, ", ");
}

std::string unknown_in_short(const Pending& pending) {
  return first_and_count(pending.unknown);
}

std::string waiting_in_short(const Pending& pending) {
  return first_and_count(pending.waiting);
}

}  // namespace kiln::engine

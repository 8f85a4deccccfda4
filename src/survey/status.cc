#include "survey/status.h"

#include <algorithm>
#include <utility>

#include "base/address.h"
#include "catalog/catalog.h"
#include "engine/observation/addresses.h"
#include "engine/observation/defaults.h"
#include "engine/observation/former_nodes.h"
#include "engine/observation/settle.h"
#include "health/beside.h"
#include "health/live_network.h"
#include "health/live_vips.h"
#include "resources/bgp/bgp.h"
#include "resources/central/readiness.h"
#include "resources/context.h"
#include "resources/nb/deployment.h"
#include "survey/status_parts.h"

namespace kiln::survey {
namespace {

std::vector<Probe> status_probes(const RunInput& desired, const Checks* checks) {
  std::vector<Probe> probes = checks == nullptr ? engine::plan_probes(desired) : checks->probes(desired);
  for (const auto& [name, node] : desired.nodes) probes.push_back({name, FileLook{kAppliedPath}});
  for (std::vector<Probe> more :
       {node_probes(desired), database_probes(desired), chassis_probes(), certificate_probes(desired),
        external_probes(desired), health::live_vip_probes(desired)})
    probes.insert(probes.end(), more.begin(), more.end());
  if (desired.mode() != Mode::chassis && !desired.rows_of(catalog::logical_router()).empty())
    for (Probe& probe : health::binding_probes()) probes.push_back(std::move(probe));
  return probes;
}

}  // namespace

std::vector<BgpStatus> bgp_of(const Desired& desired, const Facts& facts) {
  std::vector<BgpStatus> links;
  auto asns = resources::asns_of(desired, facts);
  for (const NodeSpec* node : resources::bgp_nodes(desired)) {
    const auto seen = resources::bgp_on(facts, node->name, node->bgp.daemon);
    auto vrf = resources::vrf_on(facts, *node);
    if (vrf && seen) vrf->advertised = seen->exported;
    if (!seen && node->bgp.daemon != "none") vrf.reset();
    for (const BgpLink& link : bgp_links(desired.cluster.name, *node))
      for (const resources::BgpSession& session : seen.value_or(resources::BgpSeen{}).all_of(link))
        links.push_back({node->name, link.interface, asns[node->name], session, vrf,
                         link.numbered_peers.empty() ? "" : normal_words(session.peer)});
  }
  return links;
}

bool Status::healthy() const {
  return std::ranges::count(findings, Health::fail, &Finding::severity) == 0;
}

bool Status::nobody_answers() const {
  return !nodes.empty() && std::ranges::none_of(nodes, &NodeStatus::reachable);
}

Status read_status(const RunInput& of_file, engine::Seams& seams, const engine::Limits& limits,
                   const Checks* checks) {
  auto [desired, facts] = engine::with_all_nodes(of_file, seams, [&](const RunInput& nodes) {
    return observe(nodes, status_probes(nodes, checks), seams, limits);
  });
  settle(desired, facts, seams, limits);
  Diags of_addresses;
  engine::keep_addresses(desired, facts, of_addresses);
  engine::fit_defaults(desired, facts, of_addresses);
  // Everything that is shown is seen, absent or unknown.
  std::vector<std::string> problems;
  const resources::Placement placement = resources::place(desired, facts, problems);
  Status status;
  status.cluster = desired.cluster.name;
  status.commit = resources::commit_record(facts, desired.key_scope());
  if (!status.commit.empty() && seams.history.descent(status.commit) == Descent::newer)
    status.newer_commit = desired.revision;
  status.older_commit = resources::why_older(desired, facts);
  for (const auto& [name, node] : desired.nodes)
    if (const auto* file = facts.seen<FileSeen>(name, FileLook{kAppliedPath}))
      for (RunRecord& record : read_run_records(file->content))
        status.applied.emplace(name, std::move(record));
  for (const auto& [name, pause] : desired.pauses) status.pauses.push_back(pause.text());
  status.nodes = nodes_of(desired, placement, facts);
  status.databases = desired.connects_directly() ? external_databases(desired, facts)
                                                 : databases_of(desired, placement, facts);
  status.chassis = chassis_of(desired, facts, status.nodes);
  const resources::Context context(desired, placement, facts);
  status.certificates = certificates_of(context, seams.clock.now());
  status.bgp = bgp_of(desired, facts);
  status.networks = networks_of(context, seams.clock.now());
  status.readiness = resources::readiness(context);
  status.beside = health::beside(context);
  if (checks == nullptr) return status;
  if (!status.nobody_answers()) status.findings = checks->run(context, seams, limits);
  status.pending = engine::pending(desired, facts, seams.random, seams.history.way_to_former, of_addresses);
  add_own_findings(status);
  status.facts = std::make_shared<const Facts>(std::move(facts));
  return status;
}

}  // namespace kiln::survey

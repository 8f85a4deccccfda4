#include "survey/status.h"

#include <algorithm>
#include <utility>

#include "base/address.h"
#include "catalog/catalog.h"
#include "engine/checking/check_record.h"
#include "engine/observation/addresses.h"
#include "engine/observation/defaults.h"
#include "engine/observation/former_nodes.h"
#include "engine/observation/settle.h"
#include "health/beside.h"
#include "health/live_network.h"
#include "health/live_vips.h"
#include "health/works.h"
#include "resources/bgp/bgp.h"
#include "resources/central/readiness.h"
#include "resources/context.h"
#include "resources/nb/deployment.h"
#include "survey/external.h"
#include "survey/provider_rows.h"
#include "survey/status_networks.h"
#include "survey/status_parts.h"
#include "survey/trials/ipsec.h"

namespace kiln::survey {
namespace {

bool well(const NodeStatus& node) {
  return node.reachable && node.problem.empty() && !node.former &&
         std::ranges::all_of(node.services, &ServiceStatus::is_healthy);
}

bool well(const MemberStatus& member) {
  return (member.status == "cluster member" || member.status == "standalone" || member.status == "relay") &&
         (member.role == "leader" || member.role == "follower");
}

bool well(const DatabaseClusterStatus& database) {
  return database.problem.empty() && !database.leader.empty() &&
         std::ranges::all_of(database.members, [](const MemberStatus& member) { return well(member); });
}

/// It is of a member, and the member's row tells it.
bool is_in_a_row(const Trouble& trouble, const std::vector<DatabaseClusterStatus>& databases) {
  return std::ranges::any_of(kClustered, [&](Database database) {
    const auto of = std::ranges::find(databases, schema_name(database), &DatabaseClusterStatus::name);
    return of != databases.end() && std::ranges::any_of(of->members, [&](const MemberStatus& member) {
             return trouble.resource == resources::database_id(member.node, database) && !well(member);
           });
  });
}

/// Every other chassis keeps a tunnel to a stranger's.
bool well(const ChassisStatus& chassis) {
  return !chassis.node.empty() || chassis.external;
}

bool well(const CertificateStatus& certificate) {
  return certificate.problem.empty() && certificate.days_left >= 0;
}

std::vector<Probe> status_probes(const RunInput& desired) {
  std::vector<Probe> probes = engine::plan_probes(desired);
  for (const auto& [name, node] : desired.nodes) probes.push_back({name, FileLook{kAppliedPath}});
  for (std::vector<Probe> more :
       {node_probes(desired), database_probes(desired), chassis_probes(), certificate_probes(desired),
        external_probes(desired), health::live_vip_probes(desired)})
    probes.insert(probes.end(), more.begin(), more.end());
  if (desired.mode() != Mode::chassis && !desired.rows_of(catalog::logical_router()).empty())
    for (Probe& probe : health::binding_probes()) probes.push_back(std::move(probe));
  if (desired.mode() == Mode::hosts || desired.mode() == Mode::northbound)
    probes.push_back({kCluster, ipsec_flag_look()});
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

bool is_healthy(const MemberStatus& member) {
  return well(member);
}

bool Status::healthy() const {
  const auto is_well = [](const auto& part) { return well(part); };
  return troubles.empty() && pending.none() && std::ranges::all_of(nodes, is_well) &&
         std::ranges::all_of(databases, is_well) && std::ranges::all_of(chassis, is_well) &&
         std::ranges::all_of(certificates, is_well);
}

bool Status::nobody_answers() const {
  return !nodes.empty() && std::ranges::none_of(nodes, &NodeStatus::reachable);
}

Status read_status(const RunInput& of_file, engine::Seams& seams, const engine::Limits& limits) {
  auto [desired, facts] = engine::with_all_nodes(of_file, seams, [&](const RunInput& nodes) {
    return observe(nodes, status_probes(nodes), seams, limits);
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
  for (Trouble& trouble : health::troubles(context))
    if (!is_in_a_row(trouble, status.databases)) status.troubles.push_back(std::move(trouble));
  for (Trouble& trouble : provider_row_troubles(desired, facts))
    status.troubles.push_back(std::move(trouble));
  IpsecState ipsec = inspect_ipsec(context, [&](const std::vector<Probe>& probes) {
    return observe(context.desired, probes, seams, limits);
  });
  std::ranges::move(ipsec.clear_text, std::back_inserter(status.troubles));
  std::ranges::move(ipsec.unverified, std::back_inserter(status.networks.warnings));
  using State = engine::CheckRecord::Entry::State;
  const engine::CheckRecord checks = engine::CheckRecord::in(facts, desired);
  std::ranges::move(troubles_of_checks(checks, State::failed), std::back_inserter(status.troubles));
  std::ranges::move(troubles_of_checks(checks, State::undecided),
                    std::back_inserter(status.networks.warnings));
  status.pending = engine::pending(desired, facts, seams.random, seams.history.way_to_former, of_addresses);
  status.facts = std::make_shared<const Facts>(std::move(facts));
  return status;
}

}  // namespace kiln::survey

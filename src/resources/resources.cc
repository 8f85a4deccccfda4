#include "resources/resources.h"

#include <algorithm>
#include <functional>

#include "catalog/catalog.h"
#include "model/silence.h"
#include "resources/bgp/bgp.h"
#include "resources/central/central.h"
#include "resources/central/membership.h"
#include "resources/central/upgrade.h"
#include "resources/context.h"
#include "resources/host/authority.h"
#include "resources/host/logging.h"
#include "resources/host/mark.h"
#include "resources/kind.h"
#include "resources/kinds.h"
#include "resources/nb/roster.h"
#include "resources/nb/rows.h"
#include "resources/ovs/attach_hook.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/paths.h"
#include "resources/podman/podman.h"
#include "resources/rows/unchanged_rows.h"

namespace kiln::resources {
namespace {

/// What tells who is central, and whether the host answers.
std::vector<Probe> probes_of_placement(const Desired& desired) {
  std::vector<Probe> probes;
  // Whom the file no longer has: nodes that it once had are in the roster.
  if (desired.mode() != Mode::chassis) probes.push_back({kCluster, roster_look()});
  // Whether the authority in [ca] dir is that of the hosts.
  for (Probe& probe : probes_of_trust(desired)) probes.push_back(std::move(probe));
  for (Probe& probe : probes_of_bgp(desired)) probes.push_back(std::move(probe));
  // Which deployment it is.
  for (const auto& [name, node] : desired.nodes) probes.push_back({name, FileLook{kMarkPath}});
  for (const auto& [name, node] : desired.dead) probes.push_back({name, HostLook{}});
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    probes.push_back({node->name, HostLook{}});
    for (const Database database : {Database::northbound, Database::southbound})
      probes.push_back({node->name, DatabaseFileLook{database}});
    for (Probe& probe : marks_of_client(node->name)) probes.push_back(std::move(probe));
    if (desired.has_external_databases()) continue;
    // Who is a member, and who was central and no longer is.
    for (const Database database : {Database::northbound, Database::southbound}) {
      probes.push_back({node->name, RaftLook{database}});
      probes.push_back({node->name, UnitLook{std::string(server_unit(database))}});
    }
    for (Probe& probe : marks_of_northd(node->name)) probes.push_back(std::move(probe));
  }
  return probes;
}

/// What the file no longer has is found by its marks.
std::vector<Probe> probes_of_marks(const Desired& desired, const Placement& placement) {
  std::vector<Probe> probes;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    for (Probe& probe : probes_of_marks_on(node->name)) probes.push_back(std::move(probe));
  if (!manages_rows(desired, placement)) return probes;
  for (const Kind& kind : kinds())
    if (kind.marks_in_databases)
      for (RowsLook& look : kind.marks_in_databases())
        if (look.database == Database::northbound || !desired.has_external_databases())
          probes.push_back({kCluster, std::move(look)});
  return probes;
}

std::string named(const HostName& host) {
  return host == kCluster ? "in the OVN databases" : "on " + host;
}

/// What to do about a node that is to leave and does not answer.
std::string how_to_bury(const NodeSpec& node) {
  std::string dead = "; if it will never come back, set `state = \"dead\"`";
  if (!node.former) return dead;
  return dead + ": [nodes." + node.name + "] address = \"" + node.address + "\", state = \"dead\"";
}

/// If the logical networks have errors, their kinds are left out: all of their resources would look unwanted.
Resources make_known_kinds(const Context& context, const Desired& desired) {
  Resources resources;
  for (const Kind& kind : kinds()) {
    const bool needs_networks = catalog::find_row_kind(kind.name) || kind.name == kWorkloadKind ||
                                kind.name == kAttachHookKind || kind.name == kPodmanKind ||
                                kind.name == "global-options";
    if (!needs_networks || desired.network_errors.empty()) kind.make(context, resources);
  }
  return resources;
}

enum class Which { all, not_seen_by_marks };

void make(const RunInput& desired, const Placement& placement, Which which,
          const std::function<void(const Resource&)>& use) {
  const Facts none;
  const Context context(desired, placement, none);
  Resources resources;
  for (const Kind& kind : kinds())
    if (which == Which::all || !kind.seen_by_marks) kind.make(context, resources);
  for (const auto& resource : resources) use(*resource);
}

/// Resources wherever the centrals turn out to be; of one id there may be several. Each central knows all
/// others: of a thousand nodes that may become one, those that know a thousand would take all memory. So each
/// is made alone, and all nodes beside one central, which is another the second time.
void make_wherever(const RunInput& desired, const Placement& widest, Which which,
                   const std::function<void(const Resource&)>& use) {
  if (std::ssize(widest.centrals) <= desired.central.count) return make(desired, widest, which, use);
  RunInput alone = desired;
  alone.rows.clear();
  alone.workloads.clear();
  Placement beside = widest;
  for (const HostName& name : widest.centrals) {
    beside.services[name].erase("central");
    alone.nodes = {{name, desired.nodes.at(name)}};
    make(alone, {.services = {{name, widest.services.at(name)}}, .centrals = {name}}, which, use);
  }
  for (const HostName& name : {widest.centrals.front(), widest.centrals.back()}) {
    Placement placement = beside;
    placement.services[name].insert("central");
    placement.centrals = {name};
    make(desired, placement, which, use);
  }
}

std::vector<Probe> each_once(std::vector<Probe> probes) {
  std::ranges::sort(probes);
  const auto twice = std::ranges::unique(probes);
  probes.erase(twice.begin(), twice.end());
  return probes;
}

}  // namespace

Placement widest(const Desired& desired) {
  Placement placement;
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    std::set<std::string>& services = placement.services[node->name];
    if (!node->auto_services)
      services = {node->services.begin(), node->services.end()};
    else if (!desired.has_external_databases())
      services = {"central", "chassis", "switch"};
    else
      services = {"chassis", "switch"};
    if (services.contains("central")) placement.centrals.push_back(node->name);
  }
  return placement;
}

std::vector<Probe> probes_of_marks_on(const HostName& node) {
  std::vector<Probe> probes;
  for (const Kind& kind : kinds())
    if (kind.marks_on)
      for (Probe& probe : kind.marks_on(node)) probes.push_back(std::move(probe));
  return probes;
}

Resources make_resources(const RunInput& desired, const Placement& placement, const Facts& facts) {
  const Context context(desired, placement, facts);
  return make_known_kinds(context, desired);
}

ResourcesToPlan make_resources_to_plan(const RunInput& desired, const Placement& placement,
                                       const Facts& facts) {
  UnchangedRows unchanged;
  Context context(desired, placement, facts);
  context.unchanged_rows = &unchanged;
  ResourcesToPlan made;
  made.resources = make_known_kinds(context, desired);
  made.omitted_rows = std::move(unchanged).add_needed(made.resources);
  return made;
}

std::map<HostName, std::set<std::string>> units_to_run(const RunInput& desired, const Placement& placement,
                                                       const Facts& facts) {
  std::map<HostName, std::set<std::string>> units;
  const ResourcesToPlan made = make_resources_to_plan(desired, placement, facts);
  for (const auto& resource : made.resources) {
    if (resource->host() == kCluster) continue;
    for (const auto& [path, value] : resource->wanted().value_or(State{}))
      if (attribute_kind(path) == AttributeKind::unit_runs && value == AttributeValue("active"))
        units[resource->host()].insert(path);
  }
  return units;
}

std::vector<Probe> probes_of_resources(const RunInput& desired) {
  const Placement placement = widest(desired);
  std::map<HostName, std::set<Look>> looks;  // most probes are repeated, so they are merged as they come
  const auto add = [&](std::vector<Probe> more) {
    for (Probe& probe : more) looks[probe.host].insert(std::move(probe.look));
  };
  add(probes_of_placement(desired));
  make_wherever(desired, placement, Which::not_seen_by_marks,
                [&](const Resource& resource) { add(resource.probes()); });
  add(probes_of_marks(desired, placement));
  add(probes_of_upgrade(desired, placement));
  std::vector<Probe> probes;
  for (auto& [host, of_host] : looks)
    while (!of_host.empty()) probes.push_back({host, std::move(of_host.extract(of_host.begin()).value())});
  return probes;
}

std::vector<Probe> probes_of(const RunInput& desired, const std::set<ResourceId>& ids) {
  const Placement placement = widest(desired);
  std::vector<Probe> probes = probes_of_placement(desired);
  std::set<ResourceId> found;
  std::vector<Probe> previous;
  make_wherever(desired, placement, Which::all, [&](const Resource& resource) {
    if (!ids.contains(resource.id())) return;
    found.insert(resource.id());
    std::vector<Probe> own = resource.probes();
    if (own == previous) return;  // as for most rows
    probes.insert(probes.end(), own.begin(), own.end());
    previous = std::move(own);
  });
  // Whose turn it is on the way to another release depends on all nodes.
  if (std::ranges::any_of(ids, [](const ResourceId& id) {
        return id == packages_id(id.name) || id == openvswitch_package_id(id.name) ||
               id.kind == kNorthdKind || id.kind == kSchemaKind;
      }))
    for (Probe& probe : probes_of_upgrade(desired, placement)) probes.push_back(std::move(probe));
  // A cluster counts as created by kiln if any of its members has kiln's options.
  if (std::ranges::any_of(ids, [](const ResourceId& id) { return id.kind == kDatabaseKind; }))
    for (const auto& [name, node] : desired.nodes)
      for (const Database database : {Database::northbound, Database::southbound})
        for (const std::string& path :
             {server_environment_path(database), drop_in_path(std::string(server_unit(database)))})
          probes.push_back({name, FileLook{path}});
  // The others are no longer in the file, and are found by their marks.
  if (found.size() < ids.size())
    for (Probe& probe : probes_of_marks(desired, placement)) probes.push_back(std::move(probe));
  return each_once(std::move(probes));
}

std::vector<std::string> unread_marks(const Desired& desired, const Placement& placement,
                                      const Facts& facts) {
  std::map<HostName, std::string> unread;
  for (const Probe& probe : probes_of_marks(desired, placement))
    if (auto why = facts.unknown(probe.host, probe.look)) unread.emplace(probe.host, std::move(*why));
  const std::string begin = "cannot check for obsolete resources ";
  const std::string end = ", so none are deleted there";
  std::vector<std::string> texts;
  std::vector<HostName> silent;  // why they are is told by itself
  for (const auto& [host, why] : unread) {
    const auto node = desired.nodes.find(host);
    if (node != desired.nodes.end() && node->second.out_of_reach)
      continue;  // told by itself, with what to do
    if (node != desired.nodes.end() && !node->second.stays())
      texts.push_back(begin + named(host) + end + ": " + why + how_to_bury(node->second));
    else if (node != desired.nodes.end() && !why_silent(facts, host).empty())
      silent.push_back(host);
    else
      texts.push_back(begin + named(host) + end + ": " + why);
  }
  if (!silent.empty()) texts.push_back(begin + named(hosts_in_short(silent)) + end);
  return texts;
}

}  // namespace kiln::resources

#include "import/import.h"

#include <algorithm>
#include <iterator>

#include "base/text.h"
#include "catalog/catalog.h"
#include "config/decoding/format.h"
#include "import/api_rows.h"
#include "import/ovirt.h"
#include "import/provider.h"
#include "model/logging.h"
#include "model/silence.h"
#include "resources/bgp/bgp.h"
#include "resources/central/central.h"
#include "resources/central/firewall.h"
#include "resources/central/rbac.h"
#include "resources/central/server.h"
#include "resources/host/logging.h"
#include "resources/kinds.h"
#include "resources/nb/global_options.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"
#include "resources/podman/podman.h"

namespace kiln::importer {
namespace {

/// Tables of the northbound that the file has no words for.
const std::vector<std::string>& other_tables() {
  static const std::vector<std::string> kTables = {"Network_Function", "Network_Function_Group",
                                                   "Sample_Collector", "Sampling_App"};
  return kTables;
}

RowsLook table_look(const std::string& table) {
  return {Database::northbound, table, {"external_ids"}};
}

std::vector<Probe> northbound_probes() {
  std::vector<Probe> probes;
  for (const RowKind* kind : catalog::row_kinds()) probes.push_back({kCluster, resources::look_of(*kind)});
  probes.push_back({kCluster, resources::global_settings_look()});
  for (const std::string& table : other_tables()) probes.push_back({kCluster, table_look(table)});
  // With these, the rows also have the columns that a configuration cannot express.
  for (const RowKind* kind : catalog::row_kinds())
    probes.push_back({kCluster, RowsLook{Database::northbound, kind->table, {}}});
  return probes;
}

void note_other_tables(const Facts& facts, Imported& to) {
  for (const std::string& table : other_tables()) {
    const auto* rows = facts.seen<RowsSeen>(kCluster, table_look(table));
    if (rows && !rows->rows().empty())
      to.notes[""].push_back("Not imported, stays unmanaged: " +
                             count_of(rows->rows().size(), "row", "rows") + " of " + table + ".");
  }
}

std::string name_of_node(const Facts& facts, const HostName& host) {
  if (const ovsdb::Value* ids = resources::switch_external_ids(facts, host))
    if (const auto id = ids->at("system-id"); id && !id->empty()) return *id;
  const auto* seen = facts.seen<HostSeen>(host, HostLook{});
  return seen ? seen->hostname.substr(0, seen->hostname.find('.')) : "";
}

/// Each host's name in the file. Two hosts with one are an error, as is a name that the file cannot hold.
Result<std::map<std::string, std::string>> names_of(const Desired& hosts, const Facts& facts,
                                                    const std::map<std::string, std::string>& given) {
  std::map<std::string, std::string> names;
  std::map<std::string, std::string> taken;
  for (const NodeSpec* host : hosts.nodes_in_file_order()) {
    const auto said = given.find(host->name);
    const std::string name = said != given.end() ? said->second : name_of_node(facts, host->name);
    if (!config::is_normal(Format::node_name, name))
      return fail(ErrorCode::failed, host->name + " has the name `" + name +
                                         "`, which is not a valid node name: choose one with --host " +
                                         host->name + "=NAME");
    if (const auto [other, fresh] = taken.emplace(name, host->name); !fresh)
      return fail(ErrorCode::failed, other->second + " and " + host->name + " both have the name `" + name +
                                         "`: choose another with --host " + host->name + "=NAME");
    names[host->name] = name;
  }
  return names;
}

/// The first thing that a host did not say, which the file would then lack.
Result<> all_seen(const std::vector<Probe>& probes, const Facts& facts) {
  for (const Probe& probe : probes) {
    // A server that is not a member has no RAFT status, and a host without ovsdb-tool no readable file.
    if (std::holds_alternative<RaftLook>(probe.look)) continue;
    if (const std::string all = why_silent(facts, probe.host); !all.empty() && probe.host != kCluster)
      return fail(ErrorCode::unreachable, told_together({{probe.host, all}}).front());
    if (const auto why = facts.unknown(probe.host, probe.look))
      return fail(ErrorCode::unreachable, (probe.host == kCluster ? "the northbound database" : probe.host) +
                                              ", " + describe(probe.look) + ": " + *why);
  }
  return {};
}

/// Without these the first apply would open what kiln has closed. Nodes are let in by addresses, others by
/// networks.
void import_confinement(const Facts& facts, const HostName& host, Desired& to) {
  const std::string options =
      content_of(facts, host, {resources::server_environment_path(Database::southbound)});
  if (options.contains("pssl:" + std::to_string(resources::kUnrestrictedPort))) to.central.rbac = true;
  if (options.contains(resources::kOnlyTls13)) to.central.tls.min_version = "1.3";
  if (const std::string ciphers = between(options, "--ssl-ciphers=", " \"'\n");
      !ciphers.empty() && ciphers != resources::kDefaultCiphers)
    to.central.tls.ciphers = split(ciphers, ':');
  if (const auto* policy = facts.seen<FileSeen>(host, FileLook{resources::kPolicyPath}))
    if (const std::string zone = between(policy->content, "<ingress-zone name=\"", "\""); zone != "ANY")
      to.firewall.zone = zone;
  resources::Admitted admitted = resources::admitted_on(facts, host);
  if (!admitted.contains(client_port(Database::southbound)) || to.firewall.manage != "none") return;
  to.firewall.manage = facts.seen(host, FileLook{resources::kRulesPath}) ? "nftables" : "firewalld";
  const std::set<std::string>& clients = admitted[client_port(Database::northbound)];
  for (const std::string& peer : admitted[client_port(Database::southbound)])
    if (peer.contains('/'))
      (clients.contains(peer) ? to.firewall.clients : to.firewall.chassis).push_back(peer);
}

}  // namespace

void name_cluster(const std::string& name, Imported& to) {
  to.desired.cluster.name = name.empty() ? "imported" : name;
  if (!name.empty()) return;
  to.notes["cluster"].push_back(
      "This name is a guess. It goes into the ownership mark of every managed row, so choose it before the "
      "first apply.");
}

std::string content_of(const Facts& facts, const HostName& host, const FileLook& look) {
  const auto* file = facts.seen<FileSeen>(host, look);
  return file ? file->content : "";
}

std::string between(const std::string& text, std::string_view start, const char* ends) {
  const std::size_t at = text.find(start);
  if (at == std::string::npos) return "";
  const std::size_t from = at + start.size();
  return text.substr(from, text.find_first_of(ends, from) - from);
}

std::vector<Probe> import_probes(const Desired& hosts) {
  std::vector<Probe> probes;
  for (const NodeSpec* host : hosts.nodes_in_file_order()) {
    const auto add = [&](Look look) { probes.push_back({host->name, std::move(look)}); };
    add(HostLook{});
    for (const char* daemon : resources::kBgpDaemons) add(resources::last_bgp_configuration(daemon));
    add(FileLook{resources::kPolicyPath});
    add(FolderLook{resources::kPodmanPortsDirectory});
    for (const ServiceKind& service : service_kinds()) {
      if (!service.mark.empty()) add(FileLook{service.mark});
      if (service.has_own_unit())
        for (const std::string& path : service.settings) add(FileLook{path});
    }
    for (const DaemonKind& daemon : logged_daemons()) {
      add(UnitLook{std::string(daemon.unit)});
      add(FileLook{resources::levels_path(daemon.name)});
    }
    for (const Database database : {Database::northbound, Database::southbound}) {
      add(DatabaseFileLook{database});
      add(RaftLook{database});
      add(FileLook{resources::server_environment_path(database)});
    }
    for (const char* path : {resources::kNbctlPath, resources::kRulesPath}) add(FileLook{path});
    add(FileLook{resources::key_path(kClientName), false});
    for (const Probe& probe : resources::marks_of_certificates(host->name)) add(probe.look);
    for (const RowsLook& rows : {resources::open_vswitch_look(), resources::bridges_look(),
                                 resources::ports_look(), resources::interfaces_look()})
      add(rows);
  }
  std::ranges::move(northbound_probes(), std::back_inserter(probes));
  probes.push_back({kCluster, resources::connections_look(Database::northbound)});
  return probes;
}

std::string marked_cluster(const ImportSource& source) {
  for (const auto& [probe, fact] : source.facts.all()) {
    const auto* seen = std::get_if<Seen>(&fact);
    const auto* file = seen ? std::get_if<FileSeen>(seen) : nullptr;
    if (!file) continue;
    // "# made by kiln for edge:chassis/n1; …"
    if (std::string cluster = between(file->content, resources::kFileMark, ":"); !cluster.empty())
      return cluster;
  }
  return "";
}

Result<Imported> import_hosts(const Desired& hosts, const std::map<std::string, std::string>& names,
                              const std::string& cluster, engine::Seams& seams, const engine::Limits& limits,
                              bool of_ovirt) {
  std::vector<Probe> probes = import_probes(hosts);
  if (of_ovirt) std::ranges::move(ovirt_directory_probes(hosts), std::back_inserter(probes));
  Facts facts = observe(hosts, probes, seams, limits);
  KILN_TRY(all_seen(probes, facts));
  KILN_TRY_ASSIGN(auto found, names_of(hosts, facts, names));
  ImportSource source{hosts, facts, std::move(found), of_ovirt};
  std::vector<Probe> units = import_unit_probes(source);
  for (Probe& probe : import_certificate_probes(source)) units.push_back(std::move(probe));
  if (of_ovirt) std::ranges::move(ovirt_file_probes(source), std::back_inserter(units));
  facts.merge(observe(hosts, units, seams, limits));
  KILN_TRY(all_seen(units, facts));
  const std::size_t api_rows = of_ovirt ? 0 : separate_api_rows(facts, false);
  Imported imported = imported_from(source, cluster);
  if (api_rows > 0)
    imported.notes[""].push_back(
        "Not imported, stays with the provider: " + count_of(api_rows, "row", "rows") + " of the API.");
  if (of_ovirt) KILN_TRY(import_ovirt_hosts(source, imported));
  return imported;
}

Imported imported_from(const ImportSource& source, const std::string& cluster) {
  Imported imported;
  const std::string marked = marked_cluster(source);
  name_cluster(cluster.empty() ? marked : cluster, imported);
  imported.desired.cluster.adopt = imported.desired.cluster.name != marked;
  import_nodes(source, imported);
  for (const auto& [host, name] : source.names) import_confinement(source.facts, host, imported.desired);
  if (!imported.desired.cluster.adopt) import_certificates(source, imported);
  if (source.of_ovirt) return imported;  // the rows stay those of the API
  import_provider(source, imported);
  import_network(source.facts, imported);
  import_workloads(source, imported);
  import_bgp(source, imported);
  note_other_tables(source.facts, imported);
  return imported;
}

Result<Imported> import_northbound(const Desired& source, const std::string& cluster, bool with_api,
                                   engine::Seams& seams, const engine::Limits& limits) {
  const std::vector<Probe> probes = northbound_probes();
  Facts facts = observe(source, probes, seams, limits);
  if (auto why = facts.cause(kCluster, probes.front().look))
    return fail(ErrorCode::unreachable, std::move(*why));
  std::vector<std::string> names = with_api ? api_names(facts) : std::vector<std::string>();
  const std::size_t api_rows = separate_api_rows(facts, with_api);
  std::set<std::string> owners;
  bool has_unmarked = false;
  for (const RowKind* kind : catalog::row_kinds()) {
    const RowsSeen* rows = resources::rows_seen(facts, *kind);
    has_unmarked = has_unmarked || rows->marks().size() < rows->rows().size();
    for (const auto& [mark, uuid] : rows->marks()) owners.emplace(mark.substr(0, mark.find(':')));
  }
  const bool has_one_owner = owners.size() == 1 && config::is_normal(Format::label, *owners.begin());
  Imported imported;
  name_cluster(cluster.empty() && has_one_owner ? *owners.begin() : cluster, imported);
  imported.desired.cluster.adopt = has_unmarked;
  imported.desired.cluster.adopt_api = with_api && api_rows > 0;
  if (!names.empty()) imported.notes[""] = std::move(names);
  if (!with_api && api_rows > 0)
    imported.notes[""].push_back("Not imported: " + count_of(api_rows, "row", "rows") +
                                 " of `kiln serve`. --api imports them.");
  imported.desired.northbound = source.northbound;
  if (owners.contains(imported.desired.cluster.name))
    imported.notes["cluster"].emplace_back(
        "A kiln configuration with this name already manages rows in the database, and this file replaces "
        "it: if you remove one of its objects here, apply deletes that object. To add a second "
        "configuration, import with another --name.");
  if (has_unmarked)
    imported.notes["cluster"].emplace_back(
        "If another program manages some of the objects below, remove them from this file before you apply "
        "it.");
  import_network(facts, imported);
  note_other_tables(facts, imported);
  return imported;
}

}  // namespace kiln::importer

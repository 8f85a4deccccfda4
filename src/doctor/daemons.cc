#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>

#include "base/address.h"
#include "base/text.h"
#include "catalog/global_options.h"
#include "doctor/checks.h"
#include "resources/central/central.h"
#include "resources/central/rbac.h"
#include "resources/central/upgrade.h"
#include "resources/daemon.h"
#include "resources/host/host_releases.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/paths.h"
#include "resources/provider/provider.h"
#include "resources/relay/relay.h"
#include "resources/relay/remotes.h"
#include "resources/resources.h"
#include "survey/status_parts.h"

// Checks of `kiln doctor`: what runs on the nodes, with which arguments, and in which version.

namespace kiln::doctor {
namespace {

using resources::connections_look;
using resources::kControllerUnit;
using resources::kNorthdUnit;

const UnitSeen* active(const Patient& patient, const HostName& host, const std::string& unit) {
  const auto* seen = patient.facts().seen<UnitSeen>(host, UnitLook{unit});
  return seen && seen->active_state == "active" ? seen : nullptr;
}

void judge_wanted(const Patient& patient, const HostName& host, const std::string& unit, Examination& found) {
  if (note_unknown(patient, host, UnitLook{unit}, found) || active(patient, host, unit)) return;
  const auto* seen = patient.facts().seen<UnitSeen>(host, UnitLook{unit});
  const std::string mend =
      fmt::format("{}; `journalctl -u {}` on the host shows why it stopped", kApply, unit);
  const resources::Upgrade& upgrade = upgrade_in(patient.context);
  if (!seen)
    found.fail(host, unit + " is not installed", kApply);
  else if (unit == kNorthdUnit && resources::is_masked(seen) &&
           resources::is_northd_held(upgrade.of(host), upgrade.served))
    found.warn(host, unit + " starts after the databases are converted; until then other nodes write to them",
               "run `kiln plan` to see what the conversion is waiting for");
  else if (seen->load_state == "masked" || seen->file_state == "masked")
    found.fail(host, unit + " is masked", kApply);
  else
    found.fail(host,
               unit + " is " + seen->active_state +
                   (seen->sub_state == seen->active_state ? "" : " (" + seen->sub_state + ')'),
               mend);
}

/// What maintenance has stopped, and runs.
void judge_drained(const Patient& patient, const NodeSpec& node, Examination& found) {
  if (!node.drained()) return;
  for (const DaemonKind& daemon : daemon_kinds())
    if (daemon.stops_in_maintenance && active(patient, node.name, daemon.unit))
      found.warn(node.name, daemon.unit + " is running, but the node is in maintenance", kApply);
}

/// A daemon of OVN's on a node that the file does not give it to.
void judge_unwanted(const Patient& patient, const NodeSpec& node, Examination& found) {
  for (const ServiceKind& service : service_kinds()) {
    if (resources::runs_service(patient.desired(), patient.placement(), node.name, service.name)) continue;
    // An Open vSwitch that kiln did not start is the host's own, and so is a unit that kiln did not write.
    if ((service.name == "switch" || service.has_own_unit()) &&
        !resources::has_unwanted_service(patient.context, node.name, service))
      continue;
    for (const DaemonKind* daemon : service.daemons())
      if (const std::string& unit = daemon->unit; active(patient, node.name, unit))
        found.warn(node.name,
                   fmt::format("{} is running, but the configuration does not give this node the {} service",
                               unit, service.name),
                   fmt::format("{}; if kiln did not start it, run `systemctl disable --now {}` on the host",
                               kApply, unit));
  }
}

/// Debian's options of ovs-ctl(8), which are the operator's to write.
const FileLook& switch_options_look() {
  static const FileLook kLook{"/etc/default/openvswitch-switch"};
  return kLook;
}

/// Options that undo what kiln has made, each time that Open vSwitch starts (ovs-ctl(8)).
void judge_switch_options(const Patient& patient, const NodeSpec& node, Examination& found) {
  if (!patient.placement().has(node.name, "switch")) return;
  const auto* file = patient.facts().seen<FileSeen>(node.name, switch_options_look());
  if (!file) return;
  const std::map<std::string, std::string> undoes = {
      {"--delete-bridges", "each start of Open vSwitch deletes all bridges, with their ports and workloads"},
      {"--delete-transient-ports", "each start of Open vSwitch deletes the workloads' ports"},
      {"--no-ovs-vswitchd", "ovs-vswitchd is not started"},
      {"--no-ovsdb-server", "ovsdb-server is not started"},
      {"--system-id", "each start of Open vSwitch overwrites the system-id, which renames the chassis"}};
  for (const std::string& line : split(file->content, '\n')) {
    if (trim(line).starts_with('#')) continue;
    for (const auto& [option, what] : undoes) {
      const std::size_t at = line.find(option);
      if (at == std::string::npos) continue;
      const std::size_t end = line.find_first_of(" \t\"'", at);
      const std::string word = line.substr(at, end == std::string::npos ? end : end - at);
      if (word == "--system-id=" + node.name) continue;
      found.warn(node.name, switch_options_look().path + " has " + word + ": " + what,
                 "remove the option from that file on the host");
    }
  }
}

std::set<std::string> as_set(const std::string& endpoints) {
  std::set<std::string> set;
  for (const std::string& endpoint : split(endpoints, ',')) set.insert(normal_words(endpoint));
  return set;
}

/// Endpoints that a daemon works with, against those of the deployment. Their order means nothing.
void judge_list(const HostName& host, const std::string& of, const std::string& seen,
                const std::string& wanted, Examination& found) {
  const std::set<std::string> has = as_set(seen);
  const std::set<std::string> all = as_set(wanted);
  if (has == all) return;
  const std::string evidence = fmt::format("{} is {}; the deployment has {}", of,
                                           seen.empty() ? "empty" : seen, wanted.empty() ? "none" : wanted);
  const bool any = std::ranges::any_of(has, [&](const std::string& one) { return all.contains(one); });
  if (any)
    found.warn(host, evidence, kApply);
  else
    found.fail(host, evidence, kApply);
}

/// The argument of the running process, without its name.
std::string argument(const UnitSeen& unit, std::string_view name) {
  for (const std::string& one : unit.command_line)
    if (one.starts_with(name)) return one.substr(name.size());
  return {};
}

/// A key of Open_vSwitch, "" without it; nothing once it is said why it is not known.
std::optional<std::string> external_id(const Patient& patient, const HostName& host, const std::string& key,
                                       Examination& found) {
  if (!rows_on(patient, host, resources::open_vswitch_look(), found)) return std::nullopt;
  const ovsdb::Value* external_ids = resources::switch_external_ids(patient.facts(), host);
  return external_ids ? external_ids->at(key).value_or("") : "";
}

RowsLook northbound_look() {
  return {Database::northbound, "NB_Global", {"connections", "options"}};
}
const std::string kNorthdKey(catalog::kNorthdProbeOption);
constexpr const char* kRemoteKey = "ovn-remote-probe-interval";

void judge_rows_of_probes(const Patient& patient, Examination& found) {
  const Facts& facts = patient.facts();
  for (const Database database : {Database::northbound, Database::southbound}) {
    if (note_unknown(patient, kCluster, connections_look(database), found)) continue;
    if (const auto* rows = facts.seen<RowsSeen>(kCluster, connections_look(database)))
      for (const auto& [uuid, row] : rows->rows())
        if (column(row, "inactivity_probe").as_integer() == 0)
          found.warn(
              std::string(schema_name(database)),
              "inactivity_probe of connection " + column(row, "target").as_string().value_or("") +
                  " is 0, so dead connections are never closed",
              column(row, "external_ids").at(kOwnerKey)
                  ? kApply
                  : fmt::format("on a central node, run `ovn-{}ctl set Connection {} inactivity_probe=60000`",
                                short_name(database), uuid.text()));
  }
  if (note_unknown(patient, kCluster, northbound_look(), found)) return;
  if (const auto* rows = facts.seen<RowsSeen>(kCluster, northbound_look()))
    for (const auto& [uuid, row] : rows->rows())
      if (column(row, "options").at(kNorthdKey) == "0")
        found.warn("OVN_Northbound",
                   std::string("NB_Global options:") + kNorthdKey +
                       " is 0: an ovn-northd that loses its database server keeps its lock, so no standby "
                       "becomes active",
                   kApply);
}

AppctlLook version_look(const DaemonKind& daemon) {
  return {daemon.target, "version"};
}

/// "25.03.0" of "ovn-northd 25.03.0\nOpen vSwitch Library 3.5.0" and of "25.03.0~git1".
std::string release_in(const std::string& text) {
  const std::string line = text.substr(0, text.find('\n'));
  for (const std::string& word : split(line, ' '))
    if (!word.empty() && std::isdigit(static_cast<unsigned char>(word.front())))
      return word.substr(0, word.find_first_not_of("0123456789."));
  return {};
}

/// What brings the installed program in the place of the one that runs.
std::string how_to_run_installed(const Patient& patient, const HostName& host, const DaemonKind& daemon) {
  if (daemon.unit == kNorthdUnit) {
    const bool waits = resources::is_masked(patient.facts().seen<UnitSeen>(host, UnitLook{daemon.unit}));
    return waits ? "leave it running: it writes to the databases until `kiln apply` converts them and starts "
                   "the new version"
                 : kApply;
  }
  if (daemon.package != survey::kOvnPackage)
    return patient.desired().packages.ovs.empty()
               ? "set `ovs` in [packages]; `kiln apply` then restarts the daemon and keeps the flows"
               : kApply;
  return fmt::format("run `systemctl restart {}` on the host, one host at a time", daemon.unit);
}

/// The provider has no package, but records the files with which it starts.
void judge_provider_files(const Patient& patient, const HostName& host, Examination& found) {
  if (!resources::runs_provider(patient.desired(), patient.placement(), host)) return;
  const ProviderLook look = resources::provider_look(patient.desired().provider, patient.context.node(host));
  if (note_unknown(patient, host, look, found)) return;
  if (const auto seen = resources::provider_on(patient.facts(), host, look); seen && !seen->is_loaded)
    found.warn(host, "the provider's program or settings have changed since it started", kApply);
}

void judge_running_versions(const Patient& patient, const HostName& host, Examination& found) {
  for (const DaemonKind& daemon : daemon_kinds()) {
    if (!active(patient, host, daemon.unit)) continue;
    if (daemon.name == kProviderService) judge_provider_files(patient, host, found);
    if (daemon.package.empty() || note_unknown(patient, host, PackageLook{daemon.package}, found)) continue;
    const std::string installed =
        release_in(resources::upstream_version(patient.facts(), host, daemon.package));
    if (installed.empty() || note_unknown(patient, host, version_look(daemon), found)) continue;
    const auto* said = patient.facts().seen<TextSeen>(host, version_look(daemon));
    const std::string running = said ? release_in(said->text) : "";
    if (running.empty())
      found.unknown(host, daemon.unit + " does not report its version");
    else if (running != installed)
      found.warn(
          host, fmt::format("{} is running version {}, but {} is installed", daemon.unit, running, installed),
          how_to_run_installed(patient, host, daemon));
  }
}

/// Which versions of a package the nodes have; a finding if there is more than one.
std::string judge_package(const Patient& patient, const std::string& name, const std::string& package,
                          Examination& found) {
  std::map<std::string, std::vector<std::string>> nodes;
  for (const NodeSpec* node : patient.desired().nodes_in_file_order()) {
    note_unknown(patient, node->name, PackageLook{package}, found);
    if (const std::string version = resources::upstream_version(patient.facts(), node->name, package);
        !version.empty())
      nodes[version].push_back(node->name);
  }
  std::vector<std::string> texts;
  for (const auto& [version, names] : nodes) texts.push_back(version + " on " + join(names, ", "));
  if (nodes.size() > 1)
    found.warn(name, join(texts, "; "),
               "set `ovn` in [packages] to bring all nodes to one release; `kiln apply` resumes an "
               "interrupted upgrade");
  return nodes.empty() ? "" : name + ' ' + nodes.begin()->first;
}

/// What apt changes by itself, in the order that it likes: Open vSwitch loses its flows, and a conversion
/// waits.
void judge_unattended(const Patient& patient, const HostName& host, Examination& found) {
  if (note_unknown(patient, host, UnattendedLook{}, found)) return;
  const auto* seen = patient.facts().seen<TextSeen>(host, UnattendedLook{});
  if (!seen) return;
  const std::string packages(trim(seen->text));
  found.warn(
      host,
      "unattended-upgrades may upgrade " + packages +
          " at any time, which causes packet loss during the installation",
      "run `apt-mark hold " + packages + "` on the host; `kiln apply` can still upgrade held packages");
}

}  // namespace

void judge_units(const Patient& patient, Examination& found) {
  std::size_t count = 0;
  for (const auto& [host, units] :
       resources::units_to_run(patient.desired(), patient.placement(), patient.facts())) {
    for (const std::string& unit : units) judge_wanted(patient, host, unit, found);
    if (patient.facts().seen<HostSeen>(host, HostLook{})) count += units.size();
  }
  for (const NodeSpec* node : patient.desired().nodes_in_file_order()) {
    note_unknown(patient, node->name, HostLook{}, found);
    judge_unwanted(patient, *node, found);
    judge_drained(patient, *node, found);
    judge_switch_options(patient, *node, found);
  }
  std::vector<std::string> drained;
  for (const NodeSpec* node : patient.desired().nodes_in_file_order())
    if (node->drained()) drained.push_back(node->name);
  const std::string maintenance = drained.empty() ? "" : "in maintenance: " + join(drained, ", ") + "; ";
  found.passed = fmt::format("{}all {} are running, and no other OVN unit is running", maintenance,
                             count_of(count, "unit", "units"));
}

void judge_endpoints(const Patient& patient, Examination& found) {
  const std::string nb = patient.context.endpoints(Database::northbound);
  const std::string sb = patient.context.endpoints(Database::southbound);
  for (const NodeSpec* node : patient.desired().nodes_in_file_order()) {
    const HostName& host = node->name;
    if (patient.placement().has(host, "central") &&
        !note_unknown(patient, host, UnitLook{kNorthdUnit}, found))
      if (const UnitSeen* unit = active(patient, host, kNorthdUnit)) {
        judge_list(host, "--ovnnb-db of the running ovn-northd", argument(*unit, "--ovnnb-db="), nb, found);
        judge_list(host, "--ovnsb-db of the running ovn-northd", argument(*unit, "--ovnsb-db="),
                   resources::unrestricted_endpoints(patient.context), found);
      }
    // ovn-controller follows the row while it runs (ovn-controller(8), external_ids:ovn-remote).
    if (!patient.placement().has(host, "chassis")) continue;
    if (const auto remote = external_id(patient, host, "ovn-remote", found);
        remote && active(patient, host, kControllerUnit))
      judge_list(host, "ovn-remote of ovn-controller", *remote,
                 resources::chassis_remotes(patient.context, *node).text, found);
  }
  found.passed = "the running daemons use " + (sb.empty() ? std::string("no database") : sb) +
                 (resources::relay_nodes(patient.context).empty() ? "" : " and its relays");
}

void judge_inactivity_probes(const Patient& patient, Examination& found) {
  if (!patient.desired().has_external_databases()) judge_rows_of_probes(patient, found);
  for (const NodeSpec* node : patient.desired().nodes_in_file_order()) {
    if (!patient.placement().has(node->name, "chassis")) continue;
    if (external_id(patient, node->name, kRemoteKey, found) == "0")
      found.warn(node->name,
                 std::string("external_ids:") + kRemoteKey +
                     " is 0, so ovn-controller does not notice when it loses its southbound server",
                 kApply);
  }
  found.passed = "no inactivity probe is disabled";
}

void judge_versions(const Patient& patient, Examination& found) {
  const std::string ovn = judge_package(patient, "OVN", survey::kOvnPackage, found);
  const std::string ovs = judge_package(patient, "Open vSwitch", survey::kOvsPackage, found);
  for (const NodeSpec* node : patient.desired().nodes_in_file_order())
    judge_running_versions(patient, node->name, found);
  for (const NodeSpec* node : patient.desired().nodes_in_file_order())
    judge_unattended(patient, node->name, found);
  for (const NodeSpec* node : patient.desired().nodes_in_file_order())
    if (const std::string why = resources::why_netavark_is_too_old(*node, patient.facts()); !why.empty())
      found.warn(node->name, why,
                 "upgrade netavark and podman on that node; Debian 13 has suitable versions");
  for (std::string& note : resources::warnings_of_untested_releases(patient.desired(), patient.facts()))
    found.notes.push_back(std::move(note));
  found.passed = fmt::format("{}{}{} installed and running on all nodes", ovn, ovn.empty() ? "" : ", ", ovs);
}

std::vector<Probe> doctor_daemon_probes(const Desired& desired) {
  std::vector<Probe> probes;
  for (const Database database : {Database::northbound, Database::southbound})
    probes.push_back({kCluster, connections_look(database)});
  probes.push_back({kCluster, northbound_look()});
  for (const auto& [name, node] : desired.nodes) {
    probes.push_back({name, resources::open_vswitch_look()});
    probes.push_back({name, FileLook{resources::kSwitchMarkPath}});
    probes.push_back({name, switch_options_look()});
    probes.push_back({name, UnattendedLook{}});
    for (const DaemonKind& daemon : daemon_kinds())
      if (!daemon.package.empty())
        probes.insert(probes.end(), {{name, version_look(daemon)}, {name, PackageLook{daemon.package}}});
  }
  return probes;
}

}  // namespace kiln::doctor

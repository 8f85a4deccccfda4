#include "health/host_checks.h"

#include <algorithm>
#include <cstdlib>
#include <set>

#include "base/address.h"
#include "base/text.h"
#include "base/version.h"
#include "catalog/catalog.h"
#include "health/link_checks.h"
#include "health/networks.h"
#include "health/works.h"
#include "health/works_parts.h"
#include "resources/bgp/bgp.h"
#include "resources/central/listen_target.h"
#include "resources/central/server.h"
#include "resources/context.h"
#include "resources/daemon_status.h"
#include "resources/host/apt.h"
#include "resources/host/disk.h"
#include "resources/host/mark.h"
#include "resources/nb/roster.h"
#include "resources/nb/rows.h"
#include "resources/ovs/bridge_unit.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/paths.h"
#include "resources/resources.h"
#include "resources/rows/owned.h"

// What only the hosts can tell is wrong with the file.

namespace kiln::health {

using namespace resources;

namespace {

constexpr const char* kMicroOvnUnit = "snap.microovn.daemon.service";

bool is_address_of_a_bridge(const NodeSpec& node, const std::string& ip) {
  return std::ranges::any_of(node.bridges, [&](const auto& named) {
    return named.second.address.substr(0, named.second.address.find('/')) == ip;
  });
}

/// Names only the settings that are still missing. `bridges` are those that use the kernel datapath.
std::string userspace_datapath_advice(const NodeSpec& node, const std::vector<std::string>& bridges) {
  std::vector<std::string> tables;
  for (const std::string& bridge : bridges)
    if (std::string table = datapath_table(node, bridge); std::ranges::count(tables, table) == 0)
      tables.push_back(std::move(table));
  std::string advice =
      "install a kernel that has the module, or set `datapath = \"netdev\"` in " + join(tables, " and ");
  if (node.datapath == "netdev") return advice + " too; a bridge does not inherit the node's `datapath`";
  const auto is_on_a_bridge = [&](const std::string& ip) { return is_address_of_a_bridge(node, ip); };
  if (bridges.front() == kIntegrationBridge && !std::ranges::all_of(node.encap_ips(), is_on_a_bridge))
    advice += "; `encap` must then be the `address` of a bridge";
  return advice;
}

/// Open vSwitch takes the row of a bridge whose datapath the kernel has not, and makes nothing of it.
void check_kernel_datapath(const NodeSpec& node, bool chassis, const HostSeen& host, Diags& diags) {
  if (host.kernel_datapath != "missing") return;
  std::vector<std::string> bridges;
  if (chassis && node.integration_datapath() == "system") bridges.emplace_back(kIntegrationBridge);
  for (const auto& [name, bridge] : node.bridges)
    if (bridge.datapath == "system") bridges.push_back(name);
  if (bridges.empty()) return;
  const auto first = node.bridges.find(bridges.front());
  const Places& places = first == node.bridges.end() ? node.places : first->second.places;
  Diag& diag = diags.error(
      "no-kernel-datapath", places.at("datapath"),
      node.name + " has no openvswitch kernel module, so it cannot create " + join(bridges, ", "));
  diag.notes.push_back({"`modprobe -n openvswitch` fails on that node", {}});
  diag.help = userspace_datapath_advice(node, bridges);
}

/// What has the address may give it up by this plan: a bridge that the file no longer has, or no longer gives
/// the address.
void check_encap_stays(const NodeSpec& node, const std::string& ip, const LinkSeen& link,
                       const Context& context, Diags& diags) {
  const std::string given = address_in_unit(context.facts, node.name, link.name);
  const bool goes = unwanted_bridges(context, node).contains(link.name) &&
                    !outlives_configuration(context, node, link.name);
  if (!goes && given.substr(0, given.find('/')) != ip) return;
  diags
      .error("address-not-on-node", node.places.at(node.encap_key()),
             node.name + " would lose the encap address " + ip + ": it is on " + link.name +
                 ", and the configuration " +
                 (goes ? "no longer has that bridge" : "no longer gives that bridge this address"))
      .help = "keep the address on the bridge, or set `encap` to a different address";
}

/// The userspace datapath sends tunnels by its own bridges alone. Once ovn-controller runs it is told as what
/// does not work (works_links.cc).
void check_userspace_encap(const NodeSpec& node, const std::string& ip, const LinkSeen& link,
                           const Context& context, Diags& diags) {
  if (node.integration_datapath() != "netdev" || !has_peers(context) || node.drained()) return;
  if (link.name == "lo" || node.bridges.contains(link.name)) return;
  if (row_named(context.facts, node.name, interfaces_look(), link.name)) return;
  if (is_active(context.facts, node.name, kControllerUnit)) return;
  diags
      .warning("encap-outside-open-vswitch", node.places.at(node.encap_key()),
               node.name + " would have no tunnels: its encap address " + ip + " is on " + link.name +
                   ", which the userspace datapath does not use")
      .help = in_userspace_encap_is_on_a_bridge(node);
}

void check_encap(const NodeSpec& node, const std::string& ip, const HostSeen& host, const Context& context,
                 Diags& diags) {
  if (is_address_of_a_bridge(node, ip)) return;
  if (const LinkSeen* link = host.link_of(ip)) {
    check_userspace_encap(node, ip, *link, context, diags);
    return check_encap_stays(node, ip, *link, context, diags);
  }
  std::string addresses;
  for (const LinkSeen& link : host.links)
    for (const std::string& address : link.addresses)
      if (link.name != "lo") addresses += (addresses.empty() ? "" : ", ") + address + " (" + link.name + ')';
  Diag& diag = diags.error("address-not-on-node", node.places.at(node.encap_key()),
                           node.name + " does not have the encap address " + ip);
  diag.help = node.name + " has " + (addresses.empty() ? "no address" : addresses);
}

/// If [packages] names a release, validation has already checked that release.
void check_default_endpoint(const NodeSpec& node, const Context& context, Diags& diags) {
  if (node.encap.ip.empty() || node.encap.ips.size() < 2 || !context.desired.packages.ovn.empty()) return;
  const auto* package = context.facts.seen<PackageSeen>(node.name, PackageLook{"ovn-host"});
  const std::string version = package ? upstream_version(package->version) : "";
  if (version.empty() || version_numbers(version) >= version_numbers("24.09")) return;
  diags
      .warning("encap-default-ignored", node.places.at("encap.ip"),
               node.name + " has OVN " + version +
                   ", which cannot use `encap.ip` to choose the default among `encap.ips`")
      .help = "remove `encap.ip`, or upgrade to OVN 24.09 or later";
}

void check_encaps(const NodeSpec& node, const HostSeen& host, const Context& context, Diags& diags) {
  check_default_endpoint(node, context, diags);
  for (const std::string& ip : node.encap_ips()) check_encap(node, ip, host, context, diags);
}

/// The node that kiln created the host's integration bridge for, or "".
std::string node_of_integration_bridge(const HostName& host, const Desired& desired, const Facts& facts) {
  const ovsdb::Row* row = row_named(facts, host, bridges_look(), kIntegrationBridge);
  if (!row) return "";
  const std::vector<std::string> mark = split(column(*row, "external_ids").at(kOwnerKey).value_or(""), '/');
  return is_of(*row, desired.cluster.name) && mark.size() == 3 ? mark[1] : "";
}

/// A chassis keeps its name in system-id.conf and in the mark of br-int: another node's name there means that
/// this address leads to that node's machine, and everything done to it would be done to the wrong one.
void check_machine(const NodeSpec& node, const Context& context, Diags& diags) {
  const auto is_other = [&](const std::string& name) {
    return name != node.name && context.desired.nodes.contains(name);
  };
  const auto* file = context.facts.seen<FileSeen>(node.name, FileLook{kSystemIdPath});
  std::string name(file ? trim(file->content) : "");
  std::string evidence = "its " + std::string(kSystemIdPath) + " contains";
  if (!is_other(name) && context.placement.has(node.name, "chassis")) {
    name = node_of_integration_bridge(node.name, context.desired, context.facts);
    evidence = "its br-int was created for";
  }
  if (!is_other(name)) return;
  Diag& diag = diags.error("machine-of-another-node", node.places.at("address"),
                           "the machine at " + node.address + " is " + name + ", not " + node.name);
  diag.notes.push_back({evidence + " `" + name + '`', {}});
  diag.notes.push_back({name + " is defined here", context.node(name).places.self});
  const bool has_database = std::ranges::any_of(kClustered, [&](Database database) {
    return context.facts.seen(node.name, DatabaseFileLook{database}) != nullptr;
  });
  diag.help =
      "if the addresses are swapped, correct them; if the machine is a clone of " + name +
      (has_database
           ? ", reinstall it, because it has a copy of that node's databases"
           : ", run `rm -rf /etc/kiln /etc/systemd/system/kiln-* /etc/systemd/system/*.wants/kiln-* " +
                 std::string(kSystemIdPath) +
                 " /etc/openvswitch/conf.db /var/lib/openvswitch/conf.db` on the clone and reboot it");
}

/// A slip in the address of a central would be told to everybody.
void check_moved(const NodeSpec& node, const Facts& facts, Diags& diags) {
  const auto entry = entry_for(facts, node.name);
  if (!entry || entry->address.empty() || entry->address == node.address || node.state == "absent") return;
  diags
      .warning("unseen-at-new-address", node.places.at("address"),
               node.name + " is unreachable at its new address " + node.address +
                   "; its previous address was " + entry->address)
      .help = "check the address for a typo, unless the machine has really moved";
}

/// What was renamed would be deleted and made anew, without what others have written to it.
void check_renamed(const Context& context, Diags& diags) {
  std::set<Span> of_instances;
  for (const RowKind* kind : catalog::row_kinds()) {
    if (std::ranges::all_of(context.desired.rows_of(*kind),
                            [](const auto& row) { return row.second.moved.empty(); }))
      continue;
    const OwnedRows& rows = rows_in(context, *kind);
    if (rows.unwanted.empty()) continue;
    const std::string& lost = rows.unwanted.begin()->first;
    for (const auto& [key, row] : context.desired.rows_of(*kind)) {
      if (row.moved.empty() || row_of(context, row)) continue;
      const Span& place = row.places.at("moved");
      const bool is_of_instance = place.file.instance() != row.places.self.file.instance();
      if (is_of_instance && !of_instances.insert(place).second) continue;
      diags
          .warning("moved-from-nothing", place,
                   "`moved` names " + std::string(kind->called) + " `" + row.moved +
                       "`, which does not exist, and `" + lost + "` will be deleted")
          .help = is_of_instance ? "check the previous name of the instance"
                                 : "if you renamed `" + lost + "`, write moved = \"" + lost + '"';
    }
  }
}

/// Its server is let go only once nobody hears it any more (DeadMember).
void check_unheard(const NodeSpec& dead, const Desired& desired, const Facts& facts, Diags& diags) {
  for (const Database database : kClustered)
    for (const NodeSpec* node : desired.nodes_in_file_order()) {
      const auto* raft = facts.seen<RaftSeen>(node->name, RaftLook{database});
      if (!raft) continue;
      const std::string address = ssl_address(dead.address, raft_port(database));
      const auto server = std::ranges::find(raft->servers, address, &RaftServerSeen::address);
      if (server == raft->servers.end() || !server->heard_within(2 * raft->election_timer_ms)) continue;
      diags
          .warning("heard-though-dead", dead.places.at("state"),
                   dead.name + " is marked dead, but " + node->name + " received a message from its " +
                       std::string(schema_name(database)) + " server " +
                       std::to_string(*server->last_message_ms) + " ms ago")
          .help =
          "to remove a running node, set `state = \"absent\"`; if it has just been powered off, kiln waits "
          "until the cluster no longer hears from it";
      return;
    }
}

void check_clock(const NodeSpec& node, const HostSeen& host, const Facts& facts, Diags& diags) {
  constexpr std::int64_t kAllowedMs = 60000;
  const auto* controller = facts.seen<HostSeen>(kController, HostLook{});
  if (!controller) return;
  const std::int64_t off = host.time_ms - controller->time_ms;
  if (off < kAllowedMs && off > -kAllowedMs) return;
  diags
      .error("clock-off", node.places.self,
             "the clock of " + node.name + " is " + std::to_string(std::abs(off) / 1000) +
                 (off < 0 ? " s behind" : " s ahead of") + " the local machine")
      .help =
      "synchronise the clocks (chrony, systemd-timesyncd); certificates are not valid on a host with the "
      "wrong time";
}

/// A database that cannot write its log stops. Where there is none yet nothing is lost by an error; where
/// there is one, an apply may be what mends the host.
void check_disk(const NodeSpec& node, const HostSeen& host, const Facts& facts, Diags& diags) {
  constexpr std::int64_t kMiB = 1 << 20;
  constexpr std::int64_t kLeast = 512 * kMiB;
  if (host.free_bytes < 0 || host.free_bytes >= kLeast) return;
  for (const Database database : {Database::northbound, Database::southbound})
    if (facts.unknown(node.name, DatabaseFileLook{database})) return;
  const bool holds_one = facts.seen<DatabaseFileSeen>(node.name, DatabaseFileLook{Database::northbound}) ||
                         facts.seen<DatabaseFileSeen>(node.name, DatabaseFileLook{Database::southbound});
  if (holds_one && !why_no_room(facts, node.name).empty()) return;  // that is told as what does not work
  const std::string message = node.name + (holds_one ? " holds" : " will hold") +
                              " the databases but has only " + std::to_string(host.free_bytes / kMiB) +
                              " MiB free in /var/lib; at least " + std::to_string(kLeast / kMiB) +
                              " MiB are needed";
  const Span& place = node.places.at("services");
  (holds_one ? diags.warning("disk-almost-full", place, message)
             : diags.error("too-little-disk", place, message))
      .help = "free disk space on " + node.name;
}

/// The snap's daemon manages an Open vSwitch and an ovn-controller of its own on the same datapath.
void check_microovn(const NodeSpec& node, const Facts& facts, Diags& diags) {
  const auto* unit = facts.seen<UnitSeen>(node.name, UnitLook{kMicroOvnUnit});
  if (!unit || unit->load_state != "loaded") return;
  diags
      .error("other-ovn", node.places.self,
             node.name + " has MicroOVN (" + kMicroOvnUnit + " is " + unit->active_state +
                 "), which conflicts with the distribution packages that kiln uses")
      .help =
      "removing the snap deletes its databases (all logical networks, bridges and ports) and its CA; follow "
      "docs/guides/import.md to keep them, or remove the node from the configuration";
}

/// A chassis without kiln's options that was told of databases which are none of the file's nodes.
void check_southbound(const NodeSpec& node, const Context& context, Diags& diags) {
  const Facts& facts = context.facts;
  if (!facts.absent(node.name, FileLook{controller_environment_path()})) return;
  const auto remote = switch_external_id(facts, node.name, "ovn-remote");
  if (!remote || remote->empty() || context.is_at_a_node(*remote)) return;
  Diag& diag = diags.warning("other-southbound", node.places.self,
                             node.name + " is a chassis of another deployment: its ovn-remote is `" +
                                 *remote + "`, and kiln did not set it");
  diag.notes.push_back({"apply will make it a chassis of " + context.desired.cluster.name, {}});
  diag.help = "if it is in use, remove it from that deployment first";
}

/// With services = "auto" only the hosts tell who is central.
void check_centrals_at_work(const Desired& desired, const Placement& placement, Diags& diags) {
  std::vector<const NodeSpec*> drained;
  for (const NodeSpec* node : desired.nodes_in_file_order())
    if (placement.has(node->name, "central") && node->drained()) drained.push_back(node);
  if (drained.empty() || drained.size() < placement.centrals.size()) return;
  Diag& diag = diags.error(
      "no-central-at-work", drained.front()->places.at("state"),
      "all central nodes are in maintenance, so none could lead the databases and run ovn-northd");
  for (const NodeSpec* node : std::vector(drained.begin() + 1, drained.end()))
    diag.notes.push_back({node->name + " is also in maintenance", node->places.at("state")});
  diag.help = "set `state = \"present\"` on one of them";
}

/// Its files say that it is another deployment's: nothing is done to it, whatever the file says of it.
bool check_owner(const NodeSpec& node, const Desired& desired, const Facts& facts, Diags& diags) {
  const OtherOwner other = other_owner(desired, node.name, facts);
  if (other.cluster.empty()) return false;
  Diag& diag = diags.error("host-of-another-deployment", node.places.at("address"),
                           "the host at " + node.address + " belongs to the deployment `" + other.cluster +
                               "`, not to `" + desired.cluster.name + '`');
  diag.notes.push_back({"this is recorded in " + other.path + " on the host", {}});
  diag.help = "correct the address; to reuse the host, first remove it from `" + other.cluster +
              "` (`state = \"absent\"` in that configuration)";
  return true;
}

std::string places_of(const std::vector<HostName>& hosts) {
  std::vector<std::string> names;
  for (const HostName& host : hosts) names.push_back(host == kCluster ? "the northbound database" : host);
  return join(names, ", ");
}

RowsLook listener_marks_look() {
  return {Database::northbound, "Connection", {"external_ids"}};
}

/// A deployment that runs this database under the same name owns the same rows, but takes another lock.
void check_external_name(const Context& context, Diags& diags) {
  const ClusterSpec& cluster = context.desired.cluster;
  const auto* listeners = context.facts.seen<RowsSeen>(kCluster, listener_marks_look());
  if (!listeners || context.desired.mode() != Mode::northbound) return;
  if (std::ranges::any_of(listeners->rows(),
                          [&](const auto& row) { return is_of(row.second, cluster.name); }))
    diags
        .error("two-deployments", cluster.places.at("name"),
               "the kiln deployment that runs this northbound database is also named `" + cluster.name + '`')
        .help = "choose another name, or add the networks to that deployment's configuration";
}

/// Two deployments may have one name, and a file that has hosts of both is wrong about some of them.
void check_identity(const Context& context, Diags& diags) {
  const auto& found = identity_in(context).found;
  if (found.size() < 2) return;
  const ClusterSpec& cluster = context.desired.cluster;
  Diag& diag = diags.error("two-deployments", cluster.places.at("name"),
                           "the hosts belong to " + std::to_string(found.size()) +
                               " different deployments named `" + cluster.name + '`');
  for (const auto& [id, hosts] : found) diag.notes.push_back({places_of(hosts) + ": " + id, {}});
  diag.help =
      "check that no address points to a host of the other deployment; if a machine was restored from an old "
      "image, delete " +
      std::string(kMarkPath) + " on it";
}

}  // namespace

std::vector<Probe> probes_of_host_checks(const Desired& desired) {
  std::vector<Probe> probes = probes_of_tls(desired);
  if (desired.mode() == Mode::northbound) probes.push_back({kCluster, listener_marks_look()});
  for (const auto& [name, node] : desired.nodes)
    for (Probe& probe : probes_of_owner(name)) probes.push_back(std::move(probe));
  for (const auto& [name, node] : desired.nodes) {
    probes.push_back({name, UnitLook{kMicroOvnUnit}});
    if (!node.bridges.empty()) probes.push_back({name, interfaces_look()});
  }
  return probes;
}

void check_against_hosts(const RunInput& desired, const Facts& facts, Diags& diags) {
  std::vector<std::string> unplaced;  // planning says them
  const Placement placement = place(desired, facts, unplaced);
  for (const auto& [name, node] : desired.dead)
    if (!why_not_dead(facts, name).empty())
      diags.error("not-dead", node.places.at("state"), name + " is marked dead but is reachable").help =
          "set `state = \"absent\"` to remove it cleanly, or power it off";
  check_centrals_at_work(desired, placement, diags);
  const Context context(desired, placement, facts);
  check_identity(context, diags);
  check_external_name(context, diags);
  check_renamed(context, diags);
  check_bgp_hosts(context, diags);
  check_networks(context, diags);
  check_planned_vlans(context, diags);
  check_listen_address(context, diags);
  if (std::string why = why_not_this_tls(context); !why.empty())
    diags.error("bad-value", desired.central.places.at("tls.min-version"), std::move(why)).help =
        upgrade_advice("Open vSwitch", "ovs", desired.packages.ovs, "3.5", "min-version");
  for (const auto& [name, node] : desired.dead)
    if (!desired.options.scope.excludes(name) && why_not_dead(facts, name).empty())
      check_unheard(node, desired, facts, diags);
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    if (desired.options.scope.excludes(node->name)) continue;
    const auto* host = facts.seen<HostSeen>(node->name, HostLook{});
    if (!host && placement.has(node->name, "central")) check_moved(*node, facts, diags);
    if (!host || check_owner(*node, desired, facts, diags)) continue;
    check_bridge_ports(context, *node, diags);
    const bool chassis = placement.has(node->name, "chassis");
    if (placement.has(node->name, "switch")) check_kernel_datapath(*node, chassis, *host, diags);
    if (node->auto_services || node->has("chassis")) check_encaps(*node, *host, context, diags);
    check_machine(*node, context, diags);
    check_clock(*node, *host, facts, diags);
    if (placement.has(node->name, "central")) check_disk(*node, *host, facts, diags);
    check_microovn(*node, facts, diags);
    if (node->auto_services || node->has("chassis")) check_southbound(*node, context, diags);
  }
}

}  // namespace kiln::health

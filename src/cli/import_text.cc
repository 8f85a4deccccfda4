#include "cli/import_text.h"

#include <algorithm>
#include <map>
#include <vector>

#include "base/text.h"
#include "base/visible_text.h"
#include "catalog/catalog.h"
#include "cli/toml_text.h"
#include "config/paths.h"
#include "config/provider_files.h"
#include "model/logging.h"

namespace kiln::cli {
namespace {

/// What others have written must not end a comment.
std::string comments(const survey::ImportNotes& notes, const std::string& table) {
  const auto found = notes.find(table);
  std::string text;
  for (std::string note : found == notes.end() ? std::vector<std::string>{} : found->second) {
    std::ranges::replace_if(
        note, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }, '?');
    text += "# " + visible_text(note) + '\n';
  }
  return text;
}

std::string head_text(const survey::Imported& imported, const InitAnswers& ssh) {
  const Desired& desired = imported.desired;
  std::string text =
      "# Written by `kiln import` from an existing deployment. `kiln plan` shows what apply would "
      "change.\n\n";
  text += comments(imported.notes, "cluster") + "[cluster]\n" + entry("name", desired.cluster.name);
  if (!desired.cluster.central_ips.empty())
    text += "central-ips = " + list_of(desired.cluster.central_ips) + '\n';
  if (desired.cluster.adopt)
    text +=
        "# Take over the existing objects that this file lists, with their data.\n# Remove `adopt` after the "
        "first apply.\n"
        "adopt = true\n";
  if (desired.cluster.adopt_api)
    text +=
        "# Take over the objects of `kiln serve`. Traffic is not affected, but clients of the API lose "
        "them:\n# they leave their projects, and their names, subnets and floating IPs are no longer "
        "listed.\nadopt-api = true\n";
  if (desired.mode() == Mode::sandbox) return text + '\n';  // its socket is temporary
  if (const RemoteSpec& remote = desired.northbound; desired.connects_directly())
    return text + "\n[northbound]\nremote = " + list_of(remote.remotes) + '\n' +
           entry("private-key", remote.private_key) + entry("certificate", remote.certificate) +
           entry("ca-cert", remote.ca_cert) + '\n';
  text += "\n[ssh]\n" + entry("user", ssh.user.empty() ? "root" : ssh.user) + entry("become", ssh.become) +
          entry("identity-file", ssh.identity) + entry("known-hosts", ssh.known_hosts);
  return text + '\n';
}

std::string firewall_text(const FirewallSpec& firewall) {
  if (firewall.manage == "none") return "";
  std::string text = "[firewall]\n" + entry("manage", firewall.manage) + entry("zone", firewall.zone);
  if (!firewall.clients.empty()) text += "clients = " + list_of(firewall.clients) + '\n';
  if (!firewall.chassis.empty()) text += "chassis = " + list_of(firewall.chassis) + '\n';
  return text + '\n';
}

std::string central_text(const survey::Imported& imported) {
  const CentralSpec& central = imported.desired.central;
  const CentralSpec otherwise;
  const std::string text =
      entry("election-timer-ms", central.election_timer_ms, otherwise.election_timer_ms) +
      entry("inactivity-probe-ms", central.inactivity_probe_ms, otherwise.inactivity_probe_ms) +
      entry("northd-threads", central.northd_threads, otherwise.northd_threads) +
      entry("rbac", central.rbac, false) +
      (central.tls.min_version == otherwise.tls.min_version
           ? ""
           : entry("tls.min-version", central.tls.min_version)) +
      (central.tls.ciphers.empty() ? "" : "tls.ciphers = " + list_of(central.tls.ciphers) + '\n');
  return text.empty() ? "" : "[central]\n" + text + '\n';
}

std::string ca_text(const survey::Imported& imported) {
  const CaSpec& ca = imported.desired.ca;
  std::string text = comments(imported.notes, "ca");
  text += imported.desired.cluster.adopt && ca.mode == "self-signed"
              ? "# kiln creates a new CA in `dir`, relative to this file. To keep the existing CA, set\n"
                "# mode = \"provided\" and copy its ca.pem and ca.key to `dir`.\n"
              : "# The existing CA's ca.pem and ca.key must be in `dir`, which is relative to this file.\n";
  text += "[ca]\n" + (ca.mode == "provided" ? entry("mode", ca.mode) : "") + entry("dir", ca.dir);
  const CaSpec otherwise;
  text += entry("lifetime-days", ca.lifetime_days, otherwise.lifetime_days) +
          entry("leaf-lifetime-days", ca.leaf_lifetime_days, otherwise.leaf_lifetime_days) +
          entry("shared-root", ca.shared_root, false);
  if (!ca.trust.empty()) text += "trust = " + list_of(ca.trust) + '\n';
  text += "# Where to read the passphrase of the CA key: env, file or command. This value is a guess.\n";
  return text + (ca.mode == "provided" ? "# " : "") + "passphrase = { env = \"KILN_CA_PASSPHRASE\" }\n\n";
}

/// `where` is the path of the enclosing table with its dot, or "".
std::string logging_text(const LoggingSpec& logging, const std::string& where = "") {
  std::string text;
  for (const DaemonKind& daemon : logged_daemons())
    if (const auto& levels = logging.of(daemon.name).levels; !levels.empty())
      text += '[' + where + "logging." + std::string(daemon.name) + "]\nlevels = " + list_of(levels) + "\n\n";
  return text;
}

std::string encap_text(const NodeSpec& node) {
  std::vector<std::string> keys;
  if (!node.encap.ip.empty()) keys.push_back("ip = " + quoted(node.encap.ip));
  if (!node.encap.ips.empty()) keys.push_back("ips = " + list_of(node.encap.ips));
  if (node.encap.types != EncapSpec{}.types) keys.push_back("types = " + list_of(node.encap.types));
  return keys.empty() ? "" : "encap = { " + join(keys, ", ") + " }\n";
}

std::string numbered_links_text(const NodeSpec& node) {
  std::string text;
  for (const auto& [interface, link] : node.bgp.links) {
    text += "[nodes." + as_key(node.name) + ".bgp.links." + as_key(interface) +
            "]\naddresses = " + list_of(link.addresses) + '\n';
    std::vector<std::string> peers;
    for (const BgpPeerSpec& peer : link.peers)
      peers.push_back("{ address = " + quoted(peer.address) + ", asn = " + std::to_string(*peer.asn) + " }");
    text += peers.empty() ? "\n" : "peers = [" + join(peers, ", ") + "]\n\n";
  }
  return text;
}

std::string speaker_text(const NodeSpec& node) {
  const BgpSpec& bgp = node.bgp;
  const BgpSpec otherwise;
  if (!bgp.is_on()) return "";
  std::string text = "[nodes." + as_key(node.name) + ".bgp]\ninterfaces = " + list_of(bgp.interfaces) + '\n' +
                     entry("daemon", bgp.daemon) + entry("vrf", bgp.vrf.value_or(0), 0);
  if (bgp.asn) text += "asn = " + std::to_string(*bgp.asn) + '\n';
  if (!bgp.peers.empty()) text += "peers = " + table_of(bgp.peers) + '\n';
  if (!bgp.password.value.empty()) text += "password = " + table_of({{"env", bgp.password.value}}) + '\n';
  if (!bgp.import.empty()) text += "import = " + list_of(bgp.import) + '\n';
  return text + "advertise = " + list_of(bgp.advertise) + '\n' +
         entry("max-prefixes", bgp.max_prefixes, otherwise.max_prefixes) +
         entry("hold-time-s", bgp.hold_time_s, otherwise.hold_time_s) + entry("bfd", bgp.bfd, false) +
         entry("ttl-security", bgp.ttl_security, false) +
         entry("graceful-restart", bgp.graceful_restart, false) + '\n' + numbered_links_text(node);
}

std::string bond_text(const BridgeSpec& bridge) {
  if (!bridge.has_bond()) return "";
  return "bond = { interfaces = " + list_of(bridge.bond.interfaces) + ", mode = " + quoted(bridge.bond.mode) +
         ", lacp = " + quoted(bridge.bond.lacp) + " }\n";
}

std::string node_text(const NodeSpec& node, const survey::ImportNotes& notes) {
  std::string text = comments(notes, "nodes." + node.name) + "[nodes." + as_key(node.name) + "]\n" +
                     entry("address", node.address);
  if (node.drained()) text += entry("state", node.state);
  if (!node.ssh.host.empty()) text += "ssh = { host = " + quoted(node.ssh.host) + " }\n";
  text += "services = " + list_of(node.services) + '\n' + encap_text(node) + entry("datapath", node.datapath);
  if (node.client) text += entry("client", *node.client);
  if (!node.controller_options.empty())
    text += "controller-options = " + table_of(node.controller_options) + '\n';
  if (!node.podman.networks.empty())
    text += "podman = { networks = " + list_of(node.podman.networks) + " }\n";
  text += '\n' + speaker_text(node) + logging_text(node.logging, "nodes." + as_key(node.name) + '.');
  for (const auto& [daemon, own] : node.certs)
    text += "[nodes." + as_key(node.name) + ".certs." + as_key(daemon) + "]\n" + entry("key", own.key) +
            entry("certificate", own.certificate) + entry("ca-cert", own.ca_cert) + '\n';
  for (const auto& [name, bridge] : node.bridges)
    text += "[nodes." + as_key(node.name) + ".bridges." + as_key(name) + "]\n" +
            (bridge.datapath == "system" ? "" : entry("datapath", bridge.datapath)) +
            entry("port", bridge.port) + bond_text(bridge) + entry("address", bridge.address) +
            entry("physnet", bridge.physnet) + entry("mtu", bridge.mtu.value_or(0), 0) + '\n';
  return text;
}

std::string provider_table_text(const survey::Imported& imported) {
  const ProviderSpec& provider = imported.desired.provider;
  std::string keys = config::provider_toml(provider);
  // On nodes, the default is to listen on all addresses.
  if (provider.places.has("listen") && provider.listen == ProviderSpec().listen)
    keys += "listen = " + list_of(provider.listen) + '\n';
  return keys.empty() ? "" : comments(imported.notes, "provider") + "[provider]\n" + keys + '\n';
}

std::string client_text(const ClientSpec& client) {
  return "[clients." + as_key(client.name) + "]\n" + entry("node", client.node) +
         (client.nodes.empty() ? "" : "nodes = " + list_of(client.nodes) + '\n') +
         (client.is_incus() ? entry("type", client.type) : "") +
         (client.restart.empty() ? "" : "restart = " + list_of(client.restart) + '\n') +
         (client.user == ClientSpec{}.user ? "" : entry("user", client.user)) +
         entry("common-name", client.common_name) +
         entry("lifetime-days", client.lifetime_days.value_or(0), 0) + '\n';
}

/// A key where it is not what holds without it.
std::string key_text(const RowKey& key, const RowValue& value) {
  if (value == key.otherwise) return "";
  const std::string name(key.field.name);
  if (const auto* text = std::get_if<std::string>(&value)) return name + " = " + quoted(*text) + '\n';
  if (const auto* flag = std::get_if<bool>(&value)) return entry(name.c_str(), *flag, !*flag);
  if (const auto number = number_of(value)) return name + " = " + std::to_string(*number) + '\n';
  if (key.field.of_numbers) {
    std::vector<std::string> entries;
    for (const auto& [each, number] : std::get<TextMap>(value)) entries.push_back(each + " = " + number);
    return name + " = { " + join(entries, ", ") + " }\n";
  }
  if (const auto* map = std::get_if<TextMap>(&value)) return name + " = " + table_of(*map) + '\n';
  return name + " = " + list_of(std::get<std::vector<std::string>>(value)) + '\n';
}

/// "switches.ls1.ports.vm1"
std::string table_path(const RowKind& kind, const std::string& key) {
  const ResourceId id{kind.name, key};
  return (kind.parent ? table_path(kind.parent(), std::string(id.parent())) + '.' : "") +
         std::string(kind.block.name) + '.' + as_key(std::string(id.own_name()));
}

/// The row's block with those in it.
std::string row_text(const Desired& desired, const RowSpec& row) {
  const std::string path = table_path(*row.kind, row.key());
  std::string keys;
  for (const auto* all : {&row.kind->keys, &row.kind->sugar})
    for (const RowKey& key : *all) keys += key_text(key, row.at(key.field.name));
  keys += entry("protect", row.protect, false);
  std::string below;
  for (const RowKind* kind : catalog::kinds_in(*row.kind))
    for (const RowSpec* each : desired.rows_in(row, *kind)) below += row_text(desired, *each);
  for (const UplinkSpec& uplink : row.uplinks)
    below += "[[" + path + ".uplink]]\nbgp = " + list_of(uplink.bgp) + '\n' + entry("snat", uplink.snat) +
             (uplink.mtu ? "mtu = " + std::to_string(*uplink.mtu) + '\n' : "") +
             (uplink.source_check ? "" : "source-check = false\n") + entry("address", uplink.address()) +
             '\n';
  return (keys.empty() && !below.empty() ? "" : '[' + path + "]\n" + keys + '\n') + below;
}

/// An empty list keeps a workload without addresses from getting those of its port.
std::string workload_ip_text(const WorkloadSpec& workload) {
  if (workload.dhcp || !workload.has_namespace()) return "";
  return workload.ips().size() == 1 ? entry("ip", workload.ip) : "ip = " + list_of(workload.ips()) + '\n';
}

std::string workload_text(const WorkloadSpec& workload) {
  return "[workloads." + as_key(workload.name) + "]\n" + entry("node", workload.node) +
         entry("port", workload.port) + entry("iface-id", workload.iface_id) + entry("mac", workload.mac) +
         (workload.is_internal() ? entry("type", workload.type) : "") + entry("attach", workload.attach) +
         workload_ip_text(workload) + entry("dhcp", workload.dhcp, false) +
         entry("mtu", workload.mtu, WorkloadSpec{}.mtu) + entry("protect", workload.protect, false) + '\n';
}

}  // namespace

std::string import_text(const survey::Imported& imported, const InitAnswers& ssh) {
  const Desired& desired = imported.desired;
  std::string text = head_text(imported, ssh) + central_text(imported) + firewall_text(desired.firewall) +
                     (desired.connects_directly() ? "" : ca_text(imported)) + logging_text(desired.logging);
  for (const NodeSpec* node : desired.nodes_in_file_order()) text += node_text(*node, imported.notes);
  for (const auto& [name, client] : desired.clients) text += client_text(client);
  text += provider_table_text(imported);
  if (!desired.global.options.empty())
    text += "[global]\noptions = " + table_of(desired.global.options) + "\n\n";
  for (const RowKind* kind : catalog::row_kinds())
    if (!kind->parent)
      for (const auto& [name, row] : desired.rows_of(*kind)) text += row_text(desired, row);
  for (const auto& [name, workload] : desired.workloads) text += workload_text(workload);
  return text + comments(imported.notes, "");
}

bool leave_out_invalid_rows(survey::Imported& imported, const std::string& text, const Diags& diags) {
  std::map<std::string, ResourceId> by_header;
  for (const ResourceId& id : imported.adopted)
    by_header.emplace('[' + table_path(*catalog::find_row_kind(id.kind), id.name) + ']', id);
  const std::vector<std::string> lines = split(text, '\n');
  std::vector<std::pair<ResourceId, std::string>> invalid;
  for (const Diag& diag : diags.all()) {
    if (diag.severity != Severity::error) continue;
    std::size_t line = std::min(static_cast<std::size_t>(diag.span.line), lines.size());
    while (line > 0 && !lines[line - 1].starts_with('[')) --line;
    const auto row = line > 0 ? by_header.find(lines[line - 1]) : by_header.end();
    if (row != by_header.end()) invalid.emplace_back(row->second, diag.message);
  }
  // The error of a port may be that of its DHCP option set, so ports go only if nothing else does.
  const auto is_port = [](const auto& row) { return row.first.kind == catalog::logical_switch_port().name; };
  if (!std::ranges::all_of(invalid, is_port)) std::erase_if(invalid, is_port);
  for (const auto& [id, why] : invalid)
    if (imported.adopted.contains(id)) survey::leave_unmanaged(imported, id, why);
  return !invalid.empty();
}

std::string import_next_steps(const Desired& imported, const std::string& file, const FileIo& files) {
  const std::string directory = config::beside(imported.ca.dir, file) + '/';
  std::vector<std::string> missing;
  for (const char* const name : {"ca.pem", "ca.key"})
    if (!files.is_there(directory + name)) missing.emplace_back(name);
  std::string text = "Next:\n  read the comments in " + file + '\n';
  if (imported.mode() == Mode::sandbox) return text + "  kiln plan --sandbox " + file + '\n';
  if (imported.connects_directly() && imported.provider.compat == "ovirt")
    return text + "  kiln serve " + file + '\n';
  if (imported.connects_directly()) return text + "  kiln plan " + file + '\n';
  if (!missing.empty()) {
    const std::string copy = "copy " + join(missing, " and ") + " of the existing CA to " + directory;
    const bool creates_ca = imported.cluster.adopt && imported.ca.is_kilns();
    text += creates_ca ? "  " + copy + " and set mode = \"provided\" in [ca], unless you want a new CA\n"
                       : "  " + copy + '\n';
  }
  if (imported.ca.is_kilns()) text += "  export KILN_CA_PASSPHRASE=…   # the passphrase of the CA key\n";
  return text + "  kiln plan " + file + '\n';
}

}  // namespace kiln::cli

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "model/describe_bgp.h"
#include "model/describe_git.h"
#include "model/describe_trust.h"
#include "model/field.h"
#include "model/spec.h"

/// The fields of the file's tables, each described once; config/file.h has the top of the file.
/// `describe(visit, spec)` calls the visitor for every field of a table with its description and its member;
/// from that come the decoder (config/decode.cc), the JSON schema (config/schema.cc) and the reference. A
/// field's default is what its member holds in a fresh struct.
///
/// A visitor has
///   operator()(const Field&, std::string& | bool& | int& | std::vector<std::string>& | TextMap& |
///              std::optional<std::string>& | SecretReference& | Services)
///   table(const Field&, Spec&&)                                  a nested table
///   map(const Field&, std::map<std::string, Spec>&, const Spec&) tables by name; the last one is what each
///                                                                of them starts as
///   array(const Field&, std::vector<Spec>&)                      an array of tables
///   defaults(const Field&, Spec&)                                what all of Spec's kind start as: no key is
///                                                                required, none is `own`

namespace kiln {

/// Members of `services`: "auto", or a list.
struct Services {
  bool& automatic;
  std::vector<std::string>& list;
};

/// True, false or "auto", which sets both.
struct OrAuto {
  bool& on;
  bool& automatic;
};

/// `[ssh]`: what every node's `ssh` starts with.
struct SshDefaults {
  SshSpec& spec;
  Places& places;
};

/// `ping` of a check.
struct Ping {
  std::string& from;
  std::string& to;
};

template <typename Visitor>
void describe(Visitor& visit, ClusterSpec& cluster) {
  visit(
      {.name = "name",
       .doc =
           "Name of the deployment; part of the ownership mark `external_ids:kiln-owner`, so it is for ever.",
       .format = Format::label,
       .example = "\"edge\"",
       .required = true},
      cluster.name);
  visit({.name = "central-ips",
         .doc = "Addresses of OVN centrals that somebody else runs: the nodes are chassis of that deployment "
                "(Open_vSwitch external_ids:ovn-remote), and no database is made here.",
         .format = Format::ip,
         .minimum = 1,
         .example = "[\"192.0.2.101\", \"192.0.2.102\", \"192.0.2.103\"]"},
        cluster.central_ips);
  visit({.name = "adopt",
         .doc = "True: what is there already, has nobody's mark and is in the file becomes kiln's and keeps "
                "what it holds: standalone databases, their listeners, logical switches, ports, "
                "port groups, address sets, bridges.",
         .example = "true"},
        cluster.adopt);
}

template <typename Visitor>
void describe(Visitor& visit, SshDefaults& ssh) {
  visit({.name = "user", .doc = "User to log in as.", .format = Format::user, .example = "\"root\""},
        ssh.spec.user);
  visit({.name = "become",
         .doc = "How that user becomes root: `sudo` (without a password), or empty where the user is root.",
         .choices = {"", "sudo"},
         .example = "\"sudo\"",
         .may_be_empty = true},
        ssh.spec.become);
  visit({.name = "identity-file",
         .doc =
             "Private key to log in with (ssh_config(5) IdentityFile); without it, what ssh finds by itself.",
         .format = Format::path,
         .example = "\"~/.ssh/id_ed25519\"",
         .may_be_empty = true},
        ssh.spec.identity_file);
  visit({.name = "known-hosts",
         .doc = "File with the hosts' keys (ssh_config(5) UserKnownHostsFile); without it, ssh's own files.",
         .format = Format::path,
         .example = "\"known_hosts\"",
         .may_be_empty = true},
        ssh.spec.known_hosts);
  visit({.name = "port", .doc = "TCP port of sshd.", .minimum = 1, .maximum = 65535, .example = "22"},
        ssh.spec.port);
  visit({.name = "jump",
         .doc = "Hosts to go through, as ssh_config(5) ProxyJump takes them.",
         .format = Format::jump,
         .example = "\"admin@bastion:2222\"",
         .may_be_empty = true},
        ssh.spec.jump);
}

template <typename Visitor>
void describe(Visitor& visit, SshSpec& ssh) {
  visit({.name = "host",
         .doc = "Name or address to connect to, where it is not the node's `address`.",
         .format = Format::host,
         .example = "\"n1.example.net\"",
         .own = true},
        ssh.host);
  visit({.name = "host-key",
         .doc = "Fingerprint of the host's key, as `ssh-keygen -l` prints it; no other key is accepted.",
         .format = Format::host_key,
         .example = "\"SHA256:…\"",
         .own = true},
        ssh.host_key);
  visit({.name = "local",
         .doc = "True for the machine that kiln runs on: it is reached without ssh.",
         .example = "true",
         .own = true},
        ssh.local);
  SshDefaults shared{.spec = ssh, .places = ssh.places};
  describe(visit, shared);
}

template <typename Visitor>
void describe(Visitor& visit, PackagesSpec& packages) {
  visit({.name = "source",
         .doc = "`apt` installs what is missing; `files` does so too, with Debian packages that kiln brings "
                "to the "
                "hosts; `none` takes what is there, and a missing package is an error.",
         .choices = {"apt", "files", "none"},
         .example = "\"apt\""},
        packages.source);
  visit(
      {.name = "files",
       .doc =
           "Folder with the packages of `source = \"files\"`: OVN's, Open vSwitch's, and what of others the "
           "hosts' apt lacks.",
       .format = Format::path,
       .example = "\"debs\""},
      packages.files);
  visit({.name = "ovn",
         .doc = "Release of OVN that every node is to run, upgraded while all goes on where one has another; "
                "without it, whatever is installed stays.",
         .format = Format::release,
         .example = "\"25.03\""},
        packages.ovn);
  visit({.name = "ovs",
         .doc =
             "Release of Open vSwitch that every node is to run, upgraded by itself after OVN, node by node; "
             "without it, whatever is installed stays.",
         .format = Format::ovs_release,
         .example = "\"3.5\""},
        packages.ovs);
  visit({.name = "updates",
         .doc =
             "What becomes of a node whose apt knows a newer version of the release that it runs. `hold`: it "
             "stays; `latest`: it gets it, as it would get another release; `security`: only one that comes "
             "from an archive of security updates.",
         .choices = {"hold", "security", "latest"},
         .example = "\"latest\""},
        packages.updates);
  visit(
      {.name = "allow-dependencies",
       .doc = "True: an upgrade may also change packages that are neither OVN's nor Open vSwitch's, such as "
              "libc6, where the new ones need it.",
       .example = "true"},
      packages.allow_dependencies);
}

template <typename Visitor>
void describe(Visitor& visit, CentralSpec& central) {
  visit({.name = "count",
         .doc =
             "Centrals (members of OVN_Northbound's and OVN_Southbound's RAFT clusters) among the nodes with "
             "`services = \"auto\"`; nodes that name `central` themselves count too.",
         .minimum = 1,
         .maximum = 15,
         .example = "3"},
        central.count);
  visit({.name = "election-timer-ms",
         .doc = "RAFT election timer of both databases (ovsdb-server(1), cluster/change-election-timer).",
         .minimum = 100,
         .maximum = 600000,
         .unit = "milliseconds",
         .example = "16000"},
        central.election_timer_ms);
  visit(
      {.name = "inactivity-probe-ms",
       .doc =
           "How long a silent peer is waited for: Connection.inactivity_probe of both databases, NB_Global "
           "options:northd_probe_interval, and Open_vSwitch external_ids:ovn-remote-probe-interval of every "
           "chassis.",
       .minimum = kShortestProbeMs,
       .maximum = kLongestProbeMs,
       .unit = "milliseconds",
       .example = "60000"},
      central.inactivity_probe_ms);
  visit({.name = "northd-threads",
         .doc = "Threads with which ovn-northd computes logical flows (ovn-northd(8), --n-threads).",
         .minimum = 1,
         .maximum = 256,
         .example = "4"},
        central.northd_threads);
  visit({.name = "rbac",
         .doc = "True: a chassis may write only its own rows of the southbound (Connection.role, "
                "ovn-architecture(7)). ovn-northd and the tools then use port 16642, which a firewall has to "
                "keep chassis from. `auto`: true unless OVN is one that would learn no route by BGP then.",
         .example = "true"},
        OrAuto{central.rbac, central.rbac_where_possible});
  visit.table({.name = "tls",
               .doc = "What the servers of both databases speak, to clients and to each other.",
               .example = "{ min-version = \"1.3\" }"},
              central.tls);
}

template <typename Visitor>
void describe(Visitor& visit, SafetySpec& safety) {
  visit({.name = "max-delete",
         .doc = "Resources that one apply may delete because the file no longer has them; without it, the "
                "larger of 3 and a tenth of what kiln owns. More needs `--allow-delete`.",
         .minimum = 0,
         .maximum = 1000000,
         .example = "10"},
        safety.max_delete);
  visit(
      {.name = "allow-last-central-removal",
       .doc = "True: the file may leave no node with `central`. The files of the databases are put aside on "
              "their nodes; nobody serves their rows any more.",
       .example = "true"},
      safety.allow_last_central_removal);
  visit(
      {.name = "left-databases",
       .doc = "What becomes of the databases of a node that leaves. `keep`: their files are put aside on it, "
              "in /var/lib/ovn/kiln-left-TIME; `pull`: besides, a backup comes to the machine that kiln runs "
              "on before anything is done, as it does when the last central goes.",
       .choices = {"keep", "pull"},
       .example = "\"pull\""},
      safety.left_databases);
}

template <typename Visitor>
void describe(Visitor& visit, RolloutSpec& rollout) {
  visit({.name = "canary",
         .doc = "Nodes that get another release of OVN first, one after the other.",
         .reference = "nodes",
         .example = "[\"n4\"]"},
        rollout.canary);
  visit({.name = "batch",
         .doc = "How many chassis that are no centrals get it at a time. Centrals follow one by one.",
         .minimum = 1,
         .maximum = 1000,
         .example = "10"},
        rollout.batch);
  visit({.name = "max-failed",
         .doc = "How many of them may fail in one run: after one more no other is begun. Without it, it goes "
                "on while `max-unavailable` leaves a place.",
         .minimum = 0,
         .maximum = 1000,
         .example = "2"},
        rollout.max_failed);
  visit({.name = "max-unavailable",
         .doc = "How many nodes may be away at once: being upgraded, failed, or silent. Without it, `batch` "
                "and `max-failed` together, and one is upgraded however many are silent.",
         .minimum = 1,
         .maximum = 2000,
         .example = "12"},
        rollout.max_unavailable);
  visit({.name = "soak",
         .doc = "How long it has to run well on the canaries before other nodes get it, and on all of them "
                "before the last central does, after which the databases are converted: `90s`, `10m`, `2h` "
                "or `1d`.",
         .format = Format::time_span,
         .example = "\"10m\""},
        rollout.soak);
  visit({.name = "allow-unsupported-path",
         .doc = "True: also from a release to one that OVN does not support the way to and that kiln has not "
                "measured.",
         .example = "true"},
        rollout.allow_unsupported_path);
}

template <typename Visitor>
void describe(Visitor& visit, AuditSpec& audit) {
  visit({.name = "enabled",
         .doc = "False: no security events, in the words of OWASP's logging vocabulary, for what an apply "
                "changes; else they are in kiln's journal and in the log of the machine that kiln runs on "
                "(syslog(3), facility authpriv).",
         .example = "true"},
        audit.enabled);
}

template <typename Visitor>
void describe(Visitor& visit, DaemonLoggingSpec& daemon) {
  visit({.name = "levels",
         .doc = "What `vlog/set` is told (ovs-appctl(8)), at once and at every start: "
                "`module:destination:level`, where `any` is every module and the destinations are console, "
                "syslog and file. Without `destination:` it is all three, without `module:` every module. A "
                "module's own level wins. What is not listed is left alone.",
         .format = Format::log_level,
         .example = "[\"any:syslog:info\", \"pinctrl:file:dbg\"]"},
        daemon.levels);
}

template <typename Visitor>
void describe(Visitor& visit, LoggingSpec& logging) {
  visit.table({.name = "nb",
               .doc = "ovsdb-server of OVN_Northbound (unit ovn-ovsdb-server-nb).",
               .example = "levels = [\"raft:file:dbg\"]"},
              logging.nb);
  visit.table({.name = "sb",
               .doc = "ovsdb-server of OVN_Southbound (unit ovn-ovsdb-server-sb).",
               .example = "levels = [\"raft:file:dbg\"]"},
              logging.sb);
  visit.table({.name = "ovn-northd",
               .doc = "ovn-northd of every central.",
               .example = "levels = [\"inc_proc_eng:file:dbg\"]"},
              logging.ovn_northd);
  visit.table({.name = "ovn-controller",
               .doc = "ovn-controller of every chassis.",
               .example = "levels = [\"pinctrl:file:dbg\"]"},
              logging.ovn_controller);
  visit.table({.name = "ovsdb-server",
               .doc = "ovsdb-server of the hosts' Open vSwitch.",
               .example = "levels = [\"any:syslog:info\"]"},
              logging.ovsdb_server);
  visit.table({.name = "ovs-vswitchd",
               .doc = "ovs-vswitchd of the hosts' Open vSwitch.",
               .example = "levels = [\"bridge:file:dbg\"]"},
              logging.ovs_vswitchd);
}

template <typename Visitor>
void describe(Visitor& visit, EncapSpec& encap) {
  visit(
      {.name = "ip",
       .doc =
           "Tunnel endpoint: Open_vSwitch external_ids:ovn-encap-ip; without it, the node's `address`. With "
           "`ips`, the one of them that others prefer: external_ids:ovn-encap-ip-default, which needs OVN "
           "24.09.",
       .format = Format::ip,
       .example = "\"10.0.1.11\"",
       .own = true},
      encap.ip);
  visit(
      {.name = "ips",
       .doc =
           "Several tunnel endpoints, such as one on each network card: external_ids:ovn-encap-ip. Each has "
           "its row of Encap.",
       .format = Format::ip,
       .minimum = 1,
       .example = "[\"10.0.1.11\", \"10.0.2.11\"]",
       .own = true},
      encap.ips);
  visit({.name = "types",
         .doc = "Tunnel types: Open_vSwitch external_ids:ovn-encap-type. The order has no effect: OVN uses "
                "`geneve` if both ends have it. `vxlan` on any chassis limits the whole deployment to 4095 "
                "switches and routers of 2047 ports each.",
         .choices = {"geneve", "vxlan"},
         .minimum = 1,
         .example = "[\"geneve\"]"},
        encap.types);
}

template <typename Visitor>
void describe(Visitor& visit, BridgeSpec& bridge) {
  visit({.name = "datapath",
         .doc = "Bridge.datapath_type: `system` is the kernel's, `netdev` is in userspace.",
         .choices = {"system", "netdev"},
         .example = "\"system\""},
        bridge.datapath);
  visit({.name = "port",
         .doc = "Interface of the host that becomes a port of the bridge, and is brought up.",
         .format = Format::link_name,
         .example = "\"eth1\""},
        bridge.port);
  visit({.name = "address",
         .doc = "Address on the bridge itself, such as the node's tunnel endpoint.",
         .format = Format::interface,
         .example = "\"10.0.1.11/24\"",
         .own = true},
        bridge.address);
}

template <typename Visitor>
void describe(Visitor& visit, NodeSpec& node) {
  visit({.name = "address",
         .doc = "Address by which the other nodes and kiln reach it; databases listen there.",
         .format = Format::ip,
         .example = "\"192.0.2.11\"",
         .required = true,
         .own = true},
        node.address);
  visit({.name = "state",
         .doc =
             "`present`; `maintenance`: it stays a member and leads no database, its ovn-northd and "
             "ovn-controller are stopped, also after a reboot; `absent`: all that kiln made there leaves, "
             "after which the node can be taken out of the file; `dead`: it is powered off for good, and the "
             "others let it go.",
         .choices = {"present", "maintenance", "absent", "dead"},
         .example = "\"absent\"",
         .own = true},
        node.state);
  visit({.name = "services",
         .doc = "What runs there: `central` (databases and ovn-northd), `chassis` (ovn-controller), `switch` "
                "(Open "
                "vSwitch); `auto` is chassis and switch, and central on [central] `count` nodes.",
         .choices = {"central", "chassis", "switch"},
         .example = "[\"central\", \"chassis\", \"switch\"]"},
        Services{node.auto_services, node.services});
  visit({.name = "zone",
         .doc = "Rack or room; automatic centrals are spread over zones.",
         .example = "\"rack1\""},
        node.zone);
  visit.table({.name = "encap", .doc = "Tunnels to the other chassis.", .example = "{ ip = \"10.0.1.11\" }"},
              node.encap);
  visit(
      {.name = "datapath",
       .doc =
           "Datapath of the integration bridge (Open_vSwitch external_ids:ovn-bridge-datapath-type); without "
           "it, `netdev` if a bridge here is, else `system`.",
       .choices = {"system", "netdev"},
       .example = "\"system\""},
      node.datapath);
  visit({.name = "client",
         .doc = "User who may use ovn-nbctl, ovn-sbctl and ovn-trace there; without it, root on centrals and "
                "nobody elsewhere.",
         .format = Format::user,
         .example = "\"admin\""},
        node.client);
  visit.map({.name = "bridges",
             .doc = "Open vSwitch bridges of the host's own, by name; br-int is OVN's.",
             .format = Format::bridge_name,
             .example = "br-phys"},
            node.bridges, BridgeSpec{});
  visit.table(
      {.name = "bgp", .doc = "BGP on this node, over [bgp].", .example = "{ interfaces = [\"eth2\"] }"},
      node.bgp);
  visit.map({.name = "certs",
             .doc = "Keys and certificates that are on the node already, by daemon as `kiln certs` names "
                    "them: kiln checks them, and never renews them.",
             .format = Format::label,
             .example = "ovn-controller"},
            node.certs, OwnCertificateSpec{});
  visit.table({.name = "logging",
               .doc = "What its daemons log, over [logging]: a level here wins over the same one there.",
               .example = "ovn-controller = { levels = [\"pinctrl:file:dbg\"] }",
               .own = true},
              node.logging);
  visit.table({.name = "ssh", .doc = "How kiln reaches this node, over [ssh].", .example = "{ port = 2222 }"},
              node.ssh);
}

/// A row of the northbound: what its kind says of it (src/catalog/).
template <typename Visitor>
void describe(Visitor& visit, RowSpec& row) {
  for (const RowSpec& fresh : row.fresh) visit.map(fresh.kind->block, row.blocks[fresh.kind->name], fresh);
  if (row.kind->has_uplinks)
    visit.array({.name = "uplink", .doc = "How it reaches the world outside; one so far."}, row.uplinks);
  for (const auto* keys : {&row.kind->keys, &row.kind->sugar})
    for (const RowKey& key : *keys) {
      RowValue value = row.at(key.field.name);
      std::visit([&](auto& member) { visit(key.field, member); }, value);
      if (value != row.at(key.field.name)) row[key.field.name] = std::move(value);
    }
  visit({.name = "protect",
         .doc =
             "True: kiln does not delete it, not even when its block is gone, until an apply has set this to "
             "false (kept on the row as external_ids:kiln-protect).",
         .example = "true"},
        row.protect);
  visit(row.kind->moved, row.moved);
}

template <typename Visitor>
void describe(Visitor& visit, WorkloadSpec& workload) {
  visit({.name = "node",
         .doc = "Node on which it lives; another one moves it.",
         .format = Format::label,
         .reference = "nodes",
         .example = "\"n1\"",
         .required = true},
        workload.node);
  visit(
      {.name = "port",
       .doc = "Logical switch port that it is wired to: Interface external_ids:iface-id is that port's name.",
       .format = Format::port_key,
       .reference = "ports",
       .example = "\"ls1/vm1\"",
       .required = true},
      workload.port);
  visit({.name = "ip",
         .doc = "Address on its interface; one of the port's, if the port lists any.",
         .format = Format::interface,
         .example = "\"172.16.255.11/24\""},
        workload.ip);
  visit({.name = "mtu",
         .doc = "MTU of its interface; 1400 leaves room for Geneve on an underlay of 1500.",
         .minimum = 576,
         .maximum = 9000,
         .unit = "octets",
         .example = "1400"},
        workload.mtu);
  visit({.name = "protect",
         .doc =
             "True: kiln does not delete it, not even when its block is gone, until an apply has set this to "
             "false (kept on the node's Port row as external_ids:kiln-protect).",
         .example = "true"},
        workload.protect);
}

template <typename Visitor>
void describe(Visitor& visit, Ping& ping) {
  visit({.name = "from",
         .doc = "Workload that sends.",
         .format = Format::workload_name,
         .reference = "workloads",
         .example = "\"vm1\"",
         .required = true},
        ping.from);
  visit({.name = "to",
         .doc = "Workload that answers.",
         .format = Format::workload_name,
         .reference = "workloads",
         .example = "\"vm2\"",
         .required = true},
        ping.to);
}

template <typename Visitor>
void describe(Visitor& visit, CheckSpec& check) {
  visit.table({.name = "ping",
               .doc = "ICMP echo from a workload to another, which must be answered.",
               .example = "{ from = \"vm1\", to = \"vm2\" }",
               .required = true},
              Ping{check.from, check.to});
}

}  // namespace kiln

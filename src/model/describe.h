#pragma once

#include <optional>
#include <string>
#include <vector>

#include "model/describe_bgp.h"
#include "model/describe_checks.h"
#include "model/describe_description.h"
#include "model/describe_git.h"
#include "model/describe_host.h"
#include "model/describe_network.h"
#include "model/describe_remote.h"
#include "model/describe_trust.h"
#include "model/field.h"
#include "model/spec.h"

/// The fields of the file's tables, each described once; config/decoding/file.h has the top of the file.
/// `describe(visit, spec)` calls the visitor for every field of a table with its description and its member;
/// from that come the decoder (config/decoding/decode.cc), the JSON schema (config/decoding/schema.cc) and
/// the reference. A field's default is what its member holds in a fresh struct.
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

template <typename Visitor>
void describe(Visitor& visit, ClusterSpec& cluster) {
  visit({.name = "name",
         .doc = "Name of the deployment. It cannot be changed later, because it is part of the ownership "
                "mark `external_ids:kiln-owner`.",
         .format = Format::label,
         .example = "\"edge\"",
         .required = true},
        cluster.name);
  visit(
      {.name = "central-ips",
       .doc = "Addresses of external OVN central nodes, which kiln does not manage. The nodes join that "
              "deployment as chassis (Open_vSwitch external_ids:ovn-remote), and kiln creates no databases.",
       .format = Format::ip,
       .minimum = 1,
       .example = "[\"192.0.2.101\", \"192.0.2.102\", \"192.0.2.103\"]"},
      cluster.central_ips);
  visit({.name = "adopt",
         .doc = "If true, kiln adopts existing objects that are in the configuration and have no ownership "
                "mark, and keeps their data: standalone databases, their listeners, logical switches, ports, "
                "port groups, address sets and bridges.",
         .example = "true"},
        cluster.adopt);
  visit({.name = "adopt-api",
         .doc = "If true, `adopt` also takes over rows that were created through the API of `kiln serve`.",
         .example = "true"},
        cluster.adopt_api);
}

template <typename Visitor>
void describe(Visitor& visit, SshDefaults& ssh) {
  visit({.name = "user", .doc = "User to log in as.", .format = Format::user, .example = "\"root\""},
        ssh.spec.user);
  visit({.name = "become",
         .doc = "How the SSH user becomes root: `sudo` (without a password), or empty if the user is root.",
         .choices = {"", "sudo"},
         .example = "\"sudo\"",
         .may_be_empty = true},
        ssh.spec.become);
  visit({.name = "identity-file",
         .doc = "Private key to log in with (ssh_config(5) IdentityFile). By default, ssh chooses the key.",
         .format = Format::path,
         .example = "\"~/.ssh/id_ed25519\"",
         .may_be_empty = true},
        ssh.spec.identity_file);
  visit({.name = "known-hosts",
         .doc = "File with the host keys (ssh_config(5) UserKnownHostsFile). By default, ssh uses its usual "
                "files.",
         .format = Format::path,
         .example = "\"known_hosts\"",
         .may_be_empty = true},
        ssh.spec.known_hosts);
  visit({.name = "port", .doc = "TCP port of sshd.", .minimum = 1, .maximum = 65535, .example = "22"},
        ssh.spec.port);
  visit({.name = "jump",
         .doc = "Jump hosts, in the syntax of ssh_config(5) ProxyJump.",
         .format = Format::jump,
         .example = "\"admin@bastion:2222\"",
         .may_be_empty = true},
        ssh.spec.jump);
}

template <typename Visitor>
void describe(Visitor& visit, SshSpec& ssh) {
  visit({.name = "host",
         .doc = "Host name or address to connect to. Defaults to the node's `address`.",
         .format = Format::host,
         .example = "\"n1.example.net\"",
         .own = true},
        ssh.host);
  visit({.name = "host-key",
         .doc = "Fingerprint of the host key, as `ssh-keygen -l` prints it. No other key is accepted.",
         .format = Format::host_key,
         .example = "\"SHA256:…\"",
         .own = true},
        ssh.host_key);
  visit({.name = "local",
         .doc = "If true, this node is the local machine, and kiln manages it without SSH.",
         .example = "true",
         .own = true},
        ssh.local);
  SshDefaults shared{.spec = ssh, .places = ssh.places};
  describe(visit, shared);
}

template <typename Visitor>
void describe(Visitor& visit, PackagesSpec& packages) {
  visit({.name = "source",
         .doc = "Source of missing packages. `apt`: the host's repositories; `files`: Debian packages that "
                "kiln copies to the hosts; `none`: nothing is installed, and a missing package is an error.",
         .choices = {"apt", "files", "none"},
         .example = "\"apt\""},
        packages.source);
  visit({.name = "files",
         .doc = "Directory with the packages for `source = \"files\"`: OVN, Open vSwitch, and any "
                "dependencies that the hosts' repositories lack.",
         .format = Format::path,
         .example = "\"debs\""},
        packages.files);
  visit({.name = "ovn",
         .doc = "OVN release for all nodes. Nodes with another release get a rolling upgrade. If unset, the "
                "installed release is kept.",
         .format = Format::release,
         .example = "\"25.03\""},
        packages.ovn);
  visit({.name = "ovs",
         .doc = "Open vSwitch release for all nodes. It is upgraded after OVN, one node at a time. If unset, "
                "the installed release is kept.",
         .format = Format::ovs_release,
         .example = "\"3.5\""},
        packages.ovs);
  visit({.name = "updates",
         .doc = "Whether to install newer package versions within the installed release. `hold`: never; "
                "`security`: only from a security archive; `latest`: always. Updates are rolled out like "
                "upgrades.",
         .choices = {"hold", "security", "latest"},
         .example = "\"latest\""},
        packages.updates);
  visit({.name = "allow-dependencies",
         .doc = "If true, an upgrade may also change other packages, such as libc6, when the new OVN or Open "
                "vSwitch packages require it.",
         .example = "true"},
        packages.allow_dependencies);
}

template <typename Visitor>
void describe(Visitor& visit, CentralSpec& central) {
  visit({.name = "count",
         .doc = "Number of central nodes (members of the RAFT clusters of both databases). Nodes that list "
                "`central` in `services` count first; kiln chooses the rest among the nodes with `services = "
                "\"auto\"`.",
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
  visit({.name = "inactivity-probe-ms",
         .doc = "Inactivity probe interval of database connections. Sets Connection.inactivity_probe in both "
                "databases, NB_Global options:northd_probe_interval, and Open_vSwitch "
                "external_ids:ovn-remote-probe-interval on every chassis. Relays use it too.",
         .minimum = kShortestProbeMs,
         .maximum = kLongestProbeMs,
         .unit = "milliseconds",
         .example = "60000"},
        central.inactivity_probe_ms);
  visit(
      {.name = "northd-threads",
       .doc = "Number of threads that ovn-northd uses to compute logical flows (ovn-northd(8), --n-threads).",
       .minimum = 1,
       .maximum = 256,
       .example = "4"},
      central.northd_threads);
  visit({.name = "rbac",
         .doc = "If true, a chassis may write only its own rows in the southbound database (Connection.role, "
                "ovn-architecture(7)). ovn-northd and the OVN tools then use port 16642, which a firewall "
                "must close to the chassis. `auto` means true, unless RBAC would stop the installed OVN from "
                "learning BGP routes.",
         .example = "true"},
        OrAuto{central.rbac, central.rbac_where_possible});
  visit.table(
      {.name = "tls",
       .doc = "TLS settings of both database servers, for connections from clients and between members.",
       .example = "{ min-version = \"1.3\" }"},
      central.tls);
}

template <typename Visitor>
void describe(Visitor& visit, SafetySpec& safety) {
  visit({.name = "max-delete",
         .doc = "Maximum number of resources that one apply may delete because they are no longer in the "
                "configuration. Defaults to a tenth of the managed resources, and at least 3. Deleting more "
                "requires `--allow-delete`.",
         .minimum = 0,
         .maximum = 1000000,
         .example = "10"},
        safety.max_delete);
  visit({.name = "allow-last-central-removal",
         .doc = "If true, the configuration may remove the last central node. The database files are "
                "archived on their nodes, and the databases are no longer served.",
         .example = "true"},
        safety.allow_last_central_removal);
  visit({.name = "left-databases",
         .doc = "What happens to the databases of a removed node. `keep`: the files are archived on the "
                "node, in /var/lib/ovn/kiln-left-TIME; `pull`: kiln also downloads a backup to the local "
                "machine first, as it does before it removes the last central node.",
         .choices = {"keep", "pull"},
         .example = "\"pull\""},
        safety.left_databases);
  visit({.name = "strict",
         .doc =
             "If true, kiln refuses settings that OVN would ignore or misread, such as an invalid match, and "
             "a configuration above the size limits. Otherwise it warns and applies them. Recommended.",
         .example = "true"},
        safety.strict);
  visit({.name = "on-failed-check",
         .doc = "What an apply does about a change that breaks one of the [[checks]]. `report`: apply it, "
                "and exit "
                "with 1; `refuse`: run the checks on a sandbox copy first, and change nothing if one breaks; "
                "`rollback`: also restore the rows if a check breaks only on the deployment. The last two "
                "need OVN "
                "on the machine that runs kiln.",
         .choices = {"report", "refuse", "rollback"},
         .example = "\"rollback\""},
        safety.on_failed_check);
  visit({.name = "on-loss",
         .doc = "What an apply or a reboot does if it would take away something that is in use, such as the "
                "gateway of a running guest. `report`: list the loss in the plan; `refuse`: also change "
                "nothing until `--allow-loss` accepts it.",
         .choices = {"report", "refuse"},
         .example = "\"refuse\""},
        safety.on_loss);
}

template <typename Visitor>
void describe(Visitor& visit, RolloutSpec& rollout) {
  visit({.name = "canary",
         .doc = "Nodes that get a new release or a risky change first, one at a time.",
         .reference = "nodes",
         .example = "[\"n4\"]"},
        rollout.canary);
  visit({.name = "batch",
         .doc = "Number of chassis that are upgraded or changed at the same time. In an upgrade, relays and "
                "central nodes follow, one at a time.",
         .minimum = 1,
         .maximum = 1000,
         .example = "10"},
        rollout.batch);
  visit(
      {.name = "max-failed",
       .doc = "Number of chassis whose upgrade or change may fail in one run. After one more failure, no "
              "further chassis starts. If unset, the rollout continues as long as `max-unavailable` allows.",
       .minimum = 0,
       .maximum = 1000,
       .example = "2"},
      rollout.max_failed);
  visit(
      {.name = "max-unavailable",
       .doc =
           "Maximum number of nodes that may be upgrading, failed or unreachable at the same time. If unset, "
           "the limit is `batch` plus `max-failed`, but unreachable nodes alone never stop the rollout.",
       .minimum = 1,
       .maximum = 2000,
       .example = "12"},
      rollout.max_unavailable);
  visit({.name = "soak",
         .doc = "How long a new release must be healthy on the canaries before other nodes are upgraded. The "
                "same wait applies to all other nodes before the last central node is upgraded and the "
                "databases are converted. Write `90s`, `10m`, `2h` or `1d`.",
         .format = Format::time_span,
         .example = "\"10m\""},
        rollout.soak);
  visit({.name = "allow-unsupported-path",
         .doc = "If true, allow an upgrade between two releases that OVN does not support and that kiln has "
                "not been tested with.",
         .example = "true"},
        rollout.allow_unsupported_path);
}

template <typename Visitor>
void describe(Visitor& visit, AuditSpec& audit) {
  visit({.name = "enabled",
         .doc = "If true, apply logs its changes as security events (in the OWASP logging vocabulary) to "
                "kiln's journal and to the syslog of the local machine (facility authpriv).",
         .example = "true"},
        audit.enabled);
}

template <typename Visitor>
void describe(Visitor& visit, DaemonLoggingSpec& daemon) {
  visit({.name = "levels",
         .doc = "Log levels, as `module:destination:level` (ovs-appctl(8), `vlog/set`). They are set "
                "immediately and at every start. The destinations are console, syslog and file; omit "
                "`destination:` for all three. Omit `module:` or write `any` for all modules; a level for "
                "one module overrides that. Levels that are not listed are not changed.",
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
               .doc = "ovn-northd on every central node.",
               .example = "levels = [\"inc_proc_eng:file:dbg\"]"},
              logging.ovn_northd);
  visit.table({.name = "ovn-controller",
               .doc = "ovn-controller on every chassis.",
               .example = "levels = [\"pinctrl:file:dbg\"]"},
              logging.ovn_controller);
  visit.table({.name = "ovsdb-server",
               .doc = "ovsdb-server of Open vSwitch on the hosts.",
               .example = "levels = [\"any:syslog:info\"]"},
              logging.ovsdb_server);
  visit.table({.name = "ovs-vswitchd",
               .doc = "ovs-vswitchd on the hosts.",
               .example = "levels = [\"bridge:file:dbg\"]"},
              logging.ovs_vswitchd);
}

template <typename Visitor>
void describe(Visitor& visit, EncapSpec& encap) {
  visit({.name = "ip",
         .doc = "Tunnel endpoint (Open_vSwitch external_ids:ovn-encap-ip). Defaults to the node's `address`. "
                "With `ips`, it is the endpoint that other chassis prefer "
                "(external_ids:ovn-encap-ip-default, requires OVN 24.09).",
         .format = Format::ip,
         .example = "\"10.0.1.11\"",
         .own = true},
        encap.ip);
  visit({.name = "ips",
         .doc = "Several tunnel endpoints, such as one per network card (external_ids:ovn-encap-ip). Each "
                "gets its own Encap row.",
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
void describe(Visitor& visit, NodeSpec& node) {
  visit({.name = "address",
         .doc = "IP address at which kiln and the other nodes reach this node. The databases listen on it.",
         .format = Format::ip,
         .example = "\"192.0.2.11\"",
         .required = true,
         .own = true},
        node.address);
  visit({.name = "state",
         .doc = "`present`: normal operation. `maintenance`: the node stays a member but is not a leader, "
                "and its ovn-northd and ovn-controller stay stopped, also after a reboot. `absent`: kiln "
                "removes everything that it created on the host; you can then delete the node from the "
                "configuration. `dead`: the host is permanently off, and kiln removes it from the deployment "
                "without contacting it.",
         .choices = {"present", "maintenance", "absent", "dead"},
         .example = "\"absent\"",
         .own = true},
        node.state);
  visit({.name = "services",
         .doc = "Services of the node: `central` (databases and ovn-northd), `chassis` (ovn-controller), "
                "`switch` (Open vSwitch), `relay` (a relay of the southbound database). `auto` means "
                "`chassis` and `switch`, plus `central` on as many nodes as [central] `count` requires.",
         .choices = {"central", "chassis", "switch", "relay"},
         .example = "[\"central\", \"chassis\", \"switch\"]"},
        Services{node.auto_services, node.services});
  visit({.name = "zone",
         .doc = "Failure zone, such as a rack or room. kiln spreads automatically chosen central nodes "
                "across zones, and a chassis prefers the relays of its zone.",
         .example = "\"rack1\""},
        node.zone);
  visit.table({.name = "encap", .doc = "Tunnels to the other chassis.", .example = "{ ip = \"10.0.1.11\" }"},
              node.encap);
  visit({.name = "datapath",
         .doc = "Datapath of the integration bridge (Open_vSwitch external_ids:ovn-bridge-datapath-type). "
                "Defaults to `netdev` if another bridge of the node uses `netdev`, otherwise to `system`.",
         .choices = {"system", "netdev"},
         .example = "\"system\""},
        node.datapath);
  visit({.name = "client",
         .doc = "User who may run ovn-nbctl, ovn-sbctl and ovn-trace on this node. Defaults to root on "
                "central nodes and to no user on other nodes.",
         .format = Format::user,
         .example = "\"admin\""},
        node.client);
  visit.map(
      {.name = "bridges",
       .doc = "Additional Open vSwitch bridges, by name. Do not list br-int, the integration bridge of OVN.",
       .format = Format::bridge_name,
       .example = "br-phys"},
      node.bridges, BridgeSpec{});
  visit(controller_options_field(), node.controller_options);
  visit.table({.name = "bgp",
               .doc = "BGP settings of this node. They override [bgp].",
               .example = "{ interfaces = [\"eth2\"] }"},
              node.bgp);
  visit.table({.name = "podman",
               .doc = "Logical networks for the containers of this node. kiln installs a netavark plug-in, "
                      "but not podman.",
               .example = R"({ networks = ["web"] })"},
              node.podman);
  visit.map({.name = "certs",
             .doc = "Keys and certificates that already exist on the node, by the daemon name that `kiln "
                    "certs` shows. kiln checks them but never renews them.",
             .format = Format::label,
             .example = "ovn-controller"},
            node.certs, OwnCertificateSpec{});
  visit.table({.name = "logging",
               .doc = "Log levels of this node's daemons. They override the matching levels in [logging].",
               .example = "ovn-controller = { levels = [\"pinctrl:file:dbg\"] }",
               .own = true},
              node.logging);
  visit.table(
      {.name = "ssh", .doc = "SSH settings of this node. They override [ssh].", .example = "{ port = 2222 }"},
      node.ssh);
  visit(description_field(), FreeText{});
}

template <typename Visitor>
void describe(Visitor& visit, GlobalSpec& global) {
  visit({.name = "options",
         .doc = "NB_Global.options, with OVN's key names. Keys set by other tools are kept.",
         .example = R"({ default_acl_drop = "true" })",
         .keys = {{.name = "always_tunnel", .choices = {"true", "false"}},
                  {.name = "controller_event", .choices = {"true", "false"}},
                  {.name = "default_acl_drop", .choices = {"true", "false"}},
                  {.name = "ignore_lsp_down", .choices = {"true", "false"}},
                  {.name = "svc_monitor_mac", .format = Format::mac},
                  {.name = "use_common_zone", .choices = {"true", "false"}},
                  {.name = "use_ct_inv_match", .choices = {"true", "false"}},
                  {.name = "vxlan_mode", .choices = {"true", "false"}}},
         .other_keys = {"bfd-decay-min-rx", "bfd-min-rx", "bfd-min-tx", "bfd-mult", "fdb_removal_limit",
                        "mac_binding_removal_limit", "mac_prefix", "northd-backoff-interval-ms",
                        "northd_probe_interval", "svc_monitor_mac_dst"}},
        global.options);
}

/// A row of the northbound: what its kind says of it (src/catalog/).
template <typename Visitor>
void describe(Visitor& visit, RowSpec& row) {
  for (auto& [fresh, rows] : row.blocks) visit.map(fresh.kind->block, rows, fresh);
  if (row.kind->has_uplinks)
    visit.array({.name = "uplink",
                 .doc = "Connection of the router to external networks. A router can have one uplink."},
                row.uplinks);
  for (const auto* keys : {&row.kind->keys, &row.kind->sugar})
    for (const RowKey& key : *keys) {
      if constexpr (requires { visit.skips(key.field); })
        if (visit.skips(key.field)) continue;
      RowValue value = row.at(key);
      std::visit([&](auto& member) { visit(key.field, member); }, value);
      if (value != row.at(key)) row[key.field.name] = std::move(value);
    }
  visit({.name = "protect",
         .doc = "If true, kiln does not delete this row, even if you remove it from the configuration. To "
                "delete it, first apply `protect = false`. Stored in external_ids:kiln-protect.",
         .example = "true"},
        row.protect);
  visit(row.kind->moved, row.moved);
  visit(description_field(), FreeText{});
}

}  // namespace kiln

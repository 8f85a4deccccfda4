#include "resources/kind.h"

#include <algorithm>
#include <cctype>
#include <iterator>
#include <map>
#include <string_view>

#include "base/text.h"
#include "catalog/catalog.h"
#include "resources/bgp/bgp.h"
#include "resources/central/client_reset.h"
#include "resources/clients/clients.h"
#include "resources/context.h"
#include "resources/host/authority.h"
#include "resources/host/logging.h"
#include "resources/kinds.h"
#include "resources/nb/global_options.h"
#include "resources/nb/rows.h"
#include "resources/ovs/attach_hook.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"
#include "resources/podman/podman.h"
#include "resources/rows/rows.h"

namespace kiln::resources {

namespace {

/// A central that leaves is guarded by the gates of its databases, whose rows live on with the others; keys
/// and certificates are made again for the asking, and levels of a log are set again; Open vSwitch and br-int
/// go with the chassis, which counts.
bool any(const ResourceId& /*id*/) {
  return true;
}

std::vector<Kind> kinds_by_hand() {
  return {
      {.name = kMarkKind,
       .ids = "mark/NODE",
       .what = "Records which deployment a host belongs to. The first plan generates a UUID for it, because "
               "two deployments can have the same name.",
       .from = "`[cluster] name`",
       .holds = "`/etc/kiln/deployment`.",
       .make = make_marks,
       .no_loss = any},
      {.name = "guard",
       .ids = "guard/NODE",
       .what = "A timer that rolls back a step if the step makes its host unreachable. It exists only during "
               "that step, and is left behind if kiln is killed meanwhile.",
       .from = "`[nodes.NAME.bridges.NAME]`, `[firewall]`",
       .holds = "`/var/lib/kiln/guard`; unit `kiln-guard`.",
       .make = make_guards,
       .marks_on = [](const HostName& node) { return std::vector<Probe>{{node, FileLook{kGuardPath}}}; },
       .no_loss = any},
      {.name = "package-files",
       .ids = "package-files/NODE",
       .what = "Debian package files that kiln copies to a host and offers to apt as a local source.",
       .from = "`[packages] files`",
       .holds = "`/var/cache/kiln/packages`; `/etc/apt/sources.list.d/kiln.list`.",
       .make = make_package_files,
       .marks_on = marks_of_package_files,
       .no_loss = any},
      {.name = kPackagesKind,
       .ids = "packages/NODE",
       .what = "The OVN packages and the tools that kiln needs on a host. Nodes are upgraded in turn while "
               "the daemons keep running.",
       .from = "`[packages]`, `[rollout]`, `[nodes.NAME] services`",
       .holds = "Debian packages; drop-ins `40-kiln-condition.conf`, which stop the database units from "
                "creating a database of their own.",
       .make = make_packages,
       .marks_on = marks_of_packages,
       .no_loss = any},
      {.name = "authority",
       .ids = "authority/CLUSTER",
       .what = "The certificate authority (CA), on the local machine.",
       .from = "`[ca]`",
       .holds = "`ca.pem` and `ca.key` (encrypted) in `[ca] dir`.",
       .make = make_authority},
      {.name = "trust",
       .ids = "trust/NODE",
       .what = "The CA certificates that the daemons of a node trust. During a CA rotation, the resource "
               "`trust/cluster` waits until all nodes trust the new CA.",
       .from = "`[ca]`",
       .holds = "`/etc/kiln/pki/ca.pem`.",
       .make = make_trust,
       .marks_on = [](const HostName& node) { return std::vector<Probe>{{node, FileLook{kTrustPath}}}; },
       .no_loss = any},
      {.name = "certificate",
       .ids = "certificate/NODE/DAEMON",
       .what = "One ECDSA P-384 certificate for each daemon. The key is generated on the node. The "
               "certificate is renewed when a third of its lifetime is left.",
       .from = "`[ca] leaf-lifetime-days`, `[clients.NAME]`, `[nodes.NAME.certs]`",
       .holds = "`/etc/kiln/pki/DAEMON/key.pem` and `cert.pem`, replaced together.",
       .make = make_certificates,
       .marks_on = marks_of_certificates,
       .no_loss = any},
      {.name = "firewall",
       .ids = "firewall/NODE",
       .what = "nftables rules that restrict access to the database ports of a central node and the tunnel "
               "ports of a chassis.",
       .from = "`[firewall]`",
       .holds = "`table inet kiln` of nftables, from `/etc/kiln/firewall.nft`; unit `kiln-firewall`.",
       .make = make_firewalls,
       .marks_on = marks_of_firewall,
       .no_loss = any},
      {.name = "firewalld",
       .ids = "firewalld/NODE",
       .what = "firewalld rules that restrict access to the database and tunnel ports of a node.",
       .from = "`[firewall]`",
       .holds = "The policy `kiln`, from `/etc/firewalld/policies/kiln.xml`.",
       .make = make_policies,
       .no_loss = any},
      {.name = "reach",
       .ids = "reach/NODE",
       .what = "A test that each central node can reach the database ports of the others. It runs before the "
               "first database is created.",
       .from = "`[nodes.NAME] address`",
       .holds = "Unit `kiln-reach`, which listens on those ports during the test.",
       .make = make_reach,
       .marks_on = marks_of_reach},
      {.name = kDatabaseKind,
       .ids = "database/NODE/nb` and `database/NODE/sb",
       .what = "One member of the RAFT cluster of OVN_Northbound or OVN_Southbound (ovsdb-server(7)).",
       .from = "`[central]`",
       .holds = "`/var/lib/ovn/ovnnb_db.db` and `ovnsb_db.db`; `/etc/kiln/ovn-nb.env` and `ovn-sb.env`; "
                "units `ovn-ovsdb-server-nb` and `ovn-ovsdb-server-sb`, with a drop-in.",
       .make = make_databases,
       .no_loss = any,
       .loss_with_node = true},
      {.name = "listener",
       .ids = "listener/nb` and `listener/sb",
       .what = "The listener for the clients of a database: TLS on port 6641 or 6642.",
       .from = "`[central] inactivity-probe-ms`",
       .holds = "The row of Connection: `target`, `inactivity_probe`.",
       .make = make_listeners,
       .majority = Majority::its_own},
      {.name = "election-timer",
       .ids = "election-timer/nb` and `election-timer/sb",
       .what = "The RAFT election timer of an existing database. kiln raises it on the leader by repeated "
               "doubling, and lowers it in one step.",
       .from = "`[central] election-timer-ms`",
       .holds = "The election timer of the cluster (`cluster/status`, ovsdb-server(1)).",
       .make = make_election_timers,
       .majority = Majority::its_own},
      {.name = kSchemaKind,
       .ids = "schema/nb` and `schema/sb",
       .what = "The schema of a running database. It is converted to the version in the central nodes' "
               "packages once every node supports that version.",
       .from = "`[packages] ovn`",
       .holds = "The schema, through `ovsdb-client convert`.",
       .make = make_schemas,
       .majority = Majority::its_own},
      {.name = kNorthdKind,
       .ids = "northd/NODE",
       .what = "ovn-northd on each central node. One instance is active and the others are on standby. It is "
               "masked on a node in maintenance.",
       .from = "`[nodes.NAME] services`, `state`",
       .holds = "`/etc/kiln/ovn-northd.env`; unit `ovn-northd`, with a drop-in; `ovn-central`.",
       .make = make_northd,
       .marks_on = marks_of_northd,
       .no_loss = any,
       .majority = Majority::both},
      {.name = kContentsKind,
       .ids = "contents/nb` and `contents/sb",
       .what = "The rows of a database that replaces a lost one. It appears in a plan only until they are "
               "written.",
       .from = "`[central]`",
       .holds = "Nothing of its own. The clients of the database wait for it.",
       .make = make_contents,
       .marks_in_databases =
           [] {
             return std::vector{northd_trace_look(Database::northbound),
                                northd_trace_look(Database::southbound)};
           },
       .majority = Majority::its_own},
      {.name = kClientResetKind,
       .ids = "client-reset/NODE/DAEMON",
       .what = "Makes a running ovn-northd or ovn-controller accept a new database, but not before it has "
               "its rows. It appears in a plan only while that is needed.",
       .from = "`[nodes.NAME] services`",
       .holds = "The cluster state of the daemon; `/run/kiln-paused-DAEMON` while kiln has paused it.",
       .make = make_client_resets,
       .marks_on = marks_of_client_resets,
       .majority = Majority::both},
      {.name = "client",
       .ids = "client/NODE",
       .what =
           "Wrappers that let `ovn-nbctl`, `ovn-sbctl` and `ovn-trace` connect from a node without options.",
       .from = "`[nodes.NAME] client`",
       .holds = "`/etc/kiln/ovn.env`, `/usr/local/bin/ovn-nbctl`, `ovn-sbctl` and `ovn-trace`.",
       .make = make_clients,
       .marks_on = marks_of_client,
       .no_loss = any,
       .majority = Majority::both},
      {.name = "rbac",
       .ids = "rbac/sb",
       .what = "Role-based access control: a chassis can write only its own rows in the southbound database "
               "(ovn-architecture(7)).",
       .from = "`[central] rbac`",
       .holds = "The row of Connection: `role`.",
       .make = make_rbac,
       .majority = Majority::southbound},
      {.name = "relay",
       .ids = "relay/NODE",
       .what = "A relay of the southbound database (ovsdb(7), Relay Service Model), with TLS on port 16643. "
               "Running relays restart one at a time.",
       .from = "`[nodes.NAME] services`, `[central]`",
       .holds = "Unit `kiln-relay`.",
       .make = make_relays,
       .marks_on = marks_of_relay,
       .no_loss = any,
       .majority = Majority::southbound},
      {.name = "openvswitch",
       .ids = "openvswitch/NODE",
       .what = "ovsdb-server and ovs-vswitchd of a node.",
       .from = "`[nodes.NAME] services`",
       .holds = "`/etc/openvswitch/system-id.conf`; `/etc/kiln/openvswitch`, which records that kiln started "
                "Open vSwitch; units `openvswitch-switch`, `ovsdb-server`, `ovs-vswitchd`.",
       .make = make_openvswitch,
       .marks_on = marks_of_openvswitch,
       .no_loss = any},
      {.name = kOpenVswitchPackageKind,
       .ids = "openvswitch-package/NODE",
       .what = "The installed and running release of Open vSwitch on a node. Nodes are upgraded in turn, "
               "after the databases are converted.",
       .from = "`[packages] ovs`, `[rollout]`",
       .holds = "Debian packages `openvswitch-common` and `openvswitch-switch`.",
       .make = make_openvswitch_packages,
       .no_loss = any},
      {.name = kBridgeKind,
       .ids = "bridge/NODE/NAME",
       .what = "An Open vSwitch bridge: OVN's br-int, or a bridge from the configuration.",
       .from = "`[nodes.NAME.bridges.NAME]`, `[nodes.NAME] datapath`",
       .holds = "The row of Bridge: `datapath_type`, `fail_mode`, its port or bond; `mtu_request` of its "
                "interfaces; unit `kiln-bridge-NAME`, which "
                "brings up the port and the address and announces the address to its neighbours; its udev "
                "rule; the veth pair to a Linux bridge.",
       .make = make_bridges,
       .marks_on =
           [](const HostName& node) {
             return std::vector<Probe>{{node, bridges_look()}, {node, interfaces_look()}};
           },
       .no_loss = [](const ResourceId& id) { return id.own_name() == kIntegrationBridge; },
       .telling = {"port", "address"}},
      {.name = kChassisKind,
       .ids = "chassis/NODE",
       .what = "ovn-controller and its settings (ovn-controller(8)). It is masked on a node in maintenance.",
       .from = "`[nodes.NAME] encap`, `datapath`, `state`",
       .holds = "Open_vSwitch `external_ids`: `system-id`, `ovn-remote`, `ovn-encap-type`, `ovn-encap-ip`, "
                "`ovn-bridge-datapath-type`, `kiln-centrals`; the node's row in the Chassis table; "
                "`/etc/kiln/ovn-controller.env`; units `ovn-controller` (with a drop-in) and `ovn-host`.",
       .make = make_chassis,
       .marks_on = marks_of_chassis,
       .marks_in_databases = [] { return std::vector<RowsLook>{chassis_look(), chassis_private_look()}; },
       .telling = {"external_ids:ovn-encap-ip"},
       .majority = Majority::southbound},
      {.name = "chassis-options",
       .ids = "chassis-options/NODE",
       .what = "The bridge mappings and further options of ovn-controller. Keys and list elements that other "
               "tools set are kept.",
       .from = "`[nodes.NAME] controller-options`, `[nodes.NAME.bridges.NAME] physnet`",
       .holds =
           "Open_vSwitch `external_ids`: the options, and elements of `ovn-bridge-mappings` and "
           "`ovn-cms-options`; `kiln-keys`, `kiln-bridge-mappings` and `kiln-cms-options`, which list them.",
       .make = make_chassis_options,
       .marks_on = [](const HostName& node) { return std::vector<Probe>{{node, open_vswitch_look()}}; },
       .no_loss = any,
       .telling = {"external_ids:ovn-bridge-mappings"}},
      {.name = kIncusKind,
       .ids = "incus/NODE",
       .what = "The links through which Incus finds its key, its certificate and the CA.",
       .from = "`[clients.NAME] type`",
       .holds =
           "`key_host`, `cert_host` and `ovn-central.crt` in `/etc/ovn`; `/etc/kiln/incus`, which records "
           "that kiln manages them.",
       .make = make_incus_links,
       .marks_on = marks_of_incus,
       .no_loss = any},
      {.name = kClientServiceKind,
       .ids = "client-service/NODE/NAME",
       .what = "The units of a client, which restart after its certificate, the trusted CAs or the database "
               "addresses change. The nodes restart one at a time.",
       .from = "`[clients.NAME] restart`, `type`",
       .holds = "`/etc/kiln/pki/client-NAME/loaded`, which records what the units have loaded; "
                "`network.ovn.northbound_connection` of Incus.",
       .make = make_client_services,
       .no_loss = any,
       .telling = {"units"}},
      {.name = "modes",
       .ids = "modes/NODE",
       .what = "File permissions that stop other users of a node from changing kiln's files or reading a "
               "database. It appears in a plan only when a permission is too open.",
       .from = "`[nodes.NAME]`",
       .holds = "Owner and mode of the files in `/etc/kiln` and `/var/lib/kiln`, and of the databases, their "
                "sockets and their archived copies.",
       .make = make_modes,
       .marks_on = [](const HostName& node) { return std::vector<Probe>{{node, ModesLook{}}}; },
       .no_loss = any},
      {.name = "logging",
       .ids = "logging/NODE/DAEMON",
       .what = "The log levels of a daemon. They are set on the running daemon (`vlog/set`, ovs-appctl(8)) "
               "and at every start.",
       .from = "`[logging.DAEMON]`, `[nodes.NAME.logging.DAEMON]`",
       .holds =
           "The log levels of the daemon's modules (`vlog/list`); `/etc/kiln/log-DAEMON.env` and a drop-in "
           "`60-kiln-logging.conf` of its unit.",
       .make = make_logging,
       .marks_on = marks_of_logging,
       .no_loss = any},
      {.name = kWorkloadKind,
       .ids = "workload/NAME",
       .what = "A network namespace, or an existing interface, that is connected to a logical switch port.",
       .from = "`[workloads.NAME]`",
       .holds = "Unit `kiln-workload-NAME`, the namespace with its `eth0`; rows of Port and Interface "
                "`w-NAME` with `external_ids:iface-id`. With `attach`, only the rows, and "
                "`external_ids:kiln-attached-INTERFACE` of `br-int`. During a move, "
                "`options:requested-chassis` and `external_ids:kiln-move` of the logical switch port.",
       .make = make_workloads,
       .marks_on = marks_of_workloads,
       .telling = {"address", "iface-id"},
       .majority = Majority::southbound},
      {.name = kAttachHookKind,
       .ids = "attach-hook/NODE",
       .what = "A script that makes the userspace datapath read an attached interface that was recreated.",
       .from = "`[workloads.NAME] attach`, on a node with the userspace datapath",
       .holds = "`/etc/kiln/attach-hook`; units `kiln-attach.socket` and `kiln-attach.service`.",
       .make = make_attach_hooks,
       .marks_on = marks_of_attach_hook,
       .no_loss = any},
      {.name = kPodmanKind,
       .ids = "podman/NODE",
       .what =
           "The podman networks of a node, and the netavark plug-in that connects containers to their ports.",
       .from = "`[nodes.NAME.podman] networks`",
       .holds = "`NETWORK.json` in `/etc/containers/networks` and `/etc/kiln/podman`; "
                "`/usr/local/libexec/netavark/kiln`; a copy of kiln in `/usr/local/lib/kiln-podman`; unit "
                "`kiln-podman`, which removes the ports of containers that are gone.",
       .make = make_podman,
       .marks_on = marks_of_podman,
       .no_loss = any,
       .majority = Majority::northbound},
      {.name = "asn",
       .ids = "asn/NODE",
       .what = "The AS number that a node was assigned from the range. It stays reserved after the node is "
               "removed.",
       .from = "`[bgp] asn-range`",
       .holds = "NB_Global `external_ids:kiln-asn-NODE`.",
       .make = make_asns,
       .telling = {"asn"},
       .majority = Majority::northbound},
      {.name = "vrf",
       .ids = "vrf/NODE",
       .what = "The VRF in which OVN and the BGP daemon exchange routes.",
       .from = "`[nodes.NAME] bgp`",
       .holds = "Links `kilnvrf`, `vIF-bgp` and `vIF-brg`; `/etc/kiln/bgp-links`; unit `kiln-bgp-links`.",
       .make = make_vrfs,
       .marks_on = marks_of_bgp,
       .no_loss = any,
       .telling = {"table"}},
      {.name = "bgp-ports",
       .ids = "bgp-ports/NODE",
       .what = "The ports and mappings that connect the BGP links to ovn-controller.",
       .from = "`[nodes.NAME] bgp`",
       .holds = "Ports `vIF-brg` of br-int; elements `kiln-bgp-…` of `ovn-bridge-mappings` and "
                "`dynamic-routing-port-mapping`.",
       .make = make_bgp_ports,
       .no_loss = any},
      {.name = "bgp-daemon",
       .ids = "bgp-daemon/NODE/DAEMON",
       .what = "BIRD or FRR. kiln writes the whole configuration of the daemon.",
       .from = "`[bgp]`, `[nodes.NAME] bgp`",
       .holds = "`/etc/bird/bird.conf`, or `/etc/frr/frr.conf` and two lines of `daemons`; its unit.",
       .make = make_bgp_daemons},
      {.name = "provider-user",
       .ids = "provider-user/NODE",
       .what = "The system user that runs the network provider and owns its key.",
       .from = "`[provider] nodes`",
       .holds = "The user and group `kiln-provider`; `/etc/kiln/provider-user`, which records that kiln "
                "created them.",
       .make = make_provider_users,
       .marks_on = marks_of_provider_user,
       .no_loss = any},
      {.name = "provider-gateways",
       .ids = "provider-gateways/CLUSTER",
       .what = "The gateway chassis of the network provider's routers. They move after the new nodes are "
               "ready, and before the old ones lose their bridge mappings.",
       .from = "`gateway-nodes` and `availability-zones` of `[provider]`; `physnet` of bridges",
       .holds = "The `HA_Chassis` rows of the provider's gateways.",
       .make = make_provider_gateways,
       .majority = Majority::northbound},
      {.name = "provider-objects",
       .ids = "provider-objects/CLUSTER",
       .what = "What the network provider knows of the configured switches, and the rows of its objects that "
               "change with those switches, with `[provider]` or with a new release of kiln.",
       .from = "`[switches.NAME]`, `[provider]`",
       .holds = "The provider's settings in a row of `DNS`; the rows of its objects.",
       .make = [](const Context&, Resources&) {},  // the planner adds it, after all others
       .no_loss = any,
       .majority = Majority::northbound},
      {.name = "provider",
       .ids = "provider/NODE",
       .what = "The network provider, `kiln serve`. The providers of several nodes restart one at a time.",
       .from = "`[provider]`",
       .holds = "Unit `kiln-provider`; its configuration and secrets in `/etc/kiln/provider`; a copy of kiln "
                "in `/usr/local/lib/kiln-provider`.",
       .make = make_providers,
       .marks_on = marks_of_provider,
       .no_loss = any,
       .majority = Majority::northbound},
      {.name = "global-options",
       .ids = "global-options/CLUSTER",
       .what = "Options for all logical networks in the northbound database.",
       .from = "`[global] options`",
       .holds = "The configured keys of NB_Global `options`, and their names in NB_Global "
                "`external_ids:kiln-options-CLUSTER`.",
       .make = make_global_options,
       .marks_in_databases = [] { return std::vector<RowsLook>{global_settings_look()}; },
       .majority = Majority::northbound},
      {.name = kNodeKind,
       .ids = "node/NAME",
       .what = "A node's entry in the node roster. With it, kiln can still find and clean up a node that was "
               "deleted from the configuration. The entry is deleted last.",
       .from = "`[nodes.NAME] address`",
       .holds = "NB_Global `external_ids:kiln-node-NAME`: the address.",
       .make = make_nodes,
       .no_loss = any,
       .majority = Majority::northbound},
      {.name = kDeploymentKind,
       .ids = "deployment/CLUSTER",
       .what = "Records about the whole deployment, stored in the northbound database.",
       .from = "`[ca] dir`, `include`",
       .holds = "NB_Global `external_ids`: `kiln-deployment`, the UUID of the deployment; `kiln-authority`, "
                "the machine and directory where the CA was created; `kiln-include-PATTERN`, the number of "
                "files that each `include` pattern matched.",
       .make = make_deployment},
  };
}

/// "[switches.NAME.ports.NAME]"
std::string block_of(const RowKind& kind) {
  return (kind.parent ? block_of(kind.parent()) + '.' : "") + std::string(kind.block.name) + ".NAME";
}

std::string columns_of(const RowKind& kind) {
  std::vector<std::string> columns;
  if (kind.name_column[0] != '\0') columns.push_back(kind.name_column);
  for (const RowKey& key : kind.keys)
    if (std::string_view(key.column) != kind.name_column) columns.push_back(key.column);
  std::vector<std::string> marks{kOwnerKey, kProtectKey};
  if (std::ranges::any_of(kind.keys,
                          [](const RowKey& key) { return (key.is_map() && !key.whole) || key.opt_in; }))
    marks.emplace_back(kKeysKey);
  if (!kind.has_external_ids)
    return '`' + join(columns, "`, `") +
           "`. Its marks are in NB_Global: `external_ids:" + join(marks, "-UUID`, `external_ids:") + "-UUID`";
  for (const std::string& key : marks) columns.push_back("external_ids:" + key);
  return '`' + join(columns, "`, `") + '`';
}

/// "PORT-GROUP/"
std::string parent_in_ids(const RowKind& row) {
  if (!row.parent) return "";
  std::string text = parent_in_ids(row.parent()) + row.on + '/';
  std::ranges::transform(text, text.begin(),
                         [](unsigned char c) { return c == ' ' ? '-' : std::toupper(c); });
  return text;
}

Kind kind_of(const RowKind& row) {
  return {
      .name = row.name,
      .ids = std::string(row.name) + '/' + parent_in_ids(row) + "NAME",
      .what = row.what,
      .from = "`[" + block_of(row) + "]`",
      .holds = "The row of " + std::string(row.table) + ": " + columns_of(row) + '.',
      .make = [&row](const Context& context, Resources& resources) { make_rows(context, row, resources); },
      .marks_in_databases = [&row] { return std::vector<RowsLook>{look_of(row)}; },
      .seen_by_marks = true,
      .telling = {row.telling.begin(), row.telling.end()},
      .majority = Majority::northbound};
}

}  // namespace

const std::vector<Kind>& kinds() {
  static const std::vector<Kind> kKinds = [] {
    std::vector<Kind> all = kinds_by_hand();
    std::vector<Kind> rows;
    for (const RowKind* row : catalog::row_kinds()) rows.push_back(kind_of(*row));
    // Workloads are wired to ports, and a node is forgotten after all that is of it.
    const auto workloads = std::ranges::find(all, kWorkloadKind, &Kind::name);
    all.insert(workloads, std::make_move_iterator(rows.begin()), std::make_move_iterator(rows.end()));
    return all;
  }();
  return kKinds;
}

const Kind* find_kind(std::string_view name) {
  static const std::map<std::string_view, const Kind*> kByName = [] {
    std::map<std::string_view, const Kind*> by_name;
    for (const Kind& kind : kinds()) by_name.emplace(kind.name, &kind);
    return by_name;
  }();
  const auto found = kByName.find(name);
  return found == kByName.end() ? nullptr : found->second;
}

}  // namespace kiln::resources

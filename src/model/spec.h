#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/diag.h"
#include "base/seams.h"
#include "model/database.h"
#include "model/defaults.h"
#include "model/id.h"
#include "model/key_scope.h"
#include "model/places.h"
#include "model/provider.h"
#include "model/row.h"
#include "model/secret_reference.h"
#include "model/security_group.h"
#include "model/traffic.h"

/// What the file says, decoded: one struct for each table of the TOML file. Keys of the file are the
/// members' names in kebab-case; model/describe.h describes each once for decoder, schema and reference.
/// Values are checked and in normal form. A member that is not set holds its documented default.

namespace kiln {

struct ClusterSpec {
  std::string name;
  std::vector<std::string> central_ips;  ///< of centrals that somebody else runs; empty: the nodes' own
  bool adopt = false;      ///< what nobody's mark is on, and the file names, becomes kiln's as it is
  bool adopt_api = false;  ///< with `adopt`, so do the rows of the network provider
  Places places;
};

/// [northbound] or [southbound]: a database that someone else runs, and that kiln connects to directly.
struct RemoteSpec {
  std::vector<std::string> remotes;  ///< in the syntax of ovsdb(7); empty if the table is missing
  std::string private_key;           ///< this and the next two are absolute paths, or ""
  std::string certificate;
  std::string ca_cert;
  Places places;
};

/// What kiln manages, and how it reaches the databases.
enum class Mode {
  offline,     ///< nothing: the configuration has neither nodes nor [northbound]
  hosts,       ///< nodes, the databases on them, and the rows
  chassis,     ///< only nodes, which join external databases
  northbound,  ///< the rows of an external database, and any nodes as its chassis
  sandbox,     ///< the rows of a local sandbox
};

/// How kiln reaches a host; `[ssh]` for all, `[nodes.N] ssh = {…}` over it.
struct SshSpec {
  std::string user = "root";
  std::string become;         ///< "" or "sudo"
  std::string identity_file;  ///< "" = ssh's own choice
  std::string known_hosts;    ///< "" = ssh's own files
  std::string host;           ///< "" = the node's address
  int port = 22;
  std::string jump;      ///< ssh_config(5) ProxyJump, or ""
  std::string host_key;  ///< "SHA256:…" as ssh-keygen -l prints it, or ""
  bool local = false;    ///< no ssh at all: the node is the machine that kiln runs on
  Places places;
};

/// A Debian package on the machine that kiln runs on.
struct PackageFile {
  std::string name;  ///< "ovn-host_26.03.1-1_amd64.deb"
  std::string path;
  std::string sha256;
};

struct PackagesSpec {
  /// "apt"; "files": those of `files` too; "none": whatever is installed, and a missing one is an error.
  std::string source = "apt";
  std::string files;                 ///< a folder on the machine that kiln runs on
  std::vector<PackageFile> brought;  ///< that are in it
  std::string ovn;  ///< the release that every member is to run, "25.03"; "" = whatever is installed
  std::string ovs;  ///< the same of Open vSwitch, "3.5"
  std::string updates = "hold";     ///< or "security" or "latest": what comes within these releases
  bool allow_dependencies = false;  ///< an upgrade may change packages of others
  Places places;
};

/// What the file takes as an inactivity probe.
inline constexpr int kShortestProbeMs = 5000;
inline constexpr int kLongestProbeMs = 3600000;

struct TlsSpec {
  std::string min_version = "1.2";
  std::vector<std::string> ciphers;  ///< of TLS 1.2; empty: ECDHE with AES-GCM or ChaCha20
};

struct CentralSpec {
  int count = 3;                  ///< centrals among the nodes with services = "auto"
  int election_timer_ms = 16000;  ///< of both RAFT clusters
  int inactivity_probe_ms = 60000;
  int northd_threads = 1;
  bool rbac = false;
  bool rbac_where_possible = false;  ///< "auto": `rbac` holds unless BGP could not learn routes then

  TlsSpec tls;
  Places places;
};

struct SafetySpec {
  std::optional<int> max_delete;  ///< resources that one apply may delete; unset: the larger of 3 and 10 %
  bool allow_last_central_removal = false;
  std::string left_databases =
      "keep";           ///< "keep" on their node, or "pull" a backup to kiln's machine as well
  bool strict = false;  ///< settings that OVN would ignore are errors instead of warnings
  std::string on_failed_check = "report";  ///< or "refuse", or "rollback"
  std::string on_loss = "report";          ///< or "refuse"
  Places places;

  /// The severity of a finding about a setting that an earlier release accepted.
  Severity severity_of_doubts() const { return strict ? Severity::error : Severity::warning; }
  /// True if the checks run on the planned rows before any is written.
  bool guards_changes() const { return on_failed_check != "report"; }
  bool rolls_back() const { return on_failed_check == "rollback"; }
  bool refuses_losses() const { return on_loss == "refuse"; }
};

/// How the nodes come to another release of OVN.
struct RolloutSpec {
  std::vector<std::string> canary;     ///< nodes that go first, one after the other
  int batch = 1;                       ///< then as many chassis at a time; centrals go one by one, last
  std::optional<int> max_failed;       ///< of those; unset: as many as may be unavailable
  std::optional<int> max_unavailable;  ///< being upgraded, failed or silent; unset: batch + max_failed
  std::string soak;  ///< how long it has to run well before more depends on it, "10m"; "" = no time
  bool allow_unsupported_path = false;
  Places places;
};

struct FirewallSpec {
  std::string manage = "none";       ///< or "nftables", "firewalld"
  std::string zone;                  ///< of firewalld; "" = all
  std::vector<std::string> clients;  ///< networks, in normal form
  std::vector<std::string> chassis;
  Places places;
};

struct AuditSpec {
  bool enabled = true;  ///< security events go to the journal and to syslog(3)
  Places places;
};

/// What one daemon is to log, beyond what its package makes it log.
struct DaemonLoggingSpec {
  std::vector<std::string> levels;  ///< "module:destination:level", as `vlog/set` takes them; each is whole
  Places places;
};

struct LoggingSpec {
  DaemonLoggingSpec nb;
  DaemonLoggingSpec sb;
  DaemonLoggingSpec ovn_northd;
  DaemonLoggingSpec ovn_controller;
  DaemonLoggingSpec ovsdb_server;
  DaemonLoggingSpec ovs_vswitchd;
  Places places;

  DaemonLoggingSpec& of(std::string_view daemon);  ///< by a name of logged_daemons()
  const DaemonLoggingSpec& of(std::string_view daemon) const;
};

struct SignSpec {
  std::vector<std::string> command;           ///< reads a request, prints the certificate
  std::vector<std::string> environment = {};  ///< variables that no other program gets
};

struct CaSpec {
  std::string mode = "self-signed";  ///< "self-signed", "provided" or "external"
  std::string dir = "pki";           ///< absolute once loaded: ca.pem, ca.key
  SecretReference passphrase;
  int lifetime_days = 3650;  ///< of a self-signed authority
  int leaf_lifetime_days = 365;
  std::string renew_before;  ///< "30d"; "" = a third of a leaf's life
  SignSpec sign;
  std::vector<std::string> trust;  ///< paths
  std::string anchors;             ///< PEM of what is in them
  bool shared_root = false;
  Places places;

  bool is_kilns() const { return mode == "self-signed"; }
  bool is_external() const { return mode == "external"; }
};

/// Somebody who uses the databases from a node, and is no daemon of OVN.
struct ClientSpec {
  std::string name;
  std::string node;
  std::string user = "root";
  std::string common_name;           ///< "" = "<name>.client"
  std::optional<int> lifetime_days;  ///< unset: that of all leaves
  Places places;
  std::vector<std::string> nodes = {};  ///< instead of `node`; {"all"} as written
  std::string type = "generic";
  std::vector<std::string> restart = {};  ///< systemd units

  bool is_incus() const { return type == "incus"; }
  bool is_on_all_nodes() const { return nodes.size() == 1 && nodes.front() == "all"; }
};

/// A daemon's key and certificate that somebody else keeps on its node.
struct OwnCertificateSpec {
  std::string key;  ///< path there
  std::string certificate;
  Places places;
  std::string ca_cert = {};
};

struct EncapSpec {
  std::string ip;                            ///< "" = the first of `ips`, else the node's address
  std::vector<std::string> ips;              ///< several tunnel endpoints; else only `ip`
  std::vector<std::string> types{"geneve"};  ///< geneve, vxlan
};

/// Several host interfaces that form one port of a bridge.
struct BondSpec {
  std::vector<std::string> interfaces = {};  ///< empty if the bridge has no bond
  std::string mode = "active-backup";
  std::string lacp = "off";
};

/// An Open vSwitch bridge of the host's own, such as the one that holds the underlay address.
struct BridgeSpec {
  std::string name;
  std::string datapath = "system";  ///< "system" or "netdev"
  std::string port;                 ///< the host interface that becomes its port, or ""
  std::string address;              ///< "10.0.1.11/24" on the bridge itself, or ""
  bool of_bgp = false;              ///< its port is one of `bgp.interfaces`
  std::string physnet = {};         ///< the physical network that is mapped to it, or ""
  BondSpec bond = {};               ///< instead of `port`
  std::optional<int> mtu = {};
  Places places;

  bool has_bond() const { return !bond.interfaces.empty(); }
  /// The name of its Port row: `port`, the name of the bond, or "".
  std::string port_name() const { return has_bond() ? "bond-" + name : port; }
  /// The host interfaces in it: `port`, or the members of the bond.
  std::vector<std::string> interfaces() const { return port.empty() ? bond.interfaces : std::vector{port}; }
  /// The key that lists them.
  const char* interfaces_key() const { return port.empty() ? "bond.interfaces" : "port"; }
};

/// A router that a node peers with by address.
struct BgpPeerSpec {
  std::string address;
  std::optional<std::int64_t> asn;  ///< always set in a valid configuration
  int order = 0;
  Places places = {};
};

/// A numbered BGP link.
struct BgpLinkSpec {
  std::vector<std::string> addresses;  ///< with prefix lengths; at most one of each family
  std::vector<BgpPeerSpec> peers;
  Places places = {};
};

/// [bgp], and a node's own over it.
struct BgpSpec {
  std::vector<std::string> interfaces;  ///< none: the node speaks no BGP
  TextMap peers;                    ///< link-local addresses, by interface; of the others whoever connects
  std::optional<int> vrf;           ///< its routing table; once loaded it is set where there are interfaces
  std::optional<std::int64_t> asn;  ///< unset: one of the range
  std::string asn_range = "4210000000-4294967294";
  std::string daemon = "bird";  ///< or "frr", "none"
  SecretReference password;
  bool ttl_security = false;
  std::vector<std::string> import;  ///< networks; none: all
  int max_prefixes = 1000;
  std::vector<std::string> advertise{"nat", "lb"};
  bool bfd = false;
  bool graceful_restart = false;
  int hold_time_s = 9;
  std::map<std::string, BgpLinkSpec> links;  ///< by interface; the other interfaces are unnumbered
  Places places;

  bool is_on() const { return !interfaces.empty(); }
  bool has_unnumbered_link() const { return links.size() < interfaces.size(); }
  bool advertises(std::string_view what) const;
};

/// The networks that podman's containers on a node can join.
struct PodmanSpec {
  std::vector<std::string> networks;  ///< keys of logical switches; empty: the node gets no plug-in
  Places places;
};

struct NodeSpec {
  std::string name;
  int order = 0;  ///< place in the file, from 0
  std::string address;
  /// "present", "maintenance" (it stays a member and does no work), "absent" (all of kiln's leaves it) or
  /// "dead" (it is gone).
  std::string state = "present";
  bool auto_services = true;          ///< services = "auto"
  std::vector<std::string> services;  ///< else, sorted: central, chassis, switch
  std::string zone;
  EncapSpec encap;
  std::string
      datapath;  ///< of the integration bridge: "system", "netdev", or "" (netdev if any bridge here is)
  std::optional<std::string> client;  ///< user who may use ovn-nbctl here; unset: root on centrals
  std::map<std::string, BridgeSpec> bridges;
  TextMap controller_options = {};  ///< keys of Open_vSwitch external_ids
  BgpSpec bgp;
  PodmanSpec podman = {};
  std::map<std::string, OwnCertificateSpec> certs;  ///< by daemon
  LoggingSpec logging;                              ///< comes over [logging]
  SshSpec ssh;                                      ///< [ssh] with the node's own over it
  /// The file does not have it: the roster in the northbound says where it is, and it leaves.
  bool former = false;
  bool out_of_reach = false;  ///< former, and nobody here knows its address: it is not contacted
  std::string after;          ///< the former node that has to leave this machine before this one comes, or ""
  Places places;

  bool has(const std::string& service) const;  ///< explicit services only
  /// "system" or "netdev", derived as described above.
  std::string integration_datapath() const;
  /// It is to have what the file says; else all of kiln's leaves it.
  bool stays() const { return state == "present" || drained(); }
  bool stays_chassis() const { return stays() && (auto_services || has("chassis")); }
  /// It leads no database, and its ovn-northd and ovn-controller do not run, not even after a reboot.
  bool drained() const { return state == "maintenance"; }
  /// Tunnel endpoints, sorted: one, or those of `encap.ips`.
  std::vector<std::string> encap_ips() const;
  /// The key under `encap`, or "address", that says so.
  std::string encap_key() const;
};

/// A network namespace, or an existing interface, that is connected to a logical port.
struct WorkloadSpec {
  std::string name;
  std::string node;
  std::string port;          ///< "<switch>/<port>", or "" with `iface_id`
  std::string ip;            ///< its first address, "172.16.255.11/24", or ""
  std::string gateway = {};  ///< of the router port on its switch whose network has `ip`, or ""
  int mtu = 1400;            ///< fits Geneve over an underlay of 1500
  bool protect = false;
  std::vector<std::string> other_ips = {};       ///< the addresses after `ip`
  std::vector<std::string> other_gateways = {};  ///< for each of `other_ips`, as `gateway` is for `ip`
  std::string type = "veth";                     ///< or "internal"
  std::string attach = {};                       ///< an existing interface; then there is no namespace
  bool dhcp = false;                             ///< a DHCP client gets the addresses; kiln assigns none
  std::string iface_id = {};                     ///< the name of a port that is not in the configuration
  std::string mac = {};                          ///< only with `iface_id`
  bool has_default_ips = false;                  ///< `ip` is not set, so the addresses are those of its port
  Places places;

  std::vector<std::string> ips() const;
  void set_ips(const std::vector<std::string>& addresses);
  bool has_namespace() const { return attach.empty(); }
  bool is_internal() const { return type == "internal"; }
  /// The name of its Port and Interface rows in Open vSwitch.
  std::string link() const;
};

/// The addresses, with their prefix lengths, that a ping between two workloads uses: the first address of
/// `to` whose IP version `from` has too. Without a common version, they are the first address of each.
std::pair<std::string, std::string> ping_addresses(const WorkloadSpec& from, const WorkloadSpec& to);

/// The host's end of a workload's link.
inline std::string workload_link(const std::string& workload) {
  return "w-" + workload;
}

/// One [[checks]] entry: either a `ping` between the workloads `from` and `to`, or `traffic`.
struct CheckSpec {
  std::string from;
  std::string to;
  int order = 0;
  Places places;
  TrafficSpec traffic = {};

  bool is_ping() const { return traffic.from.empty(); }
};

/// Who may have made a commit that is applied. Paths; with neither, anybody.
struct GitSpec {
  std::string allowed_signers;  ///< ssh-keygen(1), ALLOWED SIGNERS
  std::string gpg_keyring;      ///< gpgv(1)
  Places places;

  bool wants_signature() const { return !allowed_signers.empty() || !gpg_keyring.empty(); }
};

/// What `kiln watch` does by itself.
struct WatchSpec {
  std::vector<std::string> apply;  ///< "drift", "renew", "updates", "everything"
  std::string branch = "@{upstream}";
  std::string hours;  ///< of updates, "22:00-04:00"
  std::string take_over_after = "15m";
  std::string metrics_file;
  Places places;

  bool applies(std::string_view what) const;
};

struct NotifySpec {
  std::string url;
  SecretReference secret_url;
  Places places;
};

/// A node or a resource that is left as it is for a while.
struct PauseSpec {
  std::string name;  ///< "n2", "logical-switch/ls1"
  std::string who;
  std::string why;
  std::string until;  ///< RFC 3339, UTC
  Places places;

  std::string text() const { return name + " is paused by " + who + " until " + until + ": " + why; }
};

/// A warning of validation that the running deployment can resolve, such as one about an unmanaged port.
struct Assumption {
  ResourceId row;
  std::string slug;
  std::string key;     ///< as in network::RowFinding
  std::string detail;  ///< likewise
  Span place;
};

struct Pins;
struct Unexpanded;

/// The configuration, and the files that it was read from.
struct Desired {
  ClusterSpec cluster;
  RemoteSpec northbound;
  RemoteSpec southbound;
  std::string sandbox;  ///< the directory of the sandbox that the two remotes lead to, or ""
  PackagesSpec packages;
  RolloutSpec rollout;
  CentralSpec central;
  SafetySpec safety;
  FirewallSpec firewall;
  AuditSpec audit;
  GitSpec git;
  WatchSpec watch;
  NotifySpec notify;
  ProviderSpec provider;
  std::map<std::string, PauseSpec> pauses;
  LoggingSpec logging;
  CaSpec ca;
  BgpSpec bgp;  ///< what a node's own comes over
  std::map<std::string, ClientSpec> clients;
  std::map<std::string, NodeSpec> nodes;    ///< but those that are dead
  std::map<std::string, NodeSpec> dead;     ///< powered off for good; the others let them go
  std::map<std::string, NodeSpec> waiting;  ///< on machines that former nodes have to leave first
  /// For a sandbox: the tables about the nodes, which checks simulate. Otherwise null.
  std::shared_ptr<const Desired> simulated_hosts;
  SshSpec ssh;                                  ///< [ssh]: what a node's own comes over
  std::map<std::string_view, SharedRows> rows;  ///< of the northbound, by the name of their kind
  GlobalSpec global;
  std::map<std::string, SecurityGroupSpec> security_groups;
  /// The configuration before its shorthands were expanded, if kiln allocates addresses for it. Otherwise
  /// null.
  std::shared_ptr<const Unexpanded> unexpanded;
  /// The texts of `files`, if shorthands derive MAC addresses but allocate nothing. They need less memory
  /// than `unexpanded`, and are decoded again only after a rename.
  std::shared_ptr<const TextMap> sources;
  std::shared_ptr<const Pins> pins;  ///< null without a pins file
  std::map<std::string, WorkloadSpec> workloads;
  std::vector<CheckSpec> checks;
  /// How many files each pattern of `include` matches (config::normal_pattern); one without a wildcard is
  /// none.
  std::map<std::string, std::size_t> includes;
  std::vector<std::string> files;  ///< read, as given; the first is the one named on the command line
  /// The commit that they are of, and "-dirty" where they differ from it; "" outside git.
  std::string revision;
  TextMap digests;  ///< SHA-256 of `files`, by path
  /// SHA-256 of the tables that configure chassis. Comments, order and logical networks do not affect it.
  std::string chassis_digest;
  TextMap node_digests;  ///< The same for each node, without the tables of other nodes.
  /// If there are any, the logical networks, workloads and checks were not loaded. They are then unknown, not
  /// absent, and no plan changes them.
  std::vector<Diag> network_errors;
  std::vector<Assumption> assumptions;
  int defaults_version = kCurrentDefaults;
  int newest_default = kFirstDefaults;  ///< the latest version of the defaults that changes its rows
  std::vector<DefaultSetting> default_settings;

  Mode mode() const;
  /// True if someone else runs the databases.
  bool has_external_databases() const { return mode() != Mode::hosts && mode() != Mode::offline; }
  /// True if kiln reaches the databases through remotes, and not through its nodes.
  bool connects_directly() const { return mode() == Mode::northbound || mode() == Mode::sandbox; }
  /// True if the configuration names all chassis, and there is only one.
  bool has_one_chassis() const;
  const RemoteSpec& remote(Database database) const;
  KeyScope key_scope() const { return connects_directly() ? KeyScope(cluster.name) : KeyScope(); }

  std::vector<const NodeSpec*> nodes_in_file_order() const;
  /// All that the file refers to, each once.
  std::vector<SecretReference> secrets() const;
  const Rows& rows_of(const RowKind& kind) const;
  /// Those of this kind in the block of `parent`.
  std::vector<const RowSpec*> rows_in(const RowSpec& parent, const RowKind& kind) const;
  const RowSpec* find(const RowKind& kind, const std::string& key) const;  ///< or null
  /// The row, made where there is none.
  RowSpec& row(const RowKind& kind, const std::string& key);
};

}  // namespace kiln

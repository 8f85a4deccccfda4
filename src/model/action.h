#pragma once

#include <string>
#include <variant>
#include <vector>

#include "model/database.h"
#include "model/id.h"
#include "model/large_variant.h"
#include "model/plan_field.h"
#include "ovsdb/operation.h"
#include "pki/certificate.h"

/// The closed list of ways to change the world. Each may be sent twice: the second time changes nothing.
/// All that a plan can do is in here, so that dry run, journal, quoting and a security review exist once.
/// Each is told once (model/plan_field.h).

namespace kiln {

/// Whole or not at all (written beside and renamed); parents are made with 0755. Owner root.
struct WriteFile {
  static constexpr const char* kType = "write-file";
  std::string path;
  std::string content;
  unsigned mode = 0644;
  static void fields(auto& visit, auto& it) {
    visit({"path"}, it.path);
    visit({.name = "content", .many_lines = true}, it.content);
    visit({"mode"}, it.mode);
  }
  bool operator==(const WriteFile&) const = default;
};
/// A file of the machine that kiln runs on, as WriteFile would write it, 0644. It is refused where it is not
/// what it was when the plan was made.
struct CopyFile {
  static constexpr const char* kType = "copy-file";
  std::string path;
  std::string from;
  std::string sha256;
  static void fields(auto& visit, auto& it) {
    visit({"path"}, it.path);
    visit({"from", "path on the local machine"}, it.from);
    visit({"sha256"}, it.sha256);
  }
  bool operator==(const CopyFile&) const = default;
};
struct RemoveFile {
  static constexpr const char* kType = "remove-file";
  std::string path;
  static void fields(auto& visit, auto& it) { visit({"path"}, it.path); }
  bool operator==(const RemoveFile&) const = default;
};
enum class UnitVerb { start, stop, restart, enable, disable, mask, unmask, reset_failed, reload };
inline constexpr UnitVerb kUnitVerbs[] = {UnitVerb::start,  UnitVerb::stop,         UnitVerb::restart,
                                          UnitVerb::enable, UnitVerb::disable,      UnitVerb::mask,
                                          UnitVerb::unmask, UnitVerb::reset_failed, UnitVerb::reload};
/// systemctl(1) on one unit.
struct UnitAction {
  static constexpr const char* kType = "unit";
  std::string unit;
  UnitVerb verb{};
  static void fields(auto& visit, auto& it) {
    visit({"unit"}, it.unit);
    visit({"verb"}, it.verb);
  }
  bool operator==(const UnitAction&) const = default;
};
struct DaemonReload {
  static constexpr const char* kType = "daemon-reload";
  static void fields(auto& /*visit*/, auto& /*it*/) {}
  bool operator==(const DaemonReload&) const = default;
};
/// apt-get(8) knows the Debian packages of a folder, for as long as a list of its sources names that.
struct IndexPackages {
  static constexpr const char* kType = "index-packages";
  std::string folder;
  static void fields(auto& visit, auto& it) { visit({"folder"}, it.folder); }
  bool operator==(const IndexPackages&) const = default;
};
/// apt-get install, with `hold` masked while maintainer scripts run, so that no daemon starts by itself and
/// makes a database of its own (facts: installing ovn-central starts standalone databases).
struct InstallPackages {
  static constexpr const char* kType = "install-packages";
  std::vector<std::string> packages;
  std::vector<std::string> hold;  ///< units
  static void fields(auto& visit, auto& it) {
    visit({"packages"}, it.packages);
    visit({"hold"}, it.hold);
  }
  bool operator==(const InstallPackages&) const = default;
};
/// On the controller: key and certificate of a self-signed authority, unless they are there.
struct CreateAuthority {
  static constexpr const char* kType = "create-authority";
  std::string name;
  int lifetime_days = 0;
  static void fields(auto& visit, auto& it) {
    visit({"name"}, it.name);
    visit({"lifetime_days"}, it.lifetime_days);
  }
  bool operator==(const CreateAuthority&) const = default;
};
/// On the controller: a new certificate for the key and subject of the self-signed authority, unless ca.pem
/// is another by now.
struct RenewAuthority {
  static constexpr const char* kType = "renew-authority";
  std::string fingerprint;
  int lifetime_days = 0;
  std::string renewed;
  static void fields(auto& visit, auto& it) {
    visit({"fingerprint", "fingerprint of the expiring certificate"}, it.fingerprint);
    visit({"lifetime_days"}, it.lifetime_days);
    visit({.name = "renewed",
           .doc = "a certificate (PEM) that was renewed elsewhere, to use instead of a new one",
           .many_lines = true},
          it.renewed);
  }
  bool operator==(const RenewAuthority&) const = default;
};
/// The authority's certificates to a host: what its daemons trust.
struct WriteTrust {
  static constexpr const char* kType = "write-trust";
  std::string path;
  std::string also;  ///< PEM of others that they are to trust besides
  bool without_chassis = false;
  static void fields(auto& visit, auto& it) {
    visit({"path"}, it.path);
    visit({.name = "also", .many_lines = true}, it.also);
    visit(
        {"without_chassis", "if true, chassis certificates are not valid under the written CA certificates"},
        it.without_chassis);
  }
  bool operator==(const WriteTrust&) const = default;

  /// Of the file, where ca.pem is `authority`.
  Result<std::string> content(const std::string& authority) const;
};
/// Key and CSR made on the host, signed on the controller, put in place as key.pem and cert.pem of a new
/// folder to which `directory`, a symbolic link, is switched at once: OVS re-reads only if both changed.
struct IssueCertificate {
  static constexpr const char* kType = "issue-certificate";
  std::string directory;
  pki::CertificateShape shape;
  std::string owner = "root";
  bool due = false;
  static void fields(auto& visit, auto& it) {
    visit({"directory"}, it.directory);
    visit({"shape"}, it.shape);
    visit({"owner", "the user on the host who owns key.pem (0600)"}, it.owner);
    visit({"due", "if true, the old certificate expires soon and the renewal was not requested explicitly"},
          it.due);
  }
  bool operator==(const IssueCertificate&) const = default;
};
/// ovsdb-tool create-cluster, unless the file exists.
struct CreateDatabase {
  static constexpr const char* kType = "create-database";
  Database database{};
  std::string local_address;  ///< "ssl:10.0.0.1:6643"
  int election_timer_ms = 0;
  static void fields(auto& visit, auto& it) {
    visit({"database"}, it.database);
    visit({"local_address"}, it.local_address);
    visit({"election_timer_ms"}, it.election_timer_ms);
  }
  bool operator==(const CreateDatabase&) const = default;
};
/// A new cluster of one server with the rows of the standalone database that is there (ovsdb-tool(1),
/// create-cluster), unless it is of a cluster by now. Its server is stopped. The old file goes to a new
/// folder beside it, kiln-left-<UTC time> (0700).
struct AdoptDatabase {
  static constexpr const char* kType = "adopt-database";
  Database database{};
  std::string local_address;
  int election_timer_ms = 0;
  static void fields(auto& visit, auto& it) {
    visit({"database"}, it.database);
    visit({"local_address"}, it.local_address);
    visit({"election_timer_ms"}, it.election_timer_ms);
  }
  bool operator==(const AdoptDatabase&) const = default;
};
/// ovsdb-tool join-cluster, unless the file exists.
struct JoinDatabase {
  static constexpr const char* kType = "join-database";
  Database database{};
  std::string local_address;
  std::vector<std::string> remote_addresses;
  static void fields(auto& visit, auto& it) {
    visit({"database"}, it.database);
    visit({"local_address"}, it.local_address);
    visit({"remote_addresses"}, it.remote_addresses);
  }
  bool operator==(const JoinDatabase&) const = default;
};
/// cluster/leave (ovsdb-server(1)), and waits until the cluster has let the server go, unless it has. Never
/// of the only member.
struct LeaveDatabase {
  static constexpr const char* kType = "leave-database";
  Database database{};
  static void fields(auto& visit, auto& it) { visit({"database"}, it.database); }
  bool operator==(const LeaveDatabase&) const = default;
};
/// Moves the file of a server that is stopped into a new folder beside it, kiln-left-<UTC time> (0700).
struct RetireDatabase {
  static constexpr const char* kType = "retire-database";
  Database database{};
  static void fields(auto& visit, auto& it) { visit({"database"}, it.database); }
  bool operator==(const RetireDatabase&) const = default;
};
/// A new cluster of one server with the rows of a cluster whose majority is lost (ovsdb-tool(1),
/// cluster-to-standalone and create-cluster), unless the file is of another cluster by now. Its server is
/// stopped. The old file goes to a new folder beside it, kiln-recover-<UTC time> (0700).
struct RecreateDatabase {
  static constexpr const char* kType = "recreate-database";
  Database database{};
  std::string cluster_id;  ///< of the cluster that is lost
  std::string local_address;
  int election_timer_ms = 0;
  static void fields(auto& visit, auto& it) {
    visit({"database"}, it.database);
    visit({"cluster_id"}, it.cluster_id);
    visit({"local_address"}, it.local_address);
    visit({"election_timer_ms"}, it.election_timer_ms);
  }
  bool operator==(const RecreateDatabase&) const = default;
};
/// cluster/kick (ovsdb-server(1)) of a server that will never come back, unless the cluster has let it go. On
/// the host of a member.
struct KickMember {
  static constexpr const char* kType = "kick-member";
  Database database{};
  std::string server_id;  ///< four hexadecimal digits, as cluster/status prints them: two may share them
  std::string address;    ///< "ssl:10.0.0.1:6643"
  static void fields(auto& visit, auto& it) {
    visit({"database"}, it.database);
    visit({"server_id"}, it.server_id);
    visit({"address"}, it.address);
  }
  bool operator==(const KickMember&) const = default;
};
/// Another member of the cluster becomes the leader, unless the server on the host does not lead
/// (cluster/failure-test transfer-leadership). Which one is up to RAFT.
struct HandOver {
  static constexpr const char* kType = "hand-over";
  Database database{};
  static void fields(auto& visit, auto& it) { visit({"database"}, it.database); }
  bool operator==(const HandOver&) const = default;
};
/// ovsdb-client(1), convert: the running database gets the schema of the host's packages, unless it has this
/// version. A copy is converted first.
struct ConvertDatabase {
  static constexpr const char* kType = "convert-database";
  Database database{};
  std::string schema;  ///< "7.18.0"
  static void fields(auto& visit, auto& it) {
    visit({"database"}, it.database);
    visit({"schema", "schema version"}, it.schema);
  }
  bool operator==(const ConvertDatabase&) const = default;
};
/// systemctl reboot, unless the host has another boot id than this one by now. The host may go before it has
/// answered: only the gate tells that it came back.
struct Reboot {
  static constexpr const char* kType = "reboot";
  std::string boot_id;  ///< /proc/sys/kernel/random/boot_id
  static void fields(auto& visit, auto& it) { visit({"boot_id"}, it.boot_id); }
  bool operator==(const Reboot&) const = default;
};
/// The link and every folder that it has pointed to, with the key.
struct RemoveCertificate {
  static constexpr const char* kType = "remove-certificate";
  std::string directory;
  static void fields(auto& visit, auto& it) { visit({"directory"}, it.directory); }
  bool operator==(const RemoveCertificate&) const = default;
};
/// An address that kiln gave to a link (ip-address(8), delete), unless the link or the address is gone.
struct RemoveAddress {
  static constexpr const char* kType = "remove-address";
  std::string link;
  std::string address;  ///< "10.0.1.11/24"
  static void fields(auto& visit, auto& it) {
    visit({"link"}, it.link);
    visit({"address"}, it.address);
  }
  bool operator==(const RemoveAddress&) const = default;
};
/// The first action of a step that could cut its host off. The host keeps how these things are, and unless
/// DisarmGuard comes within the time, or at its next boot, puts them back by itself.
///
///     ArmGuard ──▶ armed ──DisarmGuard──▶ gone
///                    └──time, boot or RollBack──▶ restored, or failed ──RollBack──▶ gone
struct ArmGuard {
  static constexpr const char* kType = "arm-guard";
  std::string unit;
  std::vector<std::string> files;
  std::vector<std::string> links;
  int within_s = 30;
  static void fields(auto& visit, auto& it) {
    visit({"unit",
           "the unit whose active and enabled states are restored; it is restarted with the restored files"},
          it.unit);
    visit({"files"}, it.files);
    visit({"links", "the links whose addresses, routes, MTU and state are restored"}, it.links);
    visit({"within_s"}, it.within_s);
  }
  bool operator==(const ArmGuard&) const = default;
};
/// Follows ArmGuard. The guard then also restores these rows of Open vSwitch, or deletes those that are new.
struct GuardRows {
  static constexpr const char* kType = "guard-rows";
  std::vector<std::string> bridges;
  std::vector<std::string> ports;
  std::vector<std::string> keys;
  static void fields(auto& visit, auto& it) {
    visit({"bridges"}, it.bridges);
    visit({"ports", "the ports that are restored, with their interfaces"}, it.ports);
    visit({"keys", "the keys in external_ids of Open_vSwitch that are restored"}, it.keys);
  }
  bool operator==(const GuardRows&) const = default;
};
/// Waits until ovs-vswitchd forwards by the current rows.
struct AwaitSwitch {
  static constexpr const char* kType = "await-switch";
  static void fields(auto& /*visit*/, auto& /*it*/) {}
  bool operator==(const AwaitSwitch&) const = default;
};
/// Deletes a veth pair that kiln has created, unless it is gone.
struct RemoveLink {
  static constexpr const char* kType = "remove-link";
  std::string link;
  static void fields(auto& visit, auto& it) { visit({"link"}, it.link); }
  bool operator==(const RemoveLink&) const = default;
};
/// Over a new connection, which proves that the host takes one. It fails where the guard has been quicker.
struct DisarmGuard {
  static constexpr const char* kType = "disarm-guard";
  static void fields(auto& /*visit*/, auto& /*it*/) {}
  bool operator==(const DisarmGuard&) const = default;
};
/// The guard puts back what it keeps, and goes; fails with why it could not. Whoever carries
/// out a step with ArmGuard sends it when that fails. Nothing changes where there is no guard.
struct RollBack {
  static constexpr const char* kType = "roll-back";
  static void fields(auto& /*visit*/, auto& /*it*/) {}
  bool operator==(const RollBack&) const = default;
};
/// A line with the guard's state, while there is one.
inline constexpr const char* kGuardPath = "/var/lib/kiln/guard/state";
/// What kiln has put aside on a node: the folders kiln-left-* and kiln-recover-* beside the databases. And
/// what daemons have left that run no more: logs, and conf.db unless it has a bridge.
struct RemoveKept {
  static constexpr const char* kType = "remove-kept";
  static void fields(auto& /*visit*/, auto& /*it*/) {}
  bool operator==(const RemoveKept&) const = default;
};
/// An OVSDB transaction whose guards make its second execution a no-op. `host` kCluster: at the leader.
struct Transact {
  static constexpr const char* kType = "transact";
  Database database{};
  ovsdb::Transaction transaction;
  static void fields(auto& visit, auto& it) {
    visit({"database"}, it.database);
    visit({"operations", "OVSDB operations, in the format of RFC 7047, section 5.2"}, it.transaction);
  }
  bool operator==(const Transact&) const = default;
};
/// A unixctl command that changes something.
struct Appctl {
  static constexpr const char* kType = "appctl";
  std::string target;
  std::vector<std::string> arguments;
  static void fields(auto& visit, auto& it) {
    visit({"target"}, it.target);
    visit({"arguments"}, it.arguments);
  }
  bool operator==(const Appctl&) const = default;
};

/// Of a file, folder or socket, unless it is gone or is a symbolic link by now.
struct SetMode {
  static constexpr const char* kType = "set-mode";
  std::string path;
  unsigned mode = 0;
  std::string owner;

  static void fields(auto& visit, auto& it) {
    visit({"path"}, it.path);
    visit({"mode"}, it.mode);
    visit({"owner"}, it.owner);
  }
  bool operator==(const SetMode&) const = default;
};

/// As IssueCertificate, but key.pem and cert.pem are symbolic links to somebody's files on the host, which
/// have to belong together. `from` beside them has both paths, a line each.
struct LinkCertificate {
  static constexpr const char* kType = "link-certificate";
  std::string directory;
  std::string key;
  std::string certificate;

  static void fields(auto& visit, auto& it) {
    visit({"directory"}, it.directory);
    visit({"key"}, it.key);
    visit({"certificate"}, it.certificate);
  }
  bool operator==(const LinkCertificate&) const = default;
};

/// Writes the file of a policy of firewalld, or removes it where `content` is empty, and waits until that is
/// in force.
struct LoadPolicy {
  static constexpr const char* kType = "load-policy";
  std::string path;
  std::string content;

  static void fields(auto& visit, auto& it) {
    visit({"path"}, it.path);
    visit({.name = "content", .many_lines = true}, it.content);
  }
  bool operator==(const LoadPolicy&) const = default;
};

inline constexpr const char* kPasswordMark = "@PASSWORD@";

/// "bird" or "frr" runs with this configuration, also after a boot, once its own parser has taken it.
/// kPasswordMark in it stands for the secret that `password` refers to. The file of before kiln, and one that
/// was edited, are kept beside.
struct ConfigureBgp {
  static constexpr const char* kType = "configure-bgp";
  std::string daemon;
  std::string content;
  std::string password;

  static void fields(auto& visit, auto& it) {
    visit({"daemon"}, it.daemon);
    visit({.name = "content", .many_lines = true}, it.content);
    visit({"password"}, it.password);
  }
  bool operator==(const ConfigureBgp&) const = default;
};

/// The daemon has the configuration of before kiln again, and runs if it did.
struct ReleaseBgp {
  static constexpr const char* kType = "release-bgp";
  std::string daemon;

  static void fields(auto& visit, auto& it) { visit({"daemon"}, it.daemon); }
  bool operator==(const ReleaseBgp&) const = default;
};

/// Creates or deletes a system user, with a group of the same name.
struct SetSystemUser {
  static constexpr const char* kType = "set-system-user";
  std::string name;
  bool exists = true;

  static void fields(auto& visit, auto& it) {
    visit({"name"}, it.name);
    visit({"exists"}, it.exists);
  }
  bool operator==(const SetSystemUser&) const = default;
};

/// Writes the secret that `reference` refers to. Only root and `group` can read the file.
struct WriteSecret {
  static constexpr const char* kType = "write-secret";
  std::string path;
  std::string reference;
  std::string group;

  static void fields(auto& visit, auto& it) {
    visit({"path"}, it.path);
    visit({"reference", "where the local machine reads the secret"}, it.reference);
    visit({"group"}, it.group);
  }
  bool operator==(const WriteSecret&) const = default;
};

/// Deletes the program, the secrets and at last the configuration of the network provider.
struct RemoveProviderFiles {
  static constexpr const char* kType = "remove-provider-files";
  static void fields(auto& /*visit*/, auto& /*it*/) {}
  bool operator==(const RemoveProviderFiles&) const = default;
};

/// Creates or replaces a symbolic link, but nothing else. An empty `target` deletes a link into /etc/kiln.
struct LinkFile {
  static constexpr const char* kType = "link-file";
  std::string path;
  std::string target;

  static void fields(auto& visit, auto& it) {
    visit({"path"}, it.path);
    visit({"target"}, it.target);
  }
  bool operator==(const LinkFile&) const = default;
};

/// Sets a server option of Incus, which all members of an Incus cluster share.
struct SetIncusOption {
  static constexpr const char* kType = "set-incus-option";
  std::string key;
  std::string value;

  static void fields(auto& visit, auto& it) {
    visit({"key"}, it.key);
    visit({"value"}, it.value);
  }
  bool operator==(const SetIncusOption&) const = default;
};

/// Restarts those of a client's units that run, unless they have loaded its current files and settings. It
/// then records `settings` and the digests of the files in `directory`/loaded.
struct RestartClient {
  static constexpr const char* kType = "restart-client";
  std::string directory;
  std::vector<std::string> units;
  std::string settings;

  static void fields(auto& visit, auto& it) {
    visit({"directory", "the directory of the client's certificate"}, it.directory);
    visit({"units"}, it.units);
    visit({.name = "settings", .many_lines = true}, it.settings);
  }
  bool operator==(const RestartClient&) const = default;
};

/// Stops ovn-controller, which unregisters the chassis, and deletes the flows of the integration bridge. The
/// host finishes this action even if kiln is killed, so it never forwards by flows that nobody maintains.
struct StopChassis {
  static constexpr const char* kType = "stop-chassis";
  int grace_s = 0;

  static void fields(auto& visit, auto& it) {
    visit({"grace_s", "the flows stay this long, so that a BGP daemon can withdraw its routes"}, it.grace_s);
  }
  bool operator==(const StopChassis&) const = default;
};

/// Sends a broadcast from each MAC address, so that the switches learn that it is behind this bridge.
struct AnnounceMacs {
  static constexpr const char* kType = "announce-macs";
  std::string bridge;
  int vlan = 0;
  std::vector<std::string> macs;

  static void fields(auto& visit, auto& it) {
    visit({"bridge"}, it.bridge);
    visit({"vlan"}, it.vlan);
    visit({"macs"}, it.macs);
  }
  bool operator==(const AnnounceMacs&) const = default;
};

using Action = LargeVariant<
    std::variant<WriteFile, RemoveFile, UnitAction, DaemonReload, InstallPackages, CreateAuthority,
                 WriteTrust, IssueCertificate, CreateDatabase, JoinDatabase, Transact, Appctl, LeaveDatabase,
                 RetireDatabase, KickMember, RemoveCertificate, RecreateDatabase, HandOver, Reboot,
                 AdoptDatabase, RemoveKept, RemoveAddress, ConvertDatabase, CopyFile, IndexPackages, ArmGuard,
                 DisarmGuard, RollBack, RenewAuthority, SetMode, LinkCertificate, LoadPolicy, ConfigureBgp,
                 ReleaseBgp, SetSystemUser, WriteSecret, RemoveProviderFiles, LinkFile, SetIncusOption,
                 RestartClient, StopChassis, AnnounceMacs, GuardRows, AwaitSwitch, RemoveLink>>;

/// One line without secrets: "write /etc/kiln/ovn.env", "restart ovn-northd.service".
std::string describe(const Action& action);
/// systemctl's word.
std::string_view to_string(UnitVerb verb);

}  // namespace kiln

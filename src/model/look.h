#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "model/database.h"
#include "model/id.h"
#include "model/large_variant.h"

/// The closed list of ways to look at a host. A look never changes anything. Each kind of resource compiles
/// to these, so that quoting, the fake host and a security review exist once.

namespace kiln {

/// A file, by its own path (a symbolic link is followed). Content is read only where asked for and never
/// for private keys; more than 256 KiB is Unknown.
struct FileLook {
  std::string path;
  bool content = true;
  auto operator<=>(const FileLook&) const = default;
};
/// `systemctl show` of one unit, and the command line of its main process.
struct UnitLook {
  std::string unit;
  auto operator<=>(const UnitLook&) const = default;
};
/// Installed version, by dpkg-query(1).
struct PackageLook {
  std::string package;
  auto operator<=>(const PackageLook&) const = default;
};
/// What the host is: name, release, clock, disk, links and addresses, and the link that carries kiln's SSH.
struct HostLook {
  auto operator<=>(const HostLook&) const = default;
};
/// The card that the host runs on, where that is a DPU: `devlink port` and the card's PCI vital product data.
/// Absent: no port of the host leads to another host.
struct CardLook {
  auto operator<=>(const CardLook&) const = default;
};
/// The database's file, offline, by ovsdb-tool(1): is there one, of which cluster, which member.
struct DatabaseFileLook {
  Database database{};
  auto operator<=>(const DatabaseFileLook&) const = default;
};
/// How far the log of the database's file goes, by ovsdb-tool(1) show-log: the file of a server that is
/// stopped tells it too. Absent: no file, or not of a cluster.
struct DatabaseLogLook {
  Database database{};
  auto operator<=>(const DatabaseLogLook&) const = default;
};
/// Of a RAFT member's file: what ovsdb-tool(1) check-cluster says of a copy, if the log of its server tells
/// of a write that failed since it started. Absent: no file, not of a cluster, or no such word.
struct DatabaseCheckLook {
  Database database{};
  auto operator<=>(const DatabaseCheckLook&) const = default;
};
/// The running server's row in `_Server.Database` for this database. Absent: no server, or not served.
struct DatabaseLook {
  Database database{};
  auto operator<=>(const DatabaseLook&) const = default;
};
/// Rows, as one snapshot. Host kCluster for nb and sb.
struct RowsLook {
  Database database{};
  std::string table;
  std::vector<std::string> columns;
  auto operator<=>(const RowsLook&) const = default;
};
/// `cluster/status` of a RAFT member (ovsdb-server(1)).
struct RaftLook {
  Database database{};
  auto operator<=>(const RaftLook&) const = default;
};
/// A read-only unixctl command: ("ovn-northd", "status"), ("ovn-controller", "connection-status"). The target
/// may be the path of a control socket.
struct AppctlLook {
  std::string target;
  std::string command;
  auto operator<=>(const AppctlLook&) const = default;
};
/// A named network namespace and its links.
struct NamespaceLook {
  std::string name;
  auto operator<=>(const NamespaceLook&) const = default;
};
/// The certificate that a TLS server on the host really serves, by handshake.
struct ServedCertificateLook {
  std::string address;
  int port = 0;
  auto operator<=>(const ServedCertificateLook&) const = default;
};
/// `count` ICMP echo requests from a network namespace of the host.
struct PingLook {
  std::string network_namespace;
  std::string target;
  int count = 1;
  auto operator<=>(const PingLook&) const = default;
};

/// TCP sockets on which the servers of the databases and ovs-vswitchd listen (ss(8)), and what each database
/// server says that it listens on (ovsdb-server(1), ovsdb-server/list-remotes); and what other processes
/// named ovsdb-server listen on. A process is known by its pid file.
struct ListenersLook {
  auto operator<=>(const ListenersLook&) const = default;
};
/// OpenFlow flows of a bridge, as ovs-vswitchd tells them: how many (ovs-ofctl(8), dump-aggregate), or
/// `every` one (dump-flows); and ports that take or send nothing (dump-ports-desc). Absent where it has made
/// no such bridge.
struct FlowsLook {
  std::string bridge;
  bool every = false;
  auto operator<=>(const FlowsLook&) const = default;
};
/// What a daemon has logged, oldest first: the journal of its unit, and the file that it writes by itself.
/// The newest entries, at most `most` of the journal and 1 MiB of the file.
struct LogLook {
  std::string daemon;         ///< name in logged_daemons()
  std::int64_t since_ms = 0;  ///< not before this, milliseconds since the epoch; 0: no matter
  int most = 0;
  std::string journal_cursor;  ///< where an earlier look ended (LogSeen), or ""
  std::string file_cursor;
  /// Instead of all that: the distinct warnings and errors in the file since the daemon last started.
  bool only_warnings = false;
  auto operator<=>(const LogLook&) const = default;
};
/// Which process holds dpkg's lock (dpkg(1)), as a text: "unattended-upgr (process 812)". Absent: none.
struct PackagesLockLook {
  auto operator<=>(const PackagesLockLook&) const = default;
};
/// Which of these TCP ports at another host cannot be connected to, and why, as a text: "port 6643:
/// connection refused", or "".
struct PortsLook {
  std::string address;
  std::vector<int> ports;
  auto operator<=>(const PortsLook&) const = default;
};

/// Which release of OVN the host is at: the schemas that it understands, and whether its daemons run what is
/// installed, those of Open vSwitch too.
struct ReleaseLook {
  auto operator<=>(const ReleaseLook&) const = default;
};

/// What apt-get(8) would change on the host for those of these packages that it has, "ovn-host=26.03.*", as
/// the text of its simulation. Absent where none of them is installed in another version; with `newest`,
/// where none is installed.
struct UpgradeLook {
  std::vector<std::string> packages;
  bool newest = false;
  auto operator<=>(const UpgradeLook&) const = default;
};

/// kiln's table of nftables, and who has a TCP session with the host, as the text of shell/look_firewall.sh.
struct FirewallLook {
  auto operator<=>(const FirewallLook&) const = default;
};

/// Which packages of OVN and Open vSwitch unattended-upgrade(8) may change on the host, as a text. Absent:
/// none.
struct UnattendedLook {
  auto operator<=>(const UnattendedLook&) const = default;
};

/// Settings of other software that can disturb OVN, as the text of shell/look_other_software.sh.
struct OtherSoftwareLook {
  auto operator<=>(const OtherSoftwareLook&) const = default;
};

/// Files of kiln's, databases and their sockets that are more open than they were made, as the text of
/// shell/look_modes.sh.
struct ModesLook {
  auto operator<=>(const ModesLook&) const = default;
};

/// Names of what is in a folder, a line each, as a text; none where there is no such folder.
struct FolderLook {
  std::string path;
  auto operator<=>(const FolderLook&) const = default;
};

/// What the southbound's server on the host, at this address, says to a write that no chassis may do and that
/// would change nothing, as a text: "refused" or "taken". Absent: it does not answer there.
struct RoleLook {
  std::string address;
  auto operator<=>(const RoleLook&) const = default;
};

/// As a text: a line with the zones of firewalld, then the rules of kiln's policy that are in force. Absent:
/// it does not run.
struct FirewalldLook {
  auto operator<=>(const FirewalldLook&) const = default;
};

/// Folders of certificates whose key was written after its certificate and is not of it, a line each, as a
/// text.
struct WrongKeysLook {
  auto operator<=>(const WrongKeysLook&) const = default;
};

/// Whether the host can have a VRF with this table, and what is in it, as the text of shell/look_bgp.sh.
struct VrfLook {
  int table = 0;
  auto operator<=>(const VrfLook&) const = default;
};

/// Configuration and sessions of "bird" or "frr", likewise. No password is in it.
struct BgpLook {
  std::string daemon;
  auto operator<=>(const BgpLook&) const = default;
};

/// At kController: SHA-256 of a secret, as a text. It is compared, and never shown.
struct SecretLook {
  std::string reference;   ///< SecretReference::text()
  bool is_for_bgp = true;  ///< it must then be a password that BGP daemons take
  auto operator<=>(const SecretLook&) const = default;
};

/// A real TLS connection from the host to a database server, made by ovsdb-client(1) with the certificate of
/// `holder` and the CAs that the host trusts. The text is empty if both sides accept each other, and
/// OpenSSL's reason if one does not. Absent: nothing listens there.
struct HandshakeLook {
  std::string address;
  int port = 0;
  std::string holder;  ///< as in model/certified.h
  auto operator<=>(const HandshakeLook&) const = default;
};

/// An active test of `kiln doctor`, as the text of the function try_NAME in shell/trials_*.sh. It may send
/// probes, but changes no configuration.
struct TrialLook {
  std::string name;
  std::vector<std::string> arguments = {};
  auto operator<=>(const TrialLook&) const = default;
};

/// The files of the network provider and its answer at this address, as the text of shell/provider.sh.
struct ProviderLook {
  std::string address;
  int port = 0;
  std::string program;  ///< `program` of [provider]
  auto operator<=>(const ProviderLook&) const = default;
};

/// At kController: a line "SHA-256 NAME PATH" for this program, its dynamic linker and each of its libraries.
struct ProgramLook {
  auto operator<=>(const ProgramLook&) const = default;
};

/// The state of the southbound relay that listens at this address, as the text of shell/look_relay.sh.
/// Absent: it does not run.
struct RelayLook {
  std::string address;
  auto operator<=>(const RelayLook&) const = default;
};

/// The TLS files in /etc/ovn and the OVN settings of Incus, as the text of shell/clients.sh. It does not
/// start Incus.
struct IncusLook {
  auto operator<=>(const IncusLook&) const = default;
};

/// A line "SHA-256 MODE MARKED PATH" for each of `paths` that is a file, and for each file directly in one
/// that is a directory. MODE is octal. MARKED is `yes` if the file contains `mark` and that is not empty,
/// else `no`.
struct DigestsLook {
  std::vector<std::string> paths;
  std::string mark = {};
  auto operator<=>(const DigestsLook&) const = default;
};

/// Seen if ovn-northd or ovn-controller is disconnected from the database, and has just rejected it because
/// its log is shorter than that of an earlier cluster. Otherwise absent.
struct StaleClientLook {
  std::string daemon;
  Database database{};
  auto operator<=>(const StaleClientLook&) const = default;
};

using Look = LargeVariant<std::variant<
    FileLook, UnitLook, PackageLook, HostLook, CardLook, DatabaseFileLook, DatabaseLook, RowsLook, RaftLook,
    AppctlLook, NamespaceLook, ServedCertificateLook, PingLook, DatabaseLogLook, LogLook, DatabaseCheckLook,
    ListenersLook, FlowsLook, PackagesLockLook, PortsLook, ReleaseLook, UpgradeLook, UnattendedLook,
    FirewallLook, ModesLook, FolderLook, RoleLook, FirewalldLook, WrongKeysLook, VrfLook, BgpLook, SecretLook,
    HandshakeLook, ProviderLook, ProgramLook, RelayLook, OtherSoftwareLook, TrialLook, DigestsLook, IncusLook,
    StaleClientLook>>;
std::strong_ordering operator<=>(const Look& left, const Look& right);

/// Where and how to look.
struct Probe {
  HostName host;
  Look look;
  bool operator==(const Probe&) const;
  std::strong_ordering operator<=>(const Probe&) const;
};

/// For messages: "file /etc/kiln/ovn.env", "unit ovn-northd.service".
std::string describe(const Look& look);

}  // namespace kiln

#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "model/database.h"
#include "model/id.h"
#include "model/large_variant.h"
#include "model/plan_field.h"

/// The closed list of things that a gate can wait for. Each is judged from facts alone
/// (engine/execution/gate.h), and told once (model/plan_field.h).

namespace kiln {

struct DatabaseConnected {  ///< the server on `host` is connected to its cluster; a member has applied all it
                            ///< has
  static constexpr const char* kType = "database-connected";
  Database database{};
  static void fields(auto& visit, auto& it) { visit({"database"}, it.database); }
  bool operator==(const DatabaseConnected&) const = default;
};
struct MemberGone {  ///< the member on `host` no longer lists a server at `address` ("ssl:10.0.0.1:6643")
  static constexpr const char* kType = "member-gone";
  Database database{};
  std::string address;
  static void fields(auto& visit, auto& it) {
    visit({"database"}, it.database);
    visit({"address"}, it.address);
  }
  bool operator==(const MemberGone&) const = default;
};
struct MemberFollows {  ///< the member on `host` does not lead, and knows who does
  static constexpr const char* kType = "member-follows";
  Database database{};
  static void fields(auto& visit, auto& it) { visit({"database"}, it.database); }
  bool operator==(const MemberFollows&) const = default;
};
struct ElectionTimer {  ///< the member on `host` says that its cluster's election timer is this
  static constexpr const char* kType = "election-timer";
  Database database{};
  std::int64_t ms = 0;
  static void fields(auto& visit, auto& it) {
    visit({"database"}, it.database);
    visit({"ms"}, it.ms);
  }
  bool operator==(const ElectionTimer&) const = default;
};
struct UnitActive {
  static constexpr const char* kType = "unit-active";
  std::string unit;
  static void fields(auto& visit, auto& it) { visit({"unit"}, it.unit); }
  bool operator==(const UnitActive&) const = default;
};
struct LinkPresent {  ///< the host has this link
  static constexpr const char* kType = "link-present";
  std::string link;
  static void fields(auto& visit, auto& it) { visit({"link"}, it.link); }
  bool operator==(const LinkPresent&) const = default;
};
struct LinkGone {  ///< the host no longer has this link
  static constexpr const char* kType = "link-gone";
  std::string link;
  static void fields(auto& visit, auto& it) { visit({"link"}, it.link); }
  bool operator==(const LinkGone&) const = default;
};
struct ChassisRegistered {  ///< Chassis row in the southbound with an Encap of each type at each ip
  static constexpr const char* kType = "chassis-registered";
  std::string chassis;
  std::vector<std::string> encap_ips;
  std::vector<std::string> encap_types;
  static void fields(auto& visit, auto& it) {
    visit({"chassis"}, it.chassis);
    visit({"encap_ips"}, it.encap_ips);
    visit({"encap_types"}, it.encap_types);
  }
  bool operator==(const ChassisRegistered&) const = default;
};
struct NorthdRunning {  ///< `ovn-northd status` answers "active" or "standby"
  static constexpr const char* kType = "northd-running";
  static void fields(auto& /*visit*/, auto& /*it*/) {}
  bool operator==(const NorthdRunning&) const = default;
};
struct NorthdActive {  ///< on one of these hosts `ovn-northd status` answers "active"
  static constexpr const char* kType = "northd-active";
  std::vector<HostName> hosts;
  static void fields(auto& visit, auto& it) { visit({"hosts"}, it.hosts); }
  bool operator==(const NorthdActive&) const = default;
};
struct ChassisGone {  ///< the southbound has no Chassis row of this name
  static constexpr const char* kType = "chassis-gone";
  std::string chassis;
  static void fields(auto& visit, auto& it) { visit({"chassis"}, it.chassis); }
  bool operator==(const ChassisGone&) const = default;
};
struct Rebooted {  ///< the host answers, and its boot id is another than this one
  static constexpr const char* kType = "rebooted";
  std::string boot_id;
  static void fields(auto& visit, auto& it) { visit({"boot_id"}, it.boot_id); }
  bool operator==(const Rebooted&) const = default;
};
struct ControllerConnected {  ///< `ovn-controller connection-status` answers "connected"
  static constexpr const char* kType = "controller-connected";
  static void fields(auto& /*visit*/, auto& /*it*/) {}
  bool operator==(const ControllerConnected&) const = default;
};
struct CertificateServed {  ///< the TLS server at address:port serves a certificate for this name, by our
                            ///< authority
  static constexpr const char* kType = "certificate-served";
  std::string address;
  int port = 0;
  std::string common_name;
  std::string file = {};
  static void fields(auto& visit, auto& it) {
    visit({"address"}, it.address);
    visit({"port"}, it.port);
    visit({"common_name"}, it.common_name);
    visit({"file", "a file on the host that the served certificate must equal, or empty"}, it.file);
  }
  bool operator==(const CertificateServed&) const = default;
};
struct PortUp {  ///< Logical_Switch_Port.up, which northd sets from Port_Binding
  static constexpr const char* kType = "port-up";
  std::string port;
  static void fields(auto& visit, auto& it) { visit({"port"}, it.port); }
  bool operator==(const PortUp&) const = default;
};
struct PingAnswered {  ///< every echo request from the network namespace is answered
  static constexpr const char* kType = "ping-answered";
  std::string network_namespace;
  std::string target;
  static void fields(auto& visit, auto& it) {
    visit({"network_namespace"}, it.network_namespace);
    visit({"target"}, it.target);
  }
  bool operator==(const PingAnswered&) const = default;
};
/// A server of a clustered database, as the plan knows it.
struct PlannedMember {
  HostName host;
  std::string address;  ///< "ssl:10.0.0.1:6643"
  std::string id;
  bool listed = true;
  static void fields(auto& visit, auto& it) {
    visit({"host", "empty if the member cannot be queried"}, it.host);
    visit({"address"}, it.address);
    visit({"id", "the server id or its first four digits; empty if unknown when the plan was made"}, it.id);
    visit({"listed",
           "false if the member joins or leaves in this plan, so that other members need not list it"},
          it.listed);
  }
  bool operator==(const PlannedMember&) const = default;
};
struct QuorumKept {  ///< asked of the leader: its cluster has these members, and all of them are connected
  static constexpr const char* kType = "quorum-kept";
  Database database{};
  std::vector<PlannedMember> members;
  std::vector<std::string> but;
  std::string gone;
  std::string silent;
  bool mends = false;
  static void fields(auto& visit, auto& it) {
    visit({"database"}, it.database);
    visit({"members", "the cluster members that the plan expects"}, it.members);
    visit({"but",
           "addresses of members that need not be connected, because the step creates, repairs or removes "
           "them"},
          it.but);
    visit({"gone", "id of a server that must not be listed, or empty"}, it.gone);
    visit({"silent",
           "address of a member that must have been unreachable for two election timer periods, or empty"},
          it.silent);
    visit({"mends",
           "if true, the condition also holds when the step can do no harm: the server that it restarts "
           "serves no clients, or all servers run and there is no leader"},
          it.mends);
  }
  bool operator==(const QuorumKept&) const = default;
};
struct NoDatabase {  ///< none of these hosts holds a member of the database
  static constexpr const char* kType = "no-database";
  Database database{};
  std::vector<HostName> hosts;
  static void fields(auto& visit, auto& it) {
    visit({"database"}, it.database);
    visit({"hosts"}, it.hosts);
  }
  bool operator==(const NoDatabase&) const = default;
};
struct PackagesFree {  ///< nobody else installs packages on the host
  static constexpr const char* kType = "packages-free";
  static void fields(auto& /*visit*/, auto& /*it*/) {}
  bool operator==(const PackagesFree&) const = default;
};
struct PortsReached {  ///< the host can connect to these TCP ports of the node, which is at the address
  static constexpr const char* kType = "ports-reached";
  HostName node;
  std::string address;
  std::vector<int> ports;
  static void fields(auto& visit, auto& it) {
    visit({"node"}, it.node);
    visit({"address"}, it.address);
    visit({"ports"}, it.ports);
  }
  bool operator==(const PortsReached&) const = default;
};
struct MayUpgrade {  ///< the host may get the packages of another release of OVN now
                     ///< (resources/central/rollout.h, why_not_upgraded)
  static constexpr const char* kType = "may-upgrade";
  std::string release;
  std::vector<HostName> centrals;
  std::vector<HostName> others;
  static void fields(auto& visit, auto& it) {
    visit({"release"}, it.release);
    visit({"centrals"}, it.centrals);
    visit({"others", "the nodes that are not central nodes"}, it.others);
  }
  bool operator==(const MayUpgrade&) const = default;
};
struct MembersUnderstand {  ///< every node has reported that it understands the schema
  static constexpr const char* kType = "members-understand";
  Database database{};
  std::string schema;
  std::vector<HostName> centrals;
  std::vector<HostName> others;
  static void fields(auto& visit, auto& it) {
    visit({"database"}, it.database);
    visit({"schema", "schema version"}, it.schema);
    visit({"centrals"}, it.centrals);
    visit({"others", "the nodes that are not central nodes"}, it.others);
  }
  bool operator==(const MembersUnderstand&) const = default;
};
struct SchemaServed {  ///< the server on `host` has the database with this version of its schema
  static constexpr const char* kType = "schema-served";
  Database database{};
  std::string schema;
  static void fields(auto& visit, auto& it) {
    visit({"database"}, it.database);
    visit({"schema"}, it.schema);
  }
  bool operator==(const SchemaServed&) const = default;
};
struct BgpEstablished {  ///< the daemon on `host` has a session
  static constexpr const char* kType = "bgp-established";
  std::string daemon;

  static void fields(auto& visit, auto& it) { visit({"daemon"}, it.daemon); }
  bool operator==(const BgpEstablished&) const = default;
};

/// The host can make a TLS connection to a database server with the certificate of `holder`.
struct HandshakeSucceeds {
  static constexpr const char* kType = "handshake-succeeds";
  std::string address;
  int port = 0;
  std::string holder;
  static void fields(auto& visit, auto& it) {
    visit({"address"}, it.address);
    visit({"port"}, it.port);
    visit({"holder", "the daemon whose certificate is used"}, it.holder);
  }
  bool operator==(const HandshakeSucceeds&) const = default;
};

/// ovn-northd has copied this `requested-chassis` to the port's Port_Binding.
struct PortRequested {
  static constexpr const char* kType = "port-requested";
  std::string port;
  std::string chassis;
  static void fields(auto& visit, auto& it) {
    visit({"port"}, it.port);
    visit({"chassis", "the value of options:requested-chassis"}, it.chassis);
  }
  bool operator==(const PortRequested&) const = default;
};

/// The chassis of the host has bound the port.
struct PortBound {
  static constexpr const char* kType = "port-bound";
  std::string port;
  bool main = false;
  static void fields(auto& visit, auto& it) {
    visit({"port"}, it.port);
    visit({"main", "if true, the host must be the port's main chassis and have installed its flows"},
          it.main);
  }
  bool operator==(const PortBound&) const = default;
};

/// An interface in the network namespace has this address.
struct AddressLeased {
  static constexpr const char* kType = "address-leased";
  std::string network_namespace;
  std::string address;
  static void fields(auto& visit, auto& it) {
    visit({"network_namespace"}, it.network_namespace);
    visit({"address", "without a prefix length"}, it.address);
  }
  bool operator==(const AddressLeased&) const = default;
};

/// The userspace datapath of the host has opened this link, or closed it. It also holds if the link is gone.
struct LinkOpened {
  static constexpr const char* kType = "link-opened";
  std::string link;
  bool open = true;
  static void fields(auto& visit, auto& it) {
    visit({"link"}, it.link);
    visit({"open", "if false, Open vSwitch must have closed the link"}, it.open);
  }
  bool operator==(const LinkOpened&) const = default;
};

/// The network provider on the host answers, and has its database.
struct ProviderAnswers {
  static constexpr const char* kType = "provider-answers";
  std::string address;
  int port = 0;
  static void fields(auto& visit, auto& it) {
    visit({"address"}, it.address);
    visit({"port"}, it.port);
  }
  bool operator==(const ProviderAnswers&) const = default;
};

/// The southbound relay on the host is connected to the database, and serves it at this address.
struct RelayConnected {
  static constexpr const char* kType = "relay-connected";
  std::string address;
  bool rbac = false;
  static void fields(auto& visit, auto& it) {
    visit({"address"}, it.address);
    visit({"rbac", "if true, the relay must refuse a write that RBAC forbids"}, it.rbac);
  }
  bool operator==(const RelayConnected&) const = default;
};

/// A way from a gateway node to a physical network.
struct GatewayPath {
  std::string bridge;
  int vlan = 0;
  std::vector<std::string> next_hops;
  static void fields(auto& visit, auto& it) {
    visit({"bridge"}, it.bridge);
    visit({"vlan"}, it.vlan);
    visit({"next_hops", "the addresses that must answer a neighbour probe"}, it.next_hops);
  }
  bool operator==(const GatewayPath&) const = default;
};

/// The host can carry the traffic of its gateways (health/gateway_state.h).
struct GatewayWorks {
  static constexpr const char* kType = "gateway-works";
  std::vector<GatewayPath> paths;
  bool runs = true;
  std::vector<std::string> peers = {};
  std::string bgp_daemon = {};
  static void fields(auto& visit, auto& it) {
    visit({"paths"}, it.paths);
    visit({"runs", "if true, ovn-controller must be connected"}, it.runs);
    visit({"peers", "the tunnel endpoints to which BFD must be up, if it runs"}, it.peers);
    visit({"bgp_daemon", "the daemon that must have a session, or empty"}, it.bgp_daemon);
  }
  bool operator==(const GatewayWorks&) const = default;
};

/// ovn-northd has seen that no BFD session of these router ports is up.
struct BfdDown {
  static constexpr const char* kType = "bfd-down";
  std::vector<std::string> ports;
  static void fields(auto& visit, auto& it) { visit({"ports"}, it.ports); }
  bool operator==(const BfdDown&) const = default;
};

/// These chassis have processed the latest nb_cfg. The wait raises that number first.
struct ChassisFollow {
  static constexpr const char* kType = "chassis-follow";
  std::vector<HostName> chassis;
  static void fields(auto& visit, auto& it) { visit({"chassis"}, it.chassis); }
  bool operator==(const ChassisFollow&) const = default;
};

/// ovn-northd has written to the database.
struct NorthdWrote {
  static constexpr const char* kType = "northd-wrote";
  Database database{};
  static void fields(auto& visit, auto& it) { visit({"database"}, it.database); }
  bool operator==(const NorthdWrote&) const = default;
};

/// The daemon on the host does not reject the database as stale.
struct ClientAccepts {
  static constexpr const char* kType = "client-accepts";
  std::string daemon;
  Database database{};
  static void fields(auto& visit, auto& it) {
    visit({"daemon"}, it.daemon);
    visit({"database"}, it.database);
  }
  bool operator==(const ClientAccepts&) const = default;
};

using Condition = LargeVariant<std::variant<
    DatabaseConnected, UnitActive, LinkPresent, ChassisRegistered, NorthdRunning, CertificateServed, PortUp,
    PingAnswered, ControllerConnected, MemberGone, ElectionTimer, LinkGone, MemberFollows, NorthdActive,
    ChassisGone, Rebooted, QuorumKept, NoDatabase, PackagesFree, PortsReached, MayUpgrade, MembersUnderstand,
    SchemaServed, BgpEstablished, HandshakeSucceeds, PortRequested, PortBound, AddressLeased, ProviderAnswers,
    RelayConnected, LinkOpened, GatewayWorks, BfdDown, NorthdWrote, ClientAccepts, ChassisFollow>>;

/// "OVN_Northbound on n1 connected"
std::string describe(const Condition& condition);

}  // namespace kiln

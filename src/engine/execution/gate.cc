#include "engine/execution/gate.h"

#include <algorithm>

#include "base/text.h"
#include "engine/execution/quorum.h"
#include "engine/execution/verdict.h"
#include "health/gateway_state.h"
#include "health/works.h"
#include "pki/certificate.h"
#include "resources/bgp/seen.h"
#include "resources/central/central.h"
#include "resources/central/client_reset.h"
#include "resources/central/rollout.h"
#include "resources/daemon_status.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/provider/provider.h"
#include "resources/relay/relay.h"
#include "resources/resources.h"

namespace kiln::engine {
namespace {

using resources::chassis_look;
using resources::connection_status_look;
using resources::encaps_look;
using resources::interfaces_look;
using resources::kControllerUnit;
using resources::kNorthdUnit;
using resources::northd_status;
using resources::northd_status_look;

std::vector<Probe> probes_of_reports(const std::vector<HostName>& centrals,
                                     const std::vector<HostName>& others) {
  std::vector<Probe> probes;
  for (const auto* nodes : {&centrals, &others})
    for (const HostName& node : *nodes)
      for (Probe& probe : resources::probes_of_report(node)) probes.push_back(std::move(probe));
  return probes;
}

std::vector<resources::Report> reports_of(const std::vector<HostName>& centrals,
                                          const std::vector<HostName>& others, const Facts& facts) {
  std::vector<resources::Report> reports;
  for (const HostName& node : centrals) reports.push_back(resources::report_of(node, true, facts));
  for (const HostName& node : others) reports.push_back(resources::report_of(node, false, facts));
  return reports;
}

RowsLook ports_look() {
  return {Database::northbound, "Logical_Switch_Port", {"name", "up"}};
}

RowsLook port_chassis_look() {
  return {Database::southbound, "Port_Binding", {"additional_chassis", "chassis", "logical_port", "options"}};
}

const ovsdb::Row* find_port_binding(const RowsSeen& bindings, const std::string& port) {
  for (const auto& [uuid, row] : bindings.rows())
    if (column(row, "logical_port").as_string() == port) return &row;
  return nullptr;
}

struct ProbesOf {
  const HostName& host;

  std::vector<Probe> operator()(const DatabaseConnected& wait) const {
    std::vector<Probe> probes{{host, DatabaseLook{wait.database}},
                              {host, UnitLook{std::string(server_unit(wait.database))}}};
    if (wait.database != Database::open_vswitch) probes.push_back({host, RaftLook{wait.database}});
    return probes;
  }
  std::vector<Probe> operator()(const QuorumKept& wait) const { return probes_of_quorum(wait); }
  std::vector<Probe> operator()(const NoDatabase& wait) const {
    std::vector<Probe> probes;
    for (const HostName& name : wait.hosts) probes.push_back({name, DatabaseFileLook{wait.database}});
    return probes;
  }
  std::vector<Probe> operator()(const MemberGone& wait) const { return {{host, RaftLook{wait.database}}}; }
  std::vector<Probe> operator()(const ElectionTimer& wait) const { return {{host, RaftLook{wait.database}}}; }
  std::vector<Probe> operator()(const MemberFollows& wait) const { return {{host, RaftLook{wait.database}}}; }
  std::vector<Probe> operator()(const UnitActive& wait) const { return {{host, UnitLook{wait.unit}}}; }
  std::vector<Probe> operator()(const LinkPresent&) const {
    return {{host, HostLook{}}, {host, interfaces_look()}};
  }
  std::vector<Probe> operator()(const LinkGone&) const { return {{host, HostLook{}}}; }
  std::vector<Probe> operator()(const ChassisRegistered&) const {
    std::vector<Probe> probes{{kCluster, chassis_look()}, {kCluster, encaps_look()}};
    if (host != kCluster) probes.push_back({host, UnitLook{kControllerUnit}});
    return probes;
  }
  std::vector<Probe> operator()(const NorthdRunning&) const {
    return {{host, northd_status_look()}, {host, UnitLook{kNorthdUnit}}};
  }
  std::vector<Probe> operator()(const NorthdActive& wait) const {
    std::vector<Probe> probes;
    for (const HostName& name : wait.hosts) probes.push_back({name, northd_status_look()});
    return probes;
  }
  std::vector<Probe> operator()(const ChassisGone&) const { return {{kCluster, chassis_look()}}; }
  std::vector<Probe> operator()(const Rebooted&) const { return {{host, HostLook{}}}; }
  std::vector<Probe> operator()(const ControllerConnected&) const {
    return {{host, connection_status_look()}, {host, UnitLook{kControllerUnit}}};
  }
  std::vector<Probe> operator()(const CertificateServed& wait) const {
    std::vector<Probe> probes{{host, ServedCertificateLook{wait.address, wait.port}}};
    if (!wait.file.empty()) probes.push_back({host, FileLook{wait.file}});
    return probes;
  }
  std::vector<Probe> operator()(const HandshakeSucceeds& wait) const {
    return {{host, HandshakeLook{wait.address, wait.port, wait.holder}}};
  }
  std::vector<Probe> operator()(const PortUp&) const { return {{kCluster, ports_look()}}; }
  std::vector<Probe> operator()(const PortRequested&) const { return {{kCluster, port_chassis_look()}}; }
  std::vector<Probe> operator()(const PortBound&) const {
    return {{kCluster, port_chassis_look()}, {kCluster, chassis_look()}, {host, interfaces_look()}};
  }
  std::vector<Probe> operator()(const LinkOpened&) const {
    return {{host, HostLook{}}, {host, interfaces_look()}};
  }
  std::vector<Probe> operator()(const AddressLeased& wait) const {
    return {{host, NamespaceLook{wait.network_namespace}}};
  }
  std::vector<Probe> operator()(const BgpEstablished& wait) const { return {{host, BgpLook{wait.daemon}}}; }
  std::vector<Probe> operator()(const ProviderAnswers& wait) const {
    return {{host, ProviderLook{wait.address, wait.port, ""}}};
  }
  std::vector<Probe> operator()(const RelayConnected& wait) const {
    return {{host, RelayLook{wait.address}}};
  }
  std::vector<Probe> operator()(const GatewayWorks& wait) const { return health::gateway_probes(host, wait); }
  std::vector<Probe> operator()(const BfdDown&) const {
    return {{kCluster, health::bfd_status_look(Database::northbound)}};
  }
  std::vector<Probe> operator()(const ChassisFollow&) const {
    return {{kCluster, health::northbound_sequence_look()}, {kCluster, health::chassis_sequence_look()}};
  }
  std::vector<Probe> operator()(const NorthdWrote& wait) const {
    return {{kCluster, resources::northd_trace_look(wait.database)}};
  }
  std::vector<Probe> operator()(const ClientAccepts& wait) const {
    return {{host, StaleClientLook{wait.daemon, wait.database}}};
  }
  std::vector<Probe> operator()(const PackagesFree&) const { return {{host, PackagesLockLook{}}}; }
  std::vector<Probe> operator()(const PortsReached& wait) const {
    return {{host, PortsLook{wait.address, wait.ports}}};
  }
  std::vector<Probe> operator()(const MayUpgrade& wait) const {
    return probes_of_reports(wait.centrals, wait.others);
  }
  std::vector<Probe> operator()(const MembersUnderstand& wait) const {
    return probes_of_reports(wait.centrals, wait.others);
  }
  std::vector<Probe> operator()(const SchemaServed& wait) const {
    return {{host, DatabaseLook{wait.database}}};
  }
  std::vector<Probe> operator()(const PingAnswered& wait) const {
    return {{host, PingLook{wait.network_namespace, wait.target, 1}}};
  }
};

/// A member that is connected may still lack entries that the others have.
Verdict judge_member(const HostName& host, Database database, const Facts& facts) {
  const auto* raft = facts.seen<RaftSeen>(host, RaftLook{database});
  if (!raft) return not_seen(host, RaftLook{database}, facts, "it reports no cluster status");
  if (!raft->is_member()) return not_yet(raft->status.empty() ? "not a member yet" : raft->status);
  if (!raft->knows_leader()) return not_yet("no leader is known");
  if (raft->not_applied > 0)
    return not_yet(count_of(static_cast<std::size_t>(raft->not_applied), "entry", "entries") +
                   " not yet applied");
  return holds("cluster member, leader " + raft->leader);
}

struct GateJudge {
  const HostName& host;
  const Facts& facts;

  Verdict operator()(const DatabaseConnected& wait) const {
    if (auto trouble = unit_trouble(host, std::string(server_unit(wait.database)), facts)) return *trouble;
    const auto* status = facts.seen<DatabaseSeen>(host, DatabaseLook{wait.database});
    if (!status)
      return not_seen(host, DatabaseLook{wait.database}, facts, "the database server is not responding");
    if (!status->connected) return not_yet("not connected to its cluster");
    if (status->model != "clustered" || wait.database == Database::open_vswitch) return holds("connected");
    return judge_member(host, wait.database, facts);
  }

  Verdict operator()(const MemberGone& wait) const {
    const auto* raft = facts.seen<RaftSeen>(host, RaftLook{wait.database});
    if (!raft) return not_seen(host, RaftLook{wait.database}, facts, "it reports no cluster status");
    const bool listed =
        std::ranges::find(raft->servers, wait.address, &RaftServerSeen::address) != raft->servers.end();
    if (listed) return not_yet("it is still a member");
    return holds(count_of(raft->servers.size(), "member is", "members are") + " left");
  }

  Verdict operator()(const QuorumKept& wait) const { return judge_quorum(wait, facts); }

  Verdict operator()(const NoDatabase& wait) const {
    for (const HostName& name : wait.hosts) {
      const DatabaseFileLook look{wait.database};
      if (const auto why = facts.unknown(name, look)) return not_yet(name + ": " + *why);
      const auto* file = facts.seen<DatabaseFileSeen>(name, look);
      if (file && file->clustered) return never("the database already exists on " + name);
    }
    return holds("the database does not exist yet");
  }

  Verdict operator()(const MemberFollows& wait) const {
    const auto* raft = facts.seen<RaftSeen>(host, RaftLook{wait.database});
    if (!raft) return not_seen(host, RaftLook{wait.database}, facts, "it reports no cluster status");
    if (raft->role == "leader") return not_yet("it is still the leader");
    if (!raft->knows_leader()) return not_yet("no leader is known");
    return holds("leader " + raft->leader);
  }

  Verdict operator()(const ElectionTimer& wait) const {
    const auto* raft = facts.seen<RaftSeen>(host, RaftLook{wait.database});
    if (!raft) return not_seen(host, RaftLook{wait.database}, facts, "it reports no cluster status");
    const std::string text = std::to_string(raft->election_timer_ms) + " ms";
    return raft->election_timer_ms == wait.ms ? holds(text) : not_yet(text);
  }

  Verdict operator()(const UnitActive& wait) const {
    const auto* unit = facts.seen<UnitSeen>(host, UnitLook{wait.unit});
    if (!unit) return not_seen(host, UnitLook{wait.unit}, facts, "the unit does not exist");
    if (auto trouble = unit_trouble(host, wait.unit, facts)) return *trouble;
    const std::string state =
        unit->active_state + (unit->sub_state.empty() ? "" : " (" + unit->sub_state + ')');
    return unit->active_state == "active" ? holds(state) : not_yet(state);
  }

  Verdict operator()(const LinkPresent& wait) const {
    const auto* seen = facts.seen<HostSeen>(host, HostLook{});
    if (!seen) return not_seen(host, HostLook{}, facts, "no data from the host");
    if (seen->find_link(wait.link)) return holds("the link exists");
    // ovs-vswitchd.conf.db(5), Interface: error.
    if (const auto* rows = facts.seen<RowsSeen>(host, interfaces_look()))
      if (const auto named = rows->names().find(wait.link); named != rows->names().end())
        if (const auto error = column(rows->rows().at(named->second), "error").as_string().value_or("");
            !error.empty())
          return not_yet("Open vSwitch could not create the link: " + error);
    return not_yet("the link does not exist");
  }

  Verdict operator()(const LinkGone& wait) const {
    const auto* seen = facts.seen<HostSeen>(host, HostLook{});
    if (!seen) return not_seen(host, HostLook{}, facts, "no data from the host");
    return seen->find_link(wait.link) ? not_yet("the link still exists") : holds("the link no longer exists");
  }

  Verdict operator()(const ChassisRegistered& wait) const {
    if (auto trouble = unit_trouble(host, kControllerUnit, facts)) return *trouble;
    const auto* chassis = facts.seen<RowsSeen>(kCluster, chassis_look());
    if (!chassis) return not_seen(kCluster, chassis_look(), facts, "OVN_Southbound does not exist");
    const auto* encaps = facts.seen<RowsSeen>(kCluster, encaps_look());
    if (!encaps) return not_seen(kCluster, encaps_look(), facts, "OVN_Southbound does not exist");
    const auto named = chassis->names().find(wait.chassis);
    if (named == chassis->names().end()) return not_yet("the Chassis table has no row with this name");
    std::vector<std::string> there;
    std::vector<std::string> missing;
    for (const std::string& type : wait.encap_types)
      for (const std::string& ip : wait.encap_ips) missing.push_back(type + ' ' + ip);
    for (const Uuid& uuid : column(chassis->rows().at(named->second), "encaps").as_uuids()) {
      const auto encap = encaps->rows().find(uuid);
      if (encap == encaps->rows().end()) continue;
      const std::string type = column(encap->second, "type").as_string().value_or("");
      const std::string ip = column(encap->second, "ip").as_string().value_or("");
      there.push_back(type + ' ' + ip);
      std::erase(missing, there.back());
    }
    std::ranges::sort(there);
    const std::string text = there.empty() ? "it has no encap" : "it has encap " + join(there, ", ");
    return missing.empty() ? holds(text) : not_yet(text);
  }

  Verdict operator()(const NorthdRunning&) const {
    if (auto trouble = unit_trouble(host, kNorthdUnit, facts)) return *trouble;
    const auto* seen = facts.seen<TextSeen>(host, northd_status_look());
    if (!seen) return not_seen(host, northd_status_look(), facts, "ovn-northd is not responding");
    const std::string word = northd_status(*seen);
    const bool runs = word == "active" || word == "standby";
    return runs ? holds(std::string(trim(seen->text))) : not_yet(std::string(trim(seen->text)));
  }

  Verdict operator()(const NorthdActive& wait) const {
    std::vector<std::string> others;
    for (const HostName& name : wait.hosts) {
      const auto* seen = facts.seen<TextSeen>(name, northd_status_look());
      if (!seen) {
        others.push_back(name + ": " + not_seen(name, northd_status_look(), facts, "not responding").seen);
        continue;
      }
      if (northd_status(*seen) == "active") return holds("active on " + name);
      others.push_back(name + ": " + std::string(trim(seen->text)));
    }
    return not_yet(join(others, "; "));
  }

  Verdict operator()(const ChassisGone& wait) const {
    const auto* chassis = facts.seen<RowsSeen>(kCluster, chassis_look());
    if (!chassis) return not_seen(kCluster, chassis_look(), facts, "OVN_Southbound does not exist");
    return chassis->names().contains(wait.chassis) ? not_yet("its Chassis row still exists")
                                                   : holds("no Chassis row");
  }

  Verdict operator()(const Rebooted& wait) const {
    const auto* seen = facts.seen<HostSeen>(host, HostLook{});
    if (!seen) return not_seen(host, HostLook{}, facts, "no data from the host");
    return seen->boot_id == wait.boot_id ? not_yet("not rebooted yet") : holds("boot " + seen->boot_id);
  }

  Verdict operator()(const ControllerConnected&) const {
    if (auto trouble = unit_trouble(host, kControllerUnit, facts)) return *trouble;
    const auto* seen = facts.seen<TextSeen>(host, connection_status_look());
    if (!seen) return not_seen(host, connection_status_look(), facts, "ovn-controller is not responding");
    const std::string status(trim(seen->text));
    return status == "connected" ? holds(status) : not_yet(status);
  }

  Verdict operator()(const CertificateServed& wait) const {
    const ServedCertificateLook look{wait.address, wait.port};
    const auto* seen = facts.seen<CertificateSeen>(host, look);
    if (!seen) return not_seen(host, look, facts, "nothing listens on the port");
    const auto certificate = pki::read_certificate(seen->pem);
    if (!certificate) return not_yet(certificate.error().text());
    if (!wait.file.empty()) {
      const auto* file = facts.seen<FileSeen>(host, FileLook{wait.file});
      if (!file) return not_seen(host, FileLook{wait.file}, facts, wait.file + " does not exist");
      if (pki::read_certificate(file->content) != *certificate)
        return not_yet("the server presents serial " + certificate->serial + ", not the certificate in " +
                       wait.file);
    }
    const std::string& name = certificate->shape.common_name;
    return name == wait.common_name ? holds("served")
                                    : not_yet("the server presents a certificate for " + name + " instead");
  }

  Verdict operator()(const HandshakeSucceeds& wait) const {
    const HandshakeLook look{wait.address, wait.port, wait.holder};
    const auto* seen = facts.seen<TextSeen>(host, look);
    if (!seen) return not_seen(host, look, facts, "nothing listens on the port");
    return seen->text.empty() ? holds("connected") : not_yet(seen->text);
  }

  Verdict operator()(const PortUp& wait) const {
    const auto* rows = facts.seen<RowsSeen>(kCluster, ports_look());
    if (!rows) return not_seen(kCluster, ports_look(), facts, "OVN_Northbound does not exist");
    const auto named = rows->names().find(wait.port);
    if (named == rows->names().end()) return not_yet("the logical switch port does not exist");
    // Not set until ovn-northd has seen the port's Port_Binding (ovn-nb(5)).
    const auto up = column(rows->rows().at(named->second), "up").as_bool();
    if (!up) return not_yet("`up` is not set");
    return *up ? holds("up") : not_yet("down");
  }

  Verdict operator()(const PortRequested& wait) const {
    const auto* bindings = facts.seen<RowsSeen>(kCluster, port_chassis_look());
    if (!bindings) return not_seen(kCluster, port_chassis_look(), facts, "OVN_Southbound does not exist");
    const ovsdb::Row* binding = find_port_binding(*bindings, wait.port);
    return binding && column(*binding, "options").at("requested-chassis") == wait.chassis
               ? holds("requested")
               : not_yet("ovn-northd has not updated the Port_Binding");
  }

  Verdict operator()(const PortBound& wait) const {
    for (const Probe& probe : ProbesOf{host}(wait))
      if (!facts.seen<RowsSeen>(probe.host, probe.look))
        return not_seen(probe.host, probe.look, facts, "the database does not exist");
    const ovsdb::Row* binding =
        find_port_binding(*facts.seen<RowsSeen>(kCluster, port_chassis_look()), wait.port);
    const auto& chassis = facts.seen<RowsSeen>(kCluster, chassis_look())->names();
    const auto own = chassis.find(host);
    const auto is_in = [&](const char* name) {
      return binding && own != chassis.end() &&
             std::ranges::count(column(*binding, name).as_uuids(), own->second) > 0;
    };
    if (!is_in("chassis") && !is_in("additional_chassis")) return not_yet(host + " has not bound the port");
    if (!wait.main) return holds("bound on " + host);
    if (!is_in("chassis")) return not_yet(host + " is only an additional chassis of the port");
    for (const auto& [uuid, row] : facts.seen<RowsSeen>(host, interfaces_look())->rows())
      if (const ovsdb::Value& ids = column(row, "external_ids");
          ids.at("iface-id") == wait.port && ids.at("ovn-installed") == "true")
        return holds("bound on " + host);
    return not_yet(host + " has not installed the port's flows");
  }

  Verdict operator()(const LinkOpened& wait) const {
    const auto* seen = facts.seen<HostSeen>(host, HostLook{});
    if (!seen) return not_seen(host, HostLook{}, facts, "the host does not report its links");
    const LinkSeen* link = seen->find_link(wait.link);
    if (!link) return holds("the link is gone");
    if (wait.open && !link->up) return holds("the link is down");
    if (wait.open) return link->promiscuous ? holds("open") : not_yet("not open");
    const auto* rows = facts.seen<RowsSeen>(host, interfaces_look());
    if (!rows) return not_seen(host, interfaces_look(), facts, "the database does not exist");
    const auto named = rows->names().find(wait.link);
    return named == rows->names().end() || column(rows->rows().at(named->second), "ofport").as_integer() == -1
               ? holds("closed")
               : not_yet("it still has an OpenFlow port");
  }

  Verdict operator()(const AddressLeased& wait) const {
    const NamespaceLook look{wait.network_namespace};
    const auto* seen = facts.seen<NamespaceSeen>(host, look);
    if (!seen) return not_seen(host, look, facts, "the network namespace does not exist");
    for (const LinkSeen& link : seen->links)
      for (const std::string& address : link.addresses)
        if (address.starts_with(wait.address + '/')) return holds(address);
    return not_yet("its DHCP client has no lease for that address");
  }

  Verdict operator()(const BgpEstablished& wait) const {
    const auto seen = resources::bgp_on(facts, host, wait.daemon);
    if (!seen) return not_seen(host, BgpLook{wait.daemon}, facts, "");
    std::vector<std::string> states;
    for (const resources::BgpSession& session : seen->sessions) {
      if (session.is_established()) return holds("with " + session.peer);
      states.push_back(session.state + (session.error.empty() ? "" : " (" + session.error + ')'));
    }
    return not_yet(states.empty() ? "no BGP session" : join(states, ", "));
  }

  Verdict operator()(const ProviderAnswers& wait) const {
    const ProviderLook look{wait.address, wait.port, ""};
    const auto seen = resources::provider_on(facts, host, look);
    if (!seen) return not_seen(host, look, facts, "");
    if (seen->is_healthy()) return holds("healthy");
    return not_yet(
        std::string(seen->answers() ? "it has no connection to the database" : "it does not answer") +
        "; see `journalctl -u kiln-provider` on " + host);
  }

  Verdict operator()(const RelayConnected& wait) const {
    const resources::RelayState state = resources::relay_state(facts, host, wait.address);
    if (state == resources::RelayState::unknown) return not_seen(host, RelayLook{wait.address}, facts, "");
    const std::string problem = resources::relay_problem(state, wait.rbac);
    return problem.empty() ? holds("connected")
                           : not_yet("the relay " + problem + "; see `journalctl -u kiln-relay` on " + host);
  }

  Verdict operator()(const GatewayWorks& wait) const {
    const std::string why = health::why_gateway_fails(host, wait, facts);
    return why.empty() ? holds("it works") : not_yet(why);
  }

  Verdict operator()(const BfdDown& wait) const {
    const RowsLook look = health::bfd_status_look(Database::northbound);
    const auto* sessions = facts.seen<RowsSeen>(kCluster, look);
    if (!sessions) return not_seen(kCluster, look, facts, "OVN_Northbound does not exist");
    for (const auto& [uuid, row] : sessions->rows())
      if (text_in(row, "status") == "up" && std::ranges::count(wait.ports, text_in(row, "logical_port")) > 0)
        return not_yet("the session with " + text_in(row, "dst_ip") + " is up");
    return holds("down");
  }

  Verdict operator()(const ChassisFollow& wait) const {
    const auto* global = facts.seen<RowsSeen>(kCluster, health::northbound_sequence_look());
    const auto* rows = facts.seen<RowsSeen>(kCluster, health::chassis_sequence_look());
    if (!global || !rows) return not_yet("the databases do not answer");
    std::vector<std::string> behind = wait.chassis;
    std::erase_if(behind, [&](const HostName& name) {
      return health::reached_by(*rows, name) >= health::sequence_of(global, "nb_cfg");
    });
    return behind.empty() ? holds("all follow")
                          : not_yet("no change reaches ovn-controller on " + join(behind, ", "));
  }

  Verdict operator()(const NorthdWrote& wait) const {
    if (resources::has_northd_written(facts, wait.database)) return holds("written");
    return not_yet(facts.unknown(kCluster, resources::northd_trace_look(wait.database)).value_or("not yet"));
  }

  Verdict operator()(const ClientAccepts& wait) const {
    const StaleClientLook look{wait.daemon, wait.database};
    return facts.absent(host, look)
               ? holds("accepted")
               : not_yet(facts.unknown(host, look).value_or("it rejects the database as stale"));
  }

  Verdict operator()(const PackagesFree&) const {
    if (facts.absent(host, PackagesLockLook{})) return holds("free");
    const auto* seen = facts.seen<TextSeen>(host, PackagesLockLook{});
    return seen ? not_yet("held by " + seen->text) : not_seen(host, PackagesLockLook{}, facts, "");
  }

  Verdict operator()(const PortsReached& wait) const {
    const PortsLook look{wait.address, wait.ports};
    const auto* seen = facts.seen<TextSeen>(host, look);
    if (!seen) return not_seen(host, look, facts, "");
    if (seen->text.empty()) return holds("open");
    return not_yet(host + " cannot reach " + wait.node + " at " + wait.address + ' ' + seen->text);
  }

  Verdict operator()(const MayUpgrade& wait) const {
    const std::string why =
        resources::why_not_upgraded(reports_of(wait.centrals, wait.others, facts), host, wait.release);
    return why.empty() ? holds(
                             "it is safe to continue: either another node's ovn-northd still works, or all "
                             "nodes are upgraded")
                       : not_yet(why);
  }

  Verdict operator()(const MembersUnderstand& wait) const {
    const std::string why = resources::why_not_converted(reports_of(wait.centrals, wait.others, facts),
                                                         wait.database, wait.schema);
    return why.empty() ? holds("all members support the schema") : not_yet(why);
  }

  Verdict operator()(const SchemaServed& wait) const {
    const auto* seen = facts.seen<DatabaseSeen>(host, DatabaseLook{wait.database});
    if (!seen)
      return not_seen(host, DatabaseLook{wait.database}, facts, "the database server is not responding");
    return seen->schema_version == wait.schema ? holds("schema " + wait.schema)
                                               : not_yet("schema " + seen->schema_version);
  }

  Verdict operator()(const PingAnswered& wait) const {
    const PingLook look{wait.network_namespace, wait.target, 1};
    const auto* seen = facts.seen<PingSeen>(host, look);
    if (!seen) return not_seen(host, look, facts, "the network namespace does not exist");
    const std::string text =
        std::to_string(seen->received) + " of " + std::to_string(seen->sent) + " pings answered";
    return seen->sent > 0 && seen->received == seen->sent ? holds(text) : not_yet(text);
  }
};

}  // namespace

std::vector<Probe> probes_of(const Gate& gate) {
  return std::visit(ProbesOf{gate.host}, gate.condition);
}

Verdict judge(const Gate& gate, const Facts& facts) {
  return std::visit(GateJudge{gate.host, facts}, gate.condition);
}

}  // namespace kiln::engine

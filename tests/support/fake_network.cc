#include "support/fake_network.h"

#include <algorithm>

#include "base/address.h"
#include "base/text.h"
#include "base/version.h"
#include "model/relay.h"
#include "resources/daemon_status.h"
#include "resources/paths.h"
#include "resources/relay/unit.h"
#include "support/fake_daemon.h"
#include "support/fake_firewall.h"

namespace kiln::test {
namespace {

using ovsdb::Value;

constexpr int kGeneve = 6081;
constexpr const char* kNorthdUnit = "ovn-northd.service";
constexpr const char* kControllerUnit = "ovn-controller.service";

const FakeUnit* unit_of(const FakeHost& host, const std::string& name) {
  const auto found = host.units.find(name);
  return found == host.units.end() ? nullptr : &found->second;
}

bool listens(const FakeDatabase& data, Database database) {
  const std::string prefix = "pssl:" + std::to_string(client_port(database));
  return std::ranges::any_of(data.table("Connection"), [&](const auto& entry) {
    return column(entry.second, "target").as_string().value_or("").starts_with(prefix);
  });
}

std::string external_id(const FakeHost& host, const std::string& key) {
  if (!host.switch_database || host.switch_database->table("Open_vSwitch").empty()) return {};
  const ovsdb::Row& row = host.switch_database->table("Open_vSwitch").begin()->second;
  return column(row, "external_ids").at(key).value_or("");
}

/// The host has the link, in whatever namespace.
bool has_link(const FakeHost& host, const std::string& name) {
  return host.links.contains(name) ||
         std::ranges::any_of(host.namespaces, [&](const auto& space) { return space.second.contains(name); });
}

/// ovn-controller marks every interface whose flows it has installed. The fake does so only during a move,
/// where kiln reads the mark.
void mark_installed(FakeHost& host, const std::string& iface_id, bool installed, Random& random) {
  ovsdb::Transaction transaction;
  for (const auto& [uuid, row] : host.switch_database->table("Interface"))
    if (const Value& ids = column(row, "external_ids");
        ids.at("ovn-installed").has_value() != installed && ids.at("iface-id") == iface_id)
      transaction.push_back(ovsdb::Mutate{"Interface",
                                          ovsdb::by_uuid(uuid),
                                          {{"external_ids", installed ? "insert" : "delete",
                                            Value::string_map({{"ovn-installed", "true"}})}}});
  if (!transaction.empty()) static_cast<void>(host.switch_database->transact(transaction, random));
}

}  // namespace

bool FakeNetwork::reaches(const FakeHost& host, const std::string& remotes, const FakeUnit& client,
                          Database database) const {
  for (const std::string& remote : split(remotes, ','))
    for (const auto& [name, server] : hosts_) {
      if (remote.ends_with(':' + std::to_string(kRelayPort)) &&
          server.has_address(addresses_in(remote).front()) && !firewall.contains({host.name, name}) &&
          admits(server, host, kRelayPort) && relay_serves(server) &&
          tls_works(server, server.units.at(kRelayUnit), host, client))
        return true;
      const FakeRaft::Cluster* cluster = raft(database).cluster_of(name);
      const bool unrestricted = remote.ends_with(':' + std::to_string(kUnrestrictedPort));
      const int number = unrestricted ? kUnrestrictedPort : client_port(database);
      const std::string port = ':' + std::to_string(number);
      if (!cluster || !raft(database).connected(name) || !listens(cluster->data, database)) continue;
      if (!remote.starts_with("ssl:") || !remote.ends_with(port)) continue;
      std::string address = remote.substr(4, remote.size() - 4 - port.size());
      std::erase_if(address, [](char c) { return c == '[' || c == ']'; });
      if (!server.has_address(address) || !admits(server, host, number)) continue;
      const FakeUnit* unit = unit_of(server, std::string(server_unit(database)));
      if (unit && unrestricted && !argument(*unit, "--remote").starts_with("pssl" + port)) continue;
      if (unit && tls_works(server, *unit, host, client)) return true;
    }
  return false;
}

bool FakeNetwork::relay_serves(const FakeHost& host) const {
  if (!host.powered || !host.running(kRelayUnit)) return false;
  const FakeUnit& unit = host.units.at(kRelayUnit);
  const std::string source =
      unit.command_line.back().substr(std::string_view(resources::kRelaySourcePrefix).size());
  return reaches(host, source, unit, Database::southbound);
}

Fact FakeNetwork::relay_status(const FakeHost& host) const {
  if (!host.running(kRelayUnit)) return Absent{};
  if (!relay_serves(host)) return TextSeen{"disconnected"};
  return TextSeen{host.units.at(kRelayUnit).loaded.contains(R"("role":"ovn-controller")") ? "serving refused"
                                                                                          : "serving taken"};
}

bool FakeNetwork::provider_has_database(const FakeHost& host) const {
  FakeUnit provider;
  provider.certificate = host.content(resources::certificate_path(kProviderName));
  return std::ranges::any_of(
      split(host.content(service_kind(kProviderService).mark), '"'), [&](const std::string& word) {
        return word.starts_with("ssl:") && reaches(host, word, provider, Database::northbound);
      });
}

void FakeNetwork::tick() {
  for (auto& [name, host] : hosts_) sync_bridge_links(host);
  run_northd();
  for (auto& [name, host] : hosts_) run_controller(host);
  bind_ports();
  lease_addresses();
}

Fact FakeNetwork::northd_status(const HostName& host) const {
  if (freeze_northd || !hosts_.at(host).running(kNorthdUnit)) return Absent{};
  return TextSeen{active_northd_ == host ? "Status: active\n" : "Status: standby\n"};
}

Fact FakeNetwork::ports(const HostName& from, const PortsLook& look) const {
  for (const auto& [name, host] : hosts_) {
    if (!host.powered || !host.has_address(look.address)) continue;
    if (firewall.contains({from, name})) return TextSeen{"port 6643: no answer in 3 s"};
    for (const int port : look.ports)
      if (!admits(host, hosts_.at(from), port))
        return TextSeen{"port " + std::to_string(port) + ": no answer in 3 s"};
    const auto is_open = [&](int port) {
      return host.running(resources::kReachUnit) || std::ranges::any_of(kClustered, [&](Database database) {
               return (port == raft_port(database) || port == client_port(database)) &&
                      raft(database).server_runs(name);
             });
    };
    for (const int port : look.ports)
      if (!is_open(port)) return TextSeen{"port " + std::to_string(port) + ": connection refused"};
    return TextSeen{""};
  }
  return TextSeen{"port 6643: no route to host"};
}

void FakeNetwork::run_northd() {
  const auto works = [&](const FakeHost& host) {
    const FakeUnit* unit = unit_of(host, kNorthdUnit);
    // A newer one fails at each transaction with a database of the release before.
    for (const Database database : kClustered)
      if (unit &&
          version_numbers(schema_of(database, unit->program)) > version_numbers(raft(database).schema))
        return false;
    return unit && host.running(kNorthdUnit) &&
           reaches(host, argument(*unit, "--ovnnb-db"), *unit, Database::northbound) &&
           reaches(host, argument(*unit, "--ovnsb-db"), *unit, Database::southbound);
  };
  if (!hosts_.contains(active_northd_) || !works(hosts_.at(active_northd_))) {
    const auto next = std::ranges::find_if(hosts_, [&](const auto& entry) { return works(entry.second); });
    active_northd_ = next == hosts_.end() ? HostName() : next->first;
  }
  if (active_northd_.empty()) return;
  FakeDatabase& nb = *northbound_.data();
  FakeDatabase& sb = *southbound_.data();
  if (nb.table("NB_Global").empty())
    static_cast<void>(nb.transact({ovsdb::Insert{"NB_Global", {}, std::nullopt, {}}}, random_));
  if (sb.table("SB_Global").empty())
    static_cast<void>(sb.transact({ovsdb::Insert{"SB_Global", {}, std::nullopt, {}}}, random_));
  for (auto [data, table] : {std::pair(&nb, "NB_Global"), std::pair(&sb, "SB_Global")})
    if (!column(data->table(table).begin()->second, "options").at("northd_internal_version"))
      static_cast<void>(data->transact(
          {ovsdb::Mutate{table,
                         {},
                         {{"options", "insert",
                           Value::string_map({{"northd_internal_version", "25.03.0-20.41.0-77.6"}})}}}},
          random_));
  ovsdb::Transaction bindings;
  for (const auto& [uuid, row] : nb.table("Logical_Switch_Port")) {
    const std::string name = column(row, "name").as_string().value_or("");
    const ovsdb::Row* binding = sb.find("Port_Binding", "logical_port", name);
    if (!binding)
      bindings.push_back(ovsdb::Insert{"Port_Binding", {{"logical_port", name}}, std::nullopt, {}});
    const auto requested = column(row, "options").at("requested-chassis");
    if (binding && column(*binding, "options").at("requested-chassis") != requested)
      bindings.push_back(ovsdb::Update{
          "Port_Binding",
          {{"logical_port", "==", Value(name)}},
          {{"options", requested ? Value::string_map({{"requested-chassis", *requested}}) : Value()}}});
  }
  for (const auto& [uuid, row] : sb.table("Port_Binding"))
    if (!nb.find("Logical_Switch_Port", "name", column(row, "logical_port").as_string().value_or("")))
      bindings.push_back(ovsdb::Delete{"Port_Binding", ovsdb::by_uuid(uuid)});
  static_cast<void>(sb.transact(bindings, random_));
}

std::string FakeNetwork::system_id(const FakeHost& host) const {
  return external_id(host, "system-id");
}

void FakeNetwork::run_controller(FakeHost& host) {
  const FakeUnit* unit = unit_of(host, kControllerUnit);
  if (!unit || !host.running(kControllerUnit) || !host.running("ovsdb-server.service")) return;
  const std::string id = system_id(host);
  const std::string type = external_id(host, "ovn-encap-type");
  const std::string ip = external_id(host, "ovn-encap-ip");
  if (id.empty() || type.empty() || ip.empty() || freeze_chassis) return;
  if (!knows_southbound(host)) return;
  host.has_flows = true;
  register_chassis(host, id, type, ip);
  make_tunnels(host, id);
}

void FakeNetwork::make_tunnels(FakeHost& host, const std::string& name, bool none) {
  FakeDatabase& ovs = *host.switch_database;
  const auto bridge = ovs.uuid_of("Bridge", "name", "br-int");
  if (!bridge) return;
  std::map<std::string, std::pair<std::string, std::string>> wanted;  // type and address, by ovn-chassis-id
  for (const auto& [uuid, row] : none ? ovsdb::Table{} : southbound_.data()->table("Chassis")) {
    const std::string other = column(row, "name").as_string().value_or("");
    if (other == name) continue;
    for (const Uuid& uuid_of_encap : column(row, "encaps").as_uuids()) {
      const ovsdb::Row& encap = southbound_.data()->table("Encap").at(uuid_of_encap);
      const std::string ip = column(encap, "ip").as_string().value_or("");
      wanted.emplace(other + '@' + ip, std::pair(column(encap, "type").as_string().value_or(""), ip));
    }
  }
  ovsdb::Transaction transaction;
  for (const auto& [uuid, row] : ovs.table("Port"))
    if (const auto id = column(row, "external_ids").at("ovn-chassis-id"); id && wanted.erase(*id) == 0)
      transaction.push_back(
          ovsdb::Mutate{"Bridge", ovsdb::by_uuid(*bridge), {{"ports", "delete", ovsdb::Value(uuid)}}});
  for (const auto& [id, of] : wanted) {
    const ovsdb::NamedUuid interface{"i" + std::to_string(transaction.size())};
    const ovsdb::NamedUuid port{"p" + std::to_string(transaction.size())};
    transaction.push_back(
        ovsdb::Insert{"Interface",
                      {{"name", "ovn-" + id},
                       {"type", of.first},
                       {"options", Value::strings({{"key", "flow"}, {"remote_ip", of.second}})}},
                      std::nullopt,
                      interface.name});
    transaction.push_back(ovsdb::Insert{"Port",
                                        {{"name", "ovn-" + id},
                                         {"interfaces", Value(interface)},
                                         {"external_ids", Value::string_map({{"ovn-chassis-id", id}})}},
                                        std::nullopt,
                                        port.name});
    transaction.push_back(
        ovsdb::Mutate{"Bridge", ovsdb::by_uuid(*bridge), {{"ports", "insert", Value(port)}}});
  }
  if (!transaction.empty()) static_cast<void>(ovs.transact(transaction, random_));
}

bool FakeNetwork::knows_southbound(const FakeHost& host) const {
  const FakeUnit* unit = unit_of(host, kControllerUnit);
  return unit && reaches(host, external_id(host, "ovn-remote"), *unit, Database::southbound);
}

void FakeNetwork::chassis_exits(FakeHost& host) {
  if (!host.switch_database || !southbound_.data() || !knows_southbound(host)) return;
  make_tunnels(host, system_id(host), true);
  for (const char* table : {"Chassis", "Chassis_Private"})
    if (const auto uuid = southbound_.data()->uuid_of(table, "name", system_id(host)))
      static_cast<void>(southbound_.data()->transact({ovsdb::Delete{table, ovsdb::by_uuid(*uuid)}}, random_));
}

void FakeNetwork::register_chassis(FakeHost& host, const std::string& name, const std::string& type,
                                   const std::string& ip) {
  FakeDatabase& sb = *southbound_.data();
  std::vector<std::pair<std::string, std::string>> wanted;
  for (const std::string& one : split(type, ','))
    for (const std::string& at : split(ip, ',')) wanted.emplace_back(one, at);
  const auto uuid = sb.uuid_of("Chassis", "name", name);
  if (uuid) {
    std::vector<std::pair<std::string, std::string>> there;
    for (const Uuid& encap : column(sb.table("Chassis").at(*uuid), "encaps").as_uuids()) {
      const ovsdb::Row& row = sb.table("Encap").at(encap);
      there.emplace_back(column(row, "type").as_string().value_or(""),
                         column(row, "ip").as_string().value_or(""));
    }
    if (std::ranges::is_permutation(there, wanted)) return;
  }
  ovsdb::Transaction transaction;
  std::vector<ovsdb::Atom> encaps;
  for (const auto& [one, at] : wanted) {
    const std::string made = "e" + std::to_string(encaps.size());
    encaps.emplace_back(ovsdb::NamedUuid{made});
    transaction.push_back(
        ovsdb::Insert{"Encap", {{"type", one}, {"ip", at}, {"chassis_name", name}}, std::nullopt, made});
  }
  const std::string hostname =
      column(host.switch_database->table("Open_vSwitch").begin()->second, "external_ids")
          .at("hostname")
          .value_or(host.name);
  if (uuid)
    transaction.push_back(ovsdb::Update{"Chassis", ovsdb::by_uuid(*uuid), {{"encaps", Value::set(encaps)}}});
  else
    transaction.push_back(
        ovsdb::Insert{"Chassis",
                      {{"name", name}, {"hostname", hostname}, {"encaps", Value::set(encaps)}},
                      std::nullopt,
                      {}});
  if (!sb.uuid_of("Chassis_Private", "name", name))
    transaction.push_back(ovsdb::Insert{"Chassis_Private", {{"name", name}}, std::nullopt, {}});
  static_cast<void>(sb.transact(transaction, random_));
}

bool FakeNetwork::plugged(const FakeHost& host, const std::string& iface_id) const {
  if (!host.running("ovs-vswitchd.service") || !host.switch_database) return false;
  for (const auto& [uuid, row] : host.switch_database->table("Interface"))
    if (column(row, "external_ids").at("iface-id") == iface_id &&
        has_link(host, column(row, "name").as_string().value_or("")))
      return true;
  return false;
}

std::vector<HostName> FakeNetwork::holders_of(const std::string& iface_id, const std::string& requested) {
  const std::vector<std::string> allowed =
      requested.empty() ? std::vector<std::string>() : split(requested, ',');
  std::vector<HostName> holders{""};
  for (const auto& [name, host] : hosts_) {
    if (!host.running(kControllerUnit) || !plugged(host, iface_id)) continue;
    if (!southbound_.data() || !southbound_.data()->find("Chassis", "name", system_id(host))) continue;
    if (allowed.empty() || allowed.front() == name) {
      if (!holders.front().empty()) conflict_ = iface_id + " on " + holders.front() + " and " + name;
      holders.front() = name;
    } else if (std::ranges::count(allowed, name) > 0) {
      holders.push_back(name);
    }
  }
  return holders;
}

/// A DHCP client gets the first address of its port, once that is bound.
void FakeNetwork::lease_addresses() {
  if (!northbound_.data()) return;
  for (auto& [name, host] : hosts_)
    for (auto& [space, links] : host.namespaces) {
      const FakeUnit* unit = unit_of(host, "kiln-workload-" + space + ".service");
      if (!unit || unit->active != "active" || !unit->loaded.contains("systemd-networkd")) continue;
      const ovsdb::Row* interface = host.switch_database->find("Interface", "name", workload_link(space));
      const std::string port =
          interface ? column(*interface, "external_ids").at("iface-id").value_or("") : "";
      const ovsdb::Row* logical = northbound_.data()->find("Logical_Switch_Port", "name", port);
      if (!logical || column(*logical, "dhcpv4_options").empty() || !plugged(host, port)) continue;
      const std::string ip = split(column(*logical, "addresses").as_string().value_or(""), ' ').at(1);
      for (auto& [inner, link] : links)
        if (inner != "lo" && link.seen.addresses.empty()) link.seen.addresses = {ip + "/24"};
    }
}

void FakeNetwork::bind_ports() {
  if (!southbound_.data() || !northbound_.data() || freeze_ports) return;
  FakeDatabase& sb = *southbound_.data();
  FakeDatabase& nb = *northbound_.data();
  ovsdb::Transaction bindings;
  ovsdb::Transaction ports;
  for (const auto& [uuid, row] : sb.table("Port_Binding")) {
    const std::string port = column(row, "logical_port").as_string().value_or("");
    const std::string requested = column(row, "options").at("requested-chassis").value_or("");
    const std::vector<HostName> holders = holders_of(port, requested);
    const HostName& holder = holders.front();
    std::vector<ovsdb::Atom> additional;
    for (std::size_t at = 1; at < holders.size(); ++at)
      additional.emplace_back(*sb.uuid_of("Chassis", "name", system_id(hosts_.at(holders[at]))));
    if (column(row, "additional_chassis").atoms().size() + additional.size() > 0)
      bindings.push_back(ovsdb::Update{
          "Port_Binding", ovsdb::by_uuid(uuid), {{"additional_chassis", Value::set(additional)}}});
    if (!holder.empty()) mark_installed(hosts_.at(holder), port, !requested.empty(), random_);
    const auto chassis =
        holder.empty() ? std::nullopt : sb.uuid_of("Chassis", "name", system_id(hosts_.at(holder)));
    const Value value = chassis ? Value(*chassis) : Value();
    if (!(column(row, "chassis") == value))
      bindings.push_back(ovsdb::Update{"Port_Binding", ovsdb::by_uuid(uuid), {{"chassis", value}}});
    const ovsdb::Row* logical = nb.find("Logical_Switch_Port", "name", port);
    // Bound is up, whether or not it is enabled (ovn-nb(5)).
    const bool up = chassis.has_value();
    if (logical && column(*logical, "up").as_bool() != up && !active_northd_.empty())
      ports.push_back(ovsdb::Update{"Logical_Switch_Port", {{"name", "==", Value(port)}}, {{"up", up}}});
  }
  static_cast<void>(sb.transact(bindings, random_));
  static_cast<void>(nb.transact(ports, random_));
}

/// The tunnel endpoint that the chassis registered is on a link of its host.
bool FakeNetwork::tunnels(const FakeHost& host) const {
  return host.running(kControllerUnit) &&
         std::ranges::all_of(split(external_id(host, "ovn-encap-ip"), ','),
                             [&](const std::string& ip) { return host.has_address(ip); });
}

Fact FakeNetwork::ping(const HostName& host, const PingLook& look) const {
  const FakeHost& from = hosts_.at(host);
  if (!from.namespaces.contains(look.network_namespace))
    return Unknown{"Cannot open network namespace \"" + look.network_namespace + "\""};
  PingSeen seen{.sent = look.count, .received = 0};
  const auto up = [&](const FakeHost& on, const std::string& space) {
    const std::string name = workload_link(space);
    const auto& links = on.namespaces.at(space).contains(name) ? on.namespaces.at(space) : on.links;
    if (!links.contains(name) || !links.at(name).seen.up || !on.switch_database) return false;
    const ovsdb::Row* row = on.switch_database->find("Interface", "name", name);
    const auto port = row ? column(*row, "external_ids").at("iface-id") : std::nullopt;
    const ovsdb::Row* logical =
        port && northbound_.data() ? northbound_.data()->find("Logical_Switch_Port", "name", *port) : nullptr;
    return logical && column(*logical, "up").as_bool() == true &&
           column(*logical, "enabled").as_bool() != false;
  };
  for (const auto& [name, to] : hosts_)
    for (const auto& [space, links] : to.namespaces)
      for (const auto& [inner, link] : links)
        for (const std::string& address : link.seen.addresses) {
          if (address.substr(0, address.find('/')) != look.target || !link.seen.up) continue;
          const bool path = name == host || (tunnels(from) && tunnels(to) && admits(to, from, kGeneve) &&
                                             admits(from, to, kGeneve));
          if (path && up(from, look.network_namespace) && up(to, space)) seen.received = look.count;
        }
  return seen;
}

Fact FakeNetwork::served_certificate(const ServedCertificateLook& look) const {
  for (const auto& [name, host] : hosts_) {
    if (freeze_listeners || !host.powered || !host.has_address(look.address)) continue;
    if (look.port == kRelayPort && host.running(kRelayUnit))
      return CertificateSeen{host.units.at(kRelayUnit).certificate};
    for (const Database database : {Database::northbound, Database::southbound}) {
      const FakeRaft::Cluster* cluster = raft(database).cluster_of(name);
      const bool for_clients = look.port == client_port(database) && raft(database).connected(name) &&
                               cluster && listens(cluster->data, database);
      if (!for_clients && look.port != raft_port(database)) continue;
      const FakeUnit* unit = unit_of(host, std::string(server_unit(database)));
      if (unit && !unit->certificate.empty()) return CertificateSeen{unit->certificate};
    }
  }
  return Absent{};
}

}  // namespace kiln::test

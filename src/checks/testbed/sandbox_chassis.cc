#include "checks/testbed/sandbox_chassis.h"

#include <fmt/format.h>

#include <utility>

#include "base/number.h"
#include "base/text.h"
#include "checks/packets/flow_edits.h"
#include "checks/paths/network.h"
#include "checks/testbed/adapt.h"
#include "health/exchange.h"
#include "network/gateways.h"
#include "resources/ovs/rows.h"
#include "sandbox/underlay.h"
#include "transport/process.h"

namespace kiln::checks {
namespace {

constexpr const char* kLoopInterface = "kiln test loop";
constexpr int kLargestMtu = 16000;
/// Above this estimate, it is faster to flush all 65,536 zones at once than the used ones one by one.
constexpr std::size_t kMostSingleZones = 200;

ovsdb::Mutate add_settings(const TextMap& settings) {
  return {"Open_vSwitch", {}, {{"external_ids", "insert", ovsdb::Value::strings(settings)}}};
}

/// The physical networks, each with the localnet ports that lead to its MAC addresses.
std::map<std::string, std::multimap<Mac, std::string>> physnets_of(const Network& network) {
  std::map<std::string, std::multimap<Mac, std::string>> physnets;
  for (const auto& [uuid, each] : network.physical_switches())
    for (const Localnet& localnet : each->localnets) {
      if (localnet.physnet.empty()) continue;
      auto& owners = physnets[localnet.physnet];
      for (const RouterLink& link : each->routers) owners.emplace(link.mac, localnet.port.name);
      for (const Port* const host : each->hosts)
        for (const Mac mac : host->macs) owners.emplace(mac, localnet.port.name);
    }
  return physnets;
}

}  // namespace

Result<std::vector<ovsdb::Row>> select_rows(ovsdb::Client& client, const char* database,
                                            ovsdb::Select select) {
  KILN_TRY_ASSIGN(auto results, client.transact(database, {std::move(select)}, kDaemonTimeout));
  return std::move(results.front().rows);
}

SandboxChassis::SandboxChassis(const sandbox::Sandbox& sandbox,
                               std::optional<sandbox::FurtherChassis> further,
                               const sandbox::Installation& ovn, Identity identity)
    : further_(std::move(further)),
      files_(further_ ? further_->files : sandbox),
      ovn_(ovn),
      identity_(std::move(identity)),
      bridge_(files_.directory + '/' + resources::kIntegrationBridge + ".mgmt") {}

Result<std::unique_ptr<SandboxChassis>> SandboxChassis::connect(
    const sandbox::Sandbox& sandbox, std::optional<sandbox::FurtherChassis> further,
    const sandbox::Installation& ovn, Identity identity) {
  std::unique_ptr<SandboxChassis> chassis(
      new SandboxChassis(sandbox, std::move(further), ovn, std::move(identity)));
  const sandbox::Sandbox& files = chassis->files_;
  KILN_TRY_ASSIGN(chassis->database_,
                  ovsdb::Client::connect(files.socket(Database::open_vswitch), kDaemonTimeout));
  KILN_TRY_ASSIGN(chassis->vswitchd_, sandbox::Control::connect(files, "ovs-vswitchd"));
  KILN_TRY_ASSIGN(sandbox::Control controller, sandbox::Control::connect(files, "ovn-controller"));
  // Otherwise only the first of several bad rows is logged.
  KILN_TRY(controller.call("vlog/disable-rate-limit"));
  // ovn-controller then receives all flows at once, and not switch by switch.
  KILN_TRY(chassis->database_->transact("Open_vSwitch", {add_settings({{"ovn-monitor-all", "true"}})},
                                        kDaemonTimeout));
  return chassis;
}

void SandboxChassis::add_port(const std::string& bridge, const std::string& name, ovsdb::Row interface) {
  interface["name"] = name;
  interface["type"] = "dummy";
  changes_.emplace_back(ovsdb::Insert{"Interface", std::move(interface), {}, name + "i"});
  changes_.emplace_back(
      ovsdb::Insert{"Port", {{"name", name}, {"interfaces", ovsdb::NamedUuid{name + "i"}}}, {}, name});
  changes_.emplace_back(
      ovsdb::Mutate{"Bridge", {{"name", "==", bridge}}, {{"ports", "insert", ovsdb::NamedUuid{name}}}});
}

void SandboxChassis::add_interface(const std::string& bridge, const std::string& interface, Wire::Role role) {
  const std::string name = fmt::format("p{}", devices_.size() + 1);
  const std::string capture = files_.directory + '/' + name + ".pcap";
  devices_[interface] = {
      name, files_.directory + '/' + bridge + ".mgmt", capture, role, identity_.position, &vswitchd()};
  add_port(bridge, name,
           {{"mtu_request", kLargestMtu}, {"options", ovsdb::Value::string_map({{"tx_pcap", capture}})}});
}

void SandboxChassis::add_own_ports(const Network& network) {
  for (const Uuid& on : anchored_switches(network.model()))
    add_port(
        resources::kIntegrationBridge, fmt::format("anchor{}", changes_.size()),
        {{"mtu_request", kLargestMtu},
         {"external_ids", ovsdb::Value::string_map({{"iface-id", anchor_port(on, identity_.position)}})}});
  attach(kControlInterface, control_port(identity_.position));
  add_interface(resources::kIntegrationBridge, kLoopInterface, Wire::Role::loop);
  std::vector<std::string> bridges;
  std::vector<std::string> macs;
  for (auto& [physnet, owners] : physnets_of(network)) {
    if (equipment().unmapped.contains(physnet) || physnet.find_first_of(",:") != std::string::npos) continue;
    const std::string bridge = fmt::format("physnet{}", bridges.size() + 1);
    changes_.emplace_back(
        ovsdb::Insert{"Bridge", {{"name", bridge}, {"datapath_type", "dummy"}}, {}, bridge});
    changes_.emplace_back(
        ovsdb::Mutate{"Open_vSwitch", {}, {{"bridges", "insert", ovsdb::NamedUuid{bridge}}}});
    add_interface(bridge, outside_interface(physnet), Wire::Role::cable);
    physical_bridges_[outside_interface(physnet)].owners = std::move(owners);
    bridges.push_back(physnet + ':' + bridge);
    if (equipment().with_own_mac.contains(physnet))
      macs.push_back(physnet + ':' + mac_text(chassis_mac(identity_.position)));
  }
  if (!bridges.empty()) changes_.emplace_back(add_settings({{"ovn-bridge-mappings", join(bridges, ",")}}));
  if (!macs.empty()) changes_.emplace_back(add_settings({{"ovn-chassis-mac-mappings", join(macs, ",")}}));
}

void SandboxChassis::add_underlay_port() {
  add_interface(sandbox::kUnderlayBridge, kUnderlayInterface, Wire::Role::cable);
}

void SandboxChassis::attach(const std::string& label, const std::string& port) {
  if (!devices_.contains(label)) add_interface(resources::kIntegrationBridge, label, Wire::Role::host);
  const ovsdb::Value ids = ovsdb::Value::strings(port.empty() ? TextMap() : TextMap{{"iface-id", port}});
  changes_.emplace_back(
      ovsdb::Update{"Interface", {{"name", "==", devices_.at(label).name}}, {{"external_ids", ids}}});
}

Result<bool> SandboxChassis::commit() {
  if (changes_.empty()) return false;
  changes_.emplace_back(ovsdb::Mutate{"Open_vSwitch", {}, {{"next_cfg", "+=", 1}}});
  KILN_TRY(database_->transact("Open_vSwitch", std::exchange(changes_, {}), kDaemonTimeout));
  return true;
}

Result<bool> SandboxChassis::is_configured() {
  KILN_TRY_ASSIGN(const auto results,
                  database_->transact("Open_vSwitch",
                                      {ovsdb::Select{"Open_vSwitch", {}, {"cur_cfg", "next_cfg"}},
                                       ovsdb::Select{"Interface", {{"ofport", "==", {}}}, {"_uuid"}}},
                                      kDaemonTimeout));
  const ovsdb::Row& root = results[0].rows.at(0);
  return results[1].rows.empty() && ovsdb::column(root, "cur_cfg") == ovsdb::column(root, "next_cfg");
}

Result<> SandboxChassis::connect_to(Wire& wire) {
  KILN_TRY_ASSIGN(const auto rows,
                  select_rows(*database_, "Open_vSwitch", {"Interface", {}, {"name", "ofport"}}));
  std::map<std::string, std::int64_t> ofports;
  for (const ovsdb::Row& row : rows)
    ofports[text_in(row, "name")] = ovsdb::column(row, "ofport").as_integer().value_or(0);
  for (auto& [interface, device] : devices_) {
    if (device.ofport != 0) continue;
    if (ofports[device.name] <= 0)
      return fail(ErrorCode::failed, "the sandbox's switch did not add an interface for " + interface);
    device.ofport = static_cast<std::uint32_t>(ofports[device.name]);
    KILN_TRY(wire.connect(interface, device));
  }
  KILN_TRY(direct_frames(ofports));
  if (!output_table_) KILN_TRY(find_output_table());
  KILN_TRY(read_zones());
  // The groups choose by a hash that the attempts control.
  KILN_TRY_ASSIGN(const std::string dumped, ofctl("dump-groups", ""));
  if (const std::string groups = groups_with_own_hash(dumped); !groups.empty())
    KILN_TRY(ofctl("mod-group", "-", groups));
  return {};
}

/// ovn-controller has a patch port only for the switches that are in use on its chassis.
Result<> SandboxChassis::direct_frames(const std::map<std::string, std::int64_t>& ofports) {
  for (auto& [interface, bridge] : physical_bridges_) {
    std::map<Mac, std::set<std::int64_t>> patch_ports{{kOutsideMac, {}}};
    for (const auto& [mac, localnet] : bridge.owners) {
      std::set<std::int64_t>& ports = patch_ports[mac];
      const auto patch = ofports.find(fmt::format("patch-{}-to-{}", localnet, resources::kIntegrationBridge));
      if (patch != ofports.end() && patch->second > 0) ports.insert(patch->second);
    }
    const std::string flows = flows_to_owners(patch_ports, devices_.at(interface).ofport);
    if (std::exchange(bridge.flows, flows) != flows) KILN_TRY(ofctl("add-flows", "-", flows, interface));
  }
  return {};
}

/// A port without a zone of its own uses zone 0.
Result<> SandboxChassis::read_zones() {
  KILN_TRY_ASSIGN(const auto rows, select_rows(*database_, "Open_vSwitch", {"Bridge", {}, {"external_ids"}}));
  zones_ = {0};
  for (const ovsdb::Row& row : rows)
    for (const auto& [key, value] : ovsdb::column(row, "external_ids").as_string_map())
      if (key.starts_with("ct-zone-")) zones_.insert(number_in<std::uint16_t>(value).value_or(0));
  return {};
}

Result<> SandboxChassis::forget_connections() {
  if (zones_.empty() || zones_.size() > kMostSingleZones) {
    KILN_TRY(vswitchd().call("dpctl/flush-conntrack"));
    return {};
  }
  for (const std::uint16_t zone : zones_) bridge_.add_zone_flush(zone);
  return bridge_.barrier();
}

Result<> SandboxChassis::find_output_table() {
  KILN_TRY_ASSIGN(const std::string dumped,
                  ofctl("dump-flows", fmt::format("out_port={}", devices_.at(kControlInterface).ofport)));
  output_table_ = health::output_table_in(dumped);
  if (output_table_) return {};
  return fail(ErrorCode::failed,
              "kiln cannot find the OpenFlow table in which OVN " + ovn_.version +
                  " delivers packets, so it cannot probe with that release: select another with --ovn");
}

Result<std::string> SandboxChassis::ofctl(const std::string& command, const std::string& argument,
                                          const std::string& input, const std::string& interface) const {
  // To resolve names, ovs-ofctl would fetch the features of all tables, which costs more than the command.
  std::vector<std::string> words{ovn_.programs.at("ovs-ofctl"), "--protocols=OpenFlow15", "--no-names",
                                 command, "unix:" + devices_.at(interface).socket};
  if (!argument.empty()) words.push_back(argument);
  KILN_TRY_ASSIGN(transport::Ended ended, transport::run_process(words, input, kDaemonTimeout));
  if (ended.exit_code != 0) return fail(ErrorCode::failed, std::string(trim(ended.errors)));
  return std::move(ended.output);
}

Result<> SandboxChassis::delete_flows(std::string_view cookie) const {
  KILN_TRY(ofctl("del-flows", fmt::format("cookie={}/-1", cookie)));
  return {};
}

Result<bool> SandboxChassis::hit_recirculation_limit() {
  KILN_TRY_ASSIGN(const std::string count,
                  vswitchd().call("coverage/read-counter", {"datapath_drop_recirc_error"}));
  return std::exchange(recirculation_drops_, count) != count;
}

Result<> SandboxChassis::split_paths(bool split) {
  if (!split) return delete_flows(kLoopCookie);
  const int table = output_table_.value_or(0);
  KILN_TRY_ASSIGN(const std::string dumped, ofctl("dump-flows", fmt::format("table={}", table)));
  KILN_TRY(ofctl("add-flows", "-", looped_patch_flows(dumped, table, devices_.at(kLoopInterface).ofport)));
  return {};
}

Result<> SandboxChassis::skip_dns_lookups(bool skip) {
  if (!skip) return delete_flows(kLookupCookie);
  KILN_TRY_ASSIGN(const std::string queries, ofctl("dump-flows", "udp,tp_dst=53"));
  KILN_TRY_ASSIGN(const std::string answers, ofctl("dump-flows", "udp,tp_src=53"));
  KILN_TRY(ofctl("add-flows", "-", flows_without_lookup(queries + answers)));
  return {};
}

Result<> SandboxChassis::shorten_traces() {
  if (!std::exchange(has_short_traces_, true)) KILN_TRY(ofctl("add-flows", "-", flows_that_end_traces()));
  return {};
}

}  // namespace kiln::checks

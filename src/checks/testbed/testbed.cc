#include "checks/testbed/testbed.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/number.h"
#include "base/seams.h"
#include "base/text.h"
#include "catalog/catalog.h"
#include "checks/paths/gateways.h"
#include "checks/probes/probe.h"
#include "checks/testbed/outage.h"
#include "model/id.h"
#include "network/rules.h"
#include "ovsdb/deadline.h"
#include "ovsdb/operation.h"

namespace kiln::checks {
namespace {

/// Each plugged port takes one descriptor in kiln and one in ovs-vswitchd, which inherits the limit.
void allow_many_sockets() {
  constexpr rlim_t kWanted = 16384;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= kWanted) return;
  limit.rlim_cur = std::min(limit.rlim_max, kWanted);
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

/// If Open vSwitch refuses one flow, ovn-controller sends all of them again, for ever.
Result<> check_flows_are_accepted(const sandbox::Sandbox& box) {
  KILN_TRY_ASSIGN(const std::string log, SystemFileIo().read(box.log("ovn-controller")));
  std::vector<std::string> errors = split(log, '\n');
  std::erase_if(errors, [](const std::string& line) { return !line.contains("OpenFlow error: "); });
  if (errors.size() < 3) return {};
  return fail(ErrorCode::failed, "Open vSwitch refuses a flow of this network (" +
                                     errors.back().substr(errors.back().rfind(' ') + 1) +
                                     "), so ovn-controller cannot install its flows, here or on a host; one "
                                     "known cause is an ACL that matches `ct.inv`");
}

Result<ovsdb::Tables> read_everything(ovsdb::Client& northbound) {
  KILN_TRY_ASSIGN(const ovsdb::Schema schema, northbound.get_schema("OVN_Northbound", kDaemonTimeout));
  ovsdb::TableColumns all;
  for (const auto& [name, columns] : schema.tables) all[name] = {};
  KILN_TRY_ASSIGN(ovsdb::Snapshot snapshot, northbound.read("OVN_Northbound", all, kDaemonTimeout));
  return std::move(snapshot.tables);
}

/// The node that the sandbox's own chassis is equipped like. All gateways start there.
std::string first_node(const Network& network, const Chassis& chassis) {
  for (const network::Row& router : network.model().all(catalog::logical_router()))
    for (const network::Gateway& gateway : gateways_of(network.model(), router))
      if (std::string node = active_node(gateway, chassis); !node.empty()) return node;
  return chassis.hosts().empty() ? "" : chassis.hosts().front();
}

/// The routes, policies and NAT rules that need a port or a gateway which the sandbox does not have.
void add_rows_of_incomplete_routers(const network::Model& model, std::vector<health::RejectedRow>& rows) {
  network::Report report(model);
  for (const auto rule : {network::check_gateways, network::check_routes, network::check_routing,
                          network::check_port_references})
    rule(report);
  for (const network::RowFinding& finding : report.findings) {
    const network::Row& row = *finding.row;
    if (finding.problem.empty() || row.spec() == nullptr ||
        (finding.prerequisite == nullptr && row.kind != &catalog::static_route()))
      continue;
    const bool is_nat = row.kind == &catalog::nat();
    rows.push_back({{row.kind->name, row.label()},
                    is_nat ? row.place() : finding.place,
                    is_nat ? "router " + row.parent->label() +
                                 " has no gateway in the sandbox, so its NAT rules translate nothing"
                           : finding.problem,
                    is_nat ? "configure the gateway; if it is unmanaged, run the checks with `kiln verify`"
                           : finding.fix});
  }
}

}  // namespace

Testbed::Testbed(const Content& content, TestbedOptions options, ovsdb::Tables expected)
    : content_(content),
      options_(std::move(options)),
      expected_(std::make_shared<const Network>(std::move(expected), content.desired)),
      network_(expected_),
      chassis_(*expected_, options_.down, content.live) {}

Result<std::unique_ptr<Testbed>> Testbed::prepare(const Content& content, const TestbedOptions& options) {
  KILN_TRY_ASSIGN(ovsdb::Tables tables,
                  expected_rows(content.live, content.apply ? &content.desired : nullptr));
  return std::unique_ptr<Testbed>(new Testbed(content, options, std::move(tables)));
}

Result<> Testbed::start() {
  if (running_) return {};
  allow_many_sockets();
  options_.progress("starting OVN " + version());
  KILN_TRY_ASSIGN(sandbox::TemporarySandbox started,
                  sandbox::start_temporary(options_.ovn, options_.environment, chassis_.encap()));
  running_.emplace(std::move(started));
  Result<> loaded = connect();
  if (loaded) loaded = load();
  KILN_TRY(check());  // a dead daemon explains any other error
  return loaded;
}

Result<> Testbed::connect() {
  KILN_TRY_ASSIGN(northbound_, ovsdb::Client::connect(box().socket(Database::northbound), kDaemonTimeout));
  KILN_TRY_ASSIGN(southbound_, ovsdb::Client::connect(box().socket(Database::southbound), kDaemonTimeout));
  KILN_TRY_ASSIGN(sandbox::Control northd, sandbox::Control::connect(box(), "ovn-northd"));
  // Otherwise only the first of several bad rows is logged.
  KILN_TRY(northd.call("vlog/disable-rate-limit"));
  KILN_TRY_ASSIGN(
      running_chassis_.emplace_back(),
      SandboxChassis::connect(box(), {}, options_.ovn,
                              {kSandboxChassis, 0, chassis_.equipment_of(first_node(network(), chassis_))}));
  // ovn-northd would recompute its flows after every transaction.
  return signal_northd(SIGSTOP);
}

/// The command `pause` is not used, because a paused ovn-northd can keep a processor busy.
Result<> Testbed::signal_northd(int signal) const {
  KILN_TRY(check());  // so the process id is still that of ovn-northd
  KILN_TRY_ASSIGN(const std::string text, SystemFileIo().read(box().directory + "/ovn-northd.pid"));
  const pid_t pid = number_in<pid_t>(trim(text)).value_or(0);
  return pid > 1 && ::kill(pid, signal) == 0
             ? Result<>()
             : fail(ErrorCode::failed, "cannot signal the sandbox's ovn-northd");
}

Result<> Testbed::load() {
  options_.progress("loading the logical networks");
  if (content_.live) KILN_TRY(copy_rows(*content_.live, *northbound_, version()));
  if (content_.apply) {
    KILN_TRY_ASSIGN(not_applied_, apply_rows(content_.desired, box()));
  }
  KILN_TRY_ASSIGN(ovsdb::Tables tables, read_everything(*northbound_));
  std::optional<Outage> outage;
  if (std::vector<AffectedGateway> gateways =
          affected_gateways(network::Model(rows::Overlay(tables)), chassis_);
      !gateways.empty()) {
    options_.progress("starting the chassis that will fail");
    outage.emplace(box(), *southbound_, running_chassis_.front()->database(), std::move(gateways));
    has_underlay_ = true;
    KILN_TRY(outage->start_chassis(options_.ovn, chassis_));
  }
  KILN_TRY(compile(tables));
  KILN_TRY(take_monitors());
  if (!have_same_rows(tables, expected_->tables()))
    network_ = std::make_shared<const Network>(std::move(tables), content_.desired);
  if (!outage) return {};
  options_.progress("waiting for the failover");
  KILN_TRY_ASSIGN(failover_, outage->run(network(), [this] { return settle(); }));
  return {};
}

/// Runs ovn-northd once, and adds the addresses that it allocated to `tables`. It stays paused afterwards.
Result<> Testbed::compile(ovsdb::Tables& tables) {
  options_.progress("waiting for ovn-northd");
  ovsdb::Transaction changes = adapt_to_sandbox(tables, chassis_);
  changes.emplace_back(ovsdb::Update{"NB_Global", {}, {{"nb_cfg", sequence_}}});
  KILN_TRY(northbound_->transact("OVN_Northbound", changes, kDaemonTimeout));
  KILN_TRY(signal_northd(SIGCONT));
  KILN_TRY(wait_for_northd());
  KILN_TRY_ASSIGN(const auto allocated, select_rows(*northbound_, "OVN_Northbound",
                                                    {"Logical_Switch_Port",
                                                     {{"dynamic_addresses", "!=", {}}},
                                                     {"_uuid", "dynamic_addresses"}}));
  for (const ovsdb::Row& row : allocated)
    tables["Logical_Switch_Port"][*ovsdb::column(row, "_uuid").as_uuid()]["dynamic_addresses"] =
        ovsdb::column(row, "dynamic_addresses");
  // Allocated addresses and VLAN tags reach the flows in a later pass.
  const bool has_vlans = std::ranges::any_of(table_in(tables, "Logical_Switch_Port"), [](const auto& port) {
    return !ovsdb::column(port.second, "tag_request").empty();
  });
  if (!allocated.empty() || has_vlans) {
    KILN_TRY(northbound_->transact(
        "OVN_Northbound", {ovsdb::Update{"NB_Global", {}, {{"nb_cfg", ++sequence_}}}}, kDaemonTimeout));
    KILN_TRY(wait_for_northd());
  }
  return signal_northd(SIGSTOP);
}

/// ovn-controller would otherwise send health checks all the time.
Result<> Testbed::take_monitors() {
  KILN_TRY_ASSIGN(auto results, southbound_->transact("OVN_Southbound",
                                                      {ovsdb::Select{"Service_Monitor", {}, {}},
                                                       ovsdb::Delete{"Service_Monitor", {}}},
                                                      kDaemonTimeout));
  monitors_ = std::move(results.front().rows);
  return {};
}

Result<> Testbed::check() const {
  KILN_TRY(box().check());
  for (const auto& chassis : running_chassis_)
    if (chassis != nullptr && chassis->number() != 0) KILN_TRY(chassis->files().check());
  return {};
}

std::string Testbed::why_unbound(const Port& port) const {
  if (chassis_.is_stopped(port.node)) return port.label + " is on " + port.node + ", which is down";
  const network::Model& model = network().model();
  const network::Row& row = *model.find(catalog::logical_switch_port(), port.uuid);
  if (row.text("type") == "virtual" && port.parents.empty())
    return port.label + " is a virtual port, and none of its `virtual-parents` is a port of its switch";
  if (row.is_set("parent-name")) {
    const network::Row* const parent = model.named(catalog::logical_switch_port(), row.text("parent-name"));
    const auto host = std::ranges::find_if(network().ports(), [&](const auto& each) {
      return parent != nullptr && each.second.uuid == parent->uuid;
    });
    if (host == network().ports().end()) return "the parent of " + port.label + " does not exist";
    return parent->is_set("parent-name") ? "" : why_unbound(host->second);
  }
  const std::string wanted =
      option_in(network().table("Logical_Switch_Port").at(port.uuid), "requested-chassis");
  const Switch& on = network().switches().at(port.on);
  const auto suits = [&](const std::string& node) { return chassis_.suits(node, on); };
  if (wanted.empty() && port.node.empty() && is_host_port(row) && !chassis_.hosts().empty() &&
      std::ranges::none_of(chassis_.hosts(), suits))
    return "no node that is up has the physical network of " + port.label;
  if (wanted.empty() || port.is_remote || chassis_.any_is_up(wanted)) return "";
  return port.label + " can be bound only by chassis " + wanted +
         (chassis_.is_stopped(wanted) ? ", which is down" : ", which is down or is not a node");
}

Result<> Testbed::call_switches(const std::string& command) {
  for (const auto& chassis : running_chassis_) KILN_TRY(chassis->vswitchd().send(command, {}));
  for (const auto& chassis : running_chassis_) KILN_TRY(chassis->vswitchd().receive(command));
  return {};
}

Result<> Testbed::shorten_traces() {
  for (const auto& chassis : running_chassis_) KILN_TRY(chassis->shorten_traces());
  return {};
}

Result<> Testbed::split_paths(bool split) {
  if (std::exchange(is_split_, split) == split) return {};
  for (const auto& chassis : running_chassis_) KILN_TRY(chassis->split_paths(split));
  return forget_flows();
}

Result<> Testbed::skip_dns_lookups(bool skip) {
  if (std::exchange(skips_lookups_, skip) == skip) return {};
  for (const auto& chassis : running_chassis_) KILN_TRY(chassis->skip_dns_lookups(skip));
  return forget_flows();
}

Result<> Testbed::use_exact_flows(bool exact) {
  if (wire_.uses_datapath() == exact) return {};
  wire_.use_datapath(exact);
  return call_switches(exact ? "upcall/disable-megaflows" : "upcall/enable-megaflows");
}

Result<> Testbed::forget_neighbours(const std::set<Ip>& addresses) {
  KILN_TRY(synchronise());  // so that no binding is still on its way into the database
  ovsdb::Transaction deletions;
  for (const Ip& ip : addresses)
    deletions.emplace_back(ovsdb::Delete{"MAC_Binding", {{"ip", "==", ip.text()}}});
  KILN_TRY_ASSIGN(const auto results, southbound_->transact("OVN_Southbound", deletions, kDaemonTimeout));
  if (std::ranges::any_of(results, &ovsdb::OperationResult::count)) KILN_TRY(synchronise());
  return forget_flows();
}

Result<bool> Testbed::has_new_neighbours() {
  KILN_TRY_ASSIGN(const auto rows,
                  select_rows(*southbound_, "OVN_Southbound", {"MAC_Binding", {}, {"logical_port", "ip"}}));
  const std::size_t before = seen_neighbours_.size();
  for (const ovsdb::Row& row : rows)
    seen_neighbours_.emplace(text_in(row, "logical_port"), text_in(row, "ip"));
  return seen_neighbours_.size() > before;
}

bool Testbed::lacks_gateway(const Uuid& router) const {
  const auto is_lost = [&](const GatewayChange& change) {
    return change.router_uuid == router && change.to.empty();
  };
  const auto is_down = [&](const network::Gateway& gateway) {
    return !chassis_.any_is_up(join(gateway.chassis(), ","));
  };
  const network::Row* const row = network().model().find(catalog::logical_router(), router);
  return row != nullptr && (std::ranges::any_of(failover_.gateways, is_lost) ||
                            std::ranges::any_of(gateways_of(network().model(), *row), is_down));
}

Result<> Testbed::wait_for_northd() {
  return wait_until("ovn-northd", [&]() -> Result<bool> {
    KILN_TRY_ASSIGN(const auto rows, select_rows(*northbound_, "OVN_Northbound",
                                                 {"NB_Global", {{"sb_cfg", "==", sequence_}}, {"_uuid"}}));
    return !rows.empty();
  });
}

Result<> Testbed::wait_for_vswitchd() {
  for (const auto& chassis : running_chassis_)
    KILN_TRY(wait_until("ovs-vswitchd", [&] { return chassis->is_configured(); }));
  return {};
}

Result<> Testbed::synchronise() {
  KILN_TRY(southbound_->transact(
      "OVN_Southbound", {ovsdb::Update{"SB_Global", {}, {{"nb_cfg", ++sequence_}}}}, kDaemonTimeout));
  KILN_TRY(wait_until("ovn-controller", [&]() -> Result<bool> {
    KILN_TRY_ASSIGN(const auto rows,
                    select_rows(*southbound_, "OVN_Southbound",
                                {"Chassis_Private", {{"nb_cfg", "==", sequence_}}, {"name"}}));
    return std::ranges::all_of(running_chassis_, [&](const auto& chassis) {
      return std::ranges::any_of(
          rows, [&](const ovsdb::Row& row) { return text_in(row, "name") == chassis->name(); });
    });
  }));
  return wait_for_vswitchd();
}

/// Binding a gateway or a localnet port takes ovn-controller several passes through the databases. The
/// chassis are ready when two further complete passes have bound nothing and added no interface.
Result<> Testbed::settle() {
  for (int unchanged = 0; unchanged < 2;) {
    KILN_TRY(synchronise());
    KILN_TRY_ASSIGN(const auto bound,
                    select_rows(*southbound_, "OVN_Southbound",
                                {"Port_Binding", {{"chassis", "!=", {}}}, {"logical_port", "chassis"}}));
    Bindings now;
    for (const ovsdb::Row& row : bound)
      now.chassis[text_in(row, "logical_port")] = ovsdb::column(row, "chassis");
    for (const auto& chassis : running_chassis_) {
      KILN_TRY_ASSIGN(const auto interfaces,
                      select_rows(chassis->database(), "Open_vSwitch", {"Interface", {}, {"_uuid"}}));
      now.interfaces += interfaces.size();
    }
    unchanged = now == bindings_ ? unchanged + 1 : 0;
    bindings_ = std::move(now);
  }
  return {};
}

Result<> Testbed::wait_until(const std::string& daemon, const std::function<Result<bool>()>& is_ready) const {
  constexpr int kPollsPerLogCheck = 50;
  const ovsdb::Deadline deadline(kDaemonTimeout);
  int polls = 0;
  for (Duration pause{1};; pause = std::min(pause + Duration{1}, Duration{50})) {
    const Result<bool> ready = is_ready();
    if (ready && *ready) return {};
    KILN_TRY(check());
    if (!ready) return std::unexpected(ready.error());
    if (++polls % kPollsPerLogCheck == 0)
      for (const auto& chassis : running_chassis_) KILN_TRY(check_flows_are_accepted(chassis->files()));
    if (deadline.left() == Duration{0})
      return fail(ErrorCode::timed_out, "timed out waiting for the sandbox's " + daemon);
    std::this_thread::sleep_for(pause);
  }
}

Result<std::vector<health::RejectedRow>> Testbed::rejected_rows() const {
  std::vector<std::string> files{box().log("ovn-northd")};
  for (const auto& chassis : running_chassis_) files.push_back(chassis->files().log("ovn-controller"));
  std::vector<std::string> lines;
  for (const std::string& file : files) {
    KILN_TRY_ASSIGN(const std::string log, SystemFileIo().read(file));
    for (std::string& line : split(log, '\n')) lines.push_back(std::move(line));
  }
  std::vector<health::RejectedRow> rows = not_applied_;
  for (health::RejectedRow& row : health::rejected_rows(network().desired(), lines))
    if (std::ranges::find(rows, row.place, &health::RejectedRow::place) == rows.end())
      rows.push_back(std::move(row));
  add_rows_of_incomplete_routers(network().model(), rows);
  return rows;
}

Result<bool> Testbed::hit_recirculation_limit() {
  bool has_hit = false;
  for (const auto& chassis : running_chassis_) {
    KILN_TRY_ASSIGN(const bool is_hit, chassis->hit_recirculation_limit());
    has_hit = has_hit || is_hit;
  }
  return has_hit;
}

Result<> Testbed::purge_flows_of_round() {
  for (const std::size_t chassis : wire_.chassis_of_round())
    KILN_TRY(running_chassis_[chassis]->vswitchd().call("revalidator/purge"));
  return {};
}

Result<> Testbed::forget_flows() {
  KILN_TRY(call_switches("revalidator/purge"));
  return forget_connections();
}

Result<> Testbed::forget_connections() {
  for (const auto& chassis : running_chassis_) KILN_TRY(chassis->forget_connections());
  return {};
}

}  // namespace kiln::checks

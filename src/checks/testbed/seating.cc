#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include "base/number.h"
#include "catalog/catalog.h"
#include "checks/paths/gateways.h"
#include "checks/testbed/testbed.h"
#include "ovsdb/deadline.h"
#include "sandbox/underlay.h"

// The part of a testbed that starts further chassis, and puts the ports and gateways on them.

namespace kiln::checks {
namespace {

/// An Outage has the lower ones.
constexpr int kFirstFurtherNumber = 3;
/// ovn-controller does not claim a port again for half a second.
constexpr Duration kTimeToClaim = std::chrono::seconds(5);

std::set<std::string> packet_marks_of(const Network& network) {
  std::set<std::string> marks;
  for (const auto& [uuid, row] : network.table("Logical_Router_Policy"))
    marks.insert(option_in(row, "pkt_mark"));
  for (const auto& [uuid, row] : network.table("QoS"))
    for (const auto& [key, value] : ovsdb::column(row, "action").pairs())
      if (key == ovsdb::Atom(std::string("mark")))
        marks.insert(std::to_string(std::get<std::int64_t>(value)));
  std::erase_if(marks, [](const std::string& mark) { return !number_in<std::uint32_t>(mark); });
  return marks;
}

}  // namespace

Result<> Testbed::add_chassis(const Equipment& equipment) {
  options_.progress("starting another chassis");
  KILN_TRY(use_exact_flows(false));
  const std::size_t position = running_chassis_.size();
  const std::string name = fmt::format("kiln-{}", position + 1);
  if (position == 1) KILN_TRY(join_underlay(*running_chassis_.front()));
  KILN_TRY_ASSIGN(
      sandbox::FurtherChassis further,
      sandbox::start_further_chassis(box(), options_.ovn, name,
                                     kFirstFurtherNumber + static_cast<int>(position) - 1, chassis_.encap()));
  KILN_TRY_ASSIGN(auto added, SandboxChassis::connect(box(), std::move(further), options_.ovn,
                                                      {name, position, equipment}));
  added->add_own_ports(network());
  return join_underlay(*running_chassis_.emplace_back(std::move(added)));
}

Result<> Testbed::join_underlay(SandboxChassis& added) {
  if (added.number() != 0 || !has_underlay_)
    KILN_TRY(sandbox::add_underlay_bridge(added.files(), added.number()));
  for (const std::string& mark :
       chassis_.may_use_kernel() ? packet_marks_of(network()) : std::set<std::string>())
    KILN_TRY(sandbox::add_route_for_mark(added.vswitchd(), mark));
  added.add_underlay_port();
  return {};
}

void Testbed::assign(const Seats& seats) {
  for (const auto& [name, position] : seats) seats_[name] = position;
}

/// ovn-controller parses only the flows of switches that its ports reach through distributed routers.
void Testbed::cover_all_switches() {
  std::set<Uuid> covered;
  const auto cover = [&](const Port& port) {
    covered.insert(port.on);
    for (const RouterLink& link : network().switches().at(port.on).routers)
      if (option_in(network().table("Logical_Router").at(link.router), "chassis").empty())
        covered.insert(link.router);
  };
  for (const auto& [label, port] : network().ports())
    if (seats_.contains(label)) cover(port);
  for (const auto& [label, port] : network().ports())
    if (!covered.contains(port.on) && can_plug(port) &&
        std::ranges::none_of(network().switches().at(port.on).routers,
                             [&](const RouterLink& link) { return covered.contains(link.router); })) {
      seats_[label] = 0;
      cover(port);
    }
}

/// Returns false if no chassis had anything to change.
Result<bool> Testbed::commit() {
  bool has_changed = false;
  for (const auto& chassis : running_chassis_) {
    KILN_TRY_ASSIGN(const bool is_changed, chassis->commit());
    has_changed = has_changed || is_changed;
  }
  if (has_changed) options_.progress("waiting for ovn-controller");
  if (has_changed) KILN_TRY(wait_for_vswitchd());
  return has_changed;
}

/// Returns true if a port or a gateway moves. A port that another chassis still has would be claimed late.
Result<bool> Testbed::release_moved() {
  bool has_moved = false;
  for (const auto& [name, position] : seats_) {
    const bool is_port = network().ports().contains(name);
    const auto before = plugged_.find(name);
    if (before == plugged_.end() ? is_port || position == 0 : before->second == position) continue;
    has_moved = true;
    if (is_port) running_chassis_[before->second]->attach(name, "");
  }
  if (!has_moved) return false;
  KILN_TRY(skip_dns_lookups(false));
  KILN_TRY(commit());
  KILN_TRY(move_gateways());
  KILN_TRY(synchronise());
  return true;
}

Result<> Testbed::find_gateway_rows() {
  KILN_TRY_ASSIGN(
      const auto results,
      southbound_->transact(
          "OVN_Southbound",
          {ovsdb::Select{"Port_Binding",
                         {{"type", "!=", ""}},
                         {"_uuid", "logical_port", "ha_chassis_group", "type", "options", "chassis"}},
           ovsdb::Select{"HA_Chassis_Group", {}, {"_uuid", "ha_chassis"}},
           ovsdb::Select{
               "HA_Chassis",
               {{"external_ids", "includes", ovsdb::Value::string_map({{"chassis-name", kSandboxChassis}})}},
               {"_uuid"}}},
          kDaemonTimeout));
  const auto uuid_of = [](const ovsdb::Row& row) {
    return ovsdb::column(row, "_uuid").as_uuid().value_or(Uuid());
  };
  std::map<std::string, GatewayRows*> by_binding;
  const network::Model& model = network().model();
  auto& found = gateway_rows_.emplace();
  for (const network::Row& router : model.all(catalog::logical_router()))
    for (const network::Gateway& gateway : gateways_of(model, router))
      if (const std::string node = active_node(gateway, chassis_);
          !node.empty() && !lacks_gateway(router.uuid))
        for (const std::string& name : bindings_of(gateway, model))
          by_binding[name] = &found[gateway_seat(node)];
  std::set<Uuid> survivors;
  for (const ovsdb::Row& row : results[2].rows) survivors.insert(uuid_of(row));
  std::map<Uuid, Uuid> members;  // by group
  for (const ovsdb::Row& row : results[1].rows)
    for (const Uuid& member : ovsdb::column(row, "ha_chassis").as_uuids())
      if (survivors.contains(member)) members[uuid_of(row)] = member;
  for (const ovsdb::Row& row : results[0].rows) {
    // The switch ports that lead to a gateway router move with it.
    const bool is_of_router = option_in(row, "l3gateway-chassis") == kSandboxChassis;
    const std::string name = text_in(row, "logical_port");
    const auto rows =
        by_binding.find(is_of_router && !by_binding.contains(name) ? option_in(row, "peer") : name);
    const auto member = members.find(ovsdb::column(row, "ha_chassis_group").as_uuid().value_or(Uuid()));
    if (rows == by_binding.end() || (!is_of_router && member == members.end())) continue;
    rows->second->ports.insert(name);
    if (is_of_router)
      rows->second->bindings.insert(uuid_of(row));
    else
      rows->second->members.insert(member->second);
  }
  return {};
}

/// ovn-northd is paused, so this makes the changes that it would make for another gateway chassis.
Result<> Testbed::move_gateways() {
  if (!gateway_rows_) KILN_TRY(find_gateway_rows());
  ovsdb::Transaction changes;
  for (const auto& [seat, rows] : gateway_rows_.value()) {
    if (seat_of(seat, seats_) == seat_of(seat, plugged_)) continue;
    const std::string& name = running_chassis_[seats_.at(seat)]->name();
    KILN_TRY_ASSIGN(const auto chassis, select_rows(*southbound_, "OVN_Southbound",
                                                    {"Chassis", {{"name", "==", name}}, {"_uuid"}}));
    for (const Uuid& member : rows.members)
      changes.emplace_back(ovsdb::Update{
          "HA_Chassis", ovsdb::by_uuid(member), {{"chassis", ovsdb::column(chassis.at(0), "_uuid")}}});
    for (const Uuid& binding : rows.bindings)
      changes.emplace_back(
          ovsdb::Mutate{"Port_Binding",
                        ovsdb::by_uuid(binding),
                        {{"options", "delete", ovsdb::Value("l3gateway-chassis")},
                         {"options", "insert", ovsdb::Value::string_map({{"l3gateway-chassis", name}})}}});
  }
  if (!changes.empty()) KILN_TRY(southbound_->transact("OVN_Southbound", changes, kDaemonTimeout));
  return {};
}

/// The name of a logical port that is not bound to the chassis of its seat, or "".
Result<std::string> Testbed::first_misplaced() {
  KILN_TRY_ASSIGN(const auto results,
                  southbound_->transact(
                      "OVN_Southbound",
                      {ovsdb::Select{"Chassis", {}, {"_uuid", "name"}},
                       ovsdb::Select{"Port_Binding", {{"chassis", "!=", {}}}, {"logical_port", "chassis"}}},
                      kDaemonTimeout));
  std::map<std::string, std::string> bound;  // the chassis of each port
  for (const ovsdb::Row& chassis : results[0].rows)
    for (const ovsdb::Row& row : results[1].rows)
      if (ovsdb::column(row, "chassis") == ovsdb::column(chassis, "_uuid"))
        bound[text_in(row, "logical_port")] = text_in(chassis, "name");
  for (const auto& [seat, position] : seats_) {
    std::set<std::string> names;
    if (const auto port = network().ports().find(seat);
        port != network().ports().end() && !port->second.is_local)
      names = {port->second.name};
    else if (gateway_rows_ && gateway_rows_->contains(seat))
      names = gateway_rows_->at(seat).ports;
    for (const std::string& name : names)
      if (bound[name] != running_chassis_[position]->name()) return name;
  }
  return "";
}

/// Nothing that was learned in one placement may help a probe in the next.
Result<> Testbed::forget_places() {
  ++moves_;
  seen_neighbours_.clear();
  KILN_TRY(southbound_->transact(
      "OVN_Southbound", {ovsdb::Delete{"MAC_Binding", {}}, ovsdb::Delete{"FDB", {}}}, kDaemonTimeout));
  return call_switches("fdb/flush");
}

/// ovn-controller's incremental updates can leave flows that depend on earlier placements. For example, 25.03
/// can miss the localnet port of a switch whose port returns, and then sends through a tunnel instead.
Result<> Testbed::recompute_flows() {
  for (const auto& chassis : running_chassis_) {
    KILN_TRY_ASSIGN(auto controller, sandbox::Control::connect(chassis->files(), "ovn-controller"));
    KILN_TRY(controller.call("inc-engine/recompute"));
  }
  return settle();
}

/// An outside host sends to a router's MAC address without asking for it, so the cable cannot learn it first.
void Testbed::announce_routers() {
  const network::Model& model = network().model();
  for (const auto& [uuid, each] : network().physical_switches())
    for (const RouterLink& link : each->routers) {
      std::optional<std::size_t> chassis;
      for (const network::Gateway& gateway : gateways_of(model, *link.row->parent))
        if (gateway.port == link.row || !network::is_gateway_port(model, *link.row))
          chassis = seat_of(gateway_seat(active_node(gateway, chassis_)), seats_);
      for (const Localnet& localnet : each->localnets)
        wire_.macs().add_router({localnet.interface, link.mac}, chassis);
    }
}

void Testbed::deliver_to(std::size_t chassis, MacTable::Conversation conversation) {
  for (const auto& [uuid, each] : network().physical_switches())
    for (const RouterLink& link : each->routers)
      for (const Localnet& localnet : each->localnets)
        if (link.is_distributed &&
            !running_chassis_[chassis]->equipment().unmapped.contains(localnet.physnet))
          wire_.macs().learn({localnet.interface, link.mac}, chassis, conversation);
}

Result<> Testbed::plug(const std::set<std::string>& labels) {
  expect(labels);
  for (const std::string& label : std::exchange(expected_ports_, {}))
    if (const auto port = network().ports().find(label);
        port != network().ports().end() && can_plug(port->second))
      seats_.try_emplace(label, 0);
  if (!wire_.has(kControlInterface)) {
    running_chassis_.front()->add_own_ports(network());
    cover_all_switches();
  }
  KILN_TRY_ASSIGN(const bool has_moved, release_moved());
  for (const auto& [label, position] : seats_)
    if (const auto port = network().ports().find(label);
        port != network().ports().end() && (!plugged_.contains(label) || plugged_.at(label) != position)) {
      running_chassis_[position]->attach(label, port->second.name);
      wire_.move(label, position);
    }
  plugged_ = seats_;
  KILN_TRY_ASSIGN(const bool has_changed, commit());
  if (!has_changed && !has_moved) return {};
  if (has_moved) KILN_TRY(forget_places());
  for (std::optional<ovsdb::Deadline> deadline;; std::this_thread::sleep_for(Duration{50})) {
    KILN_TRY(settle());
    KILN_TRY_ASSIGN(const std::string name, first_misplaced());
    if (name.empty()) break;
    if (!deadline) deadline.emplace(kTimeToClaim);
    if (deadline->left() == Duration{0})
      return fail(ErrorCode::failed, "the sandbox's ovn-controller did not bind the port " + name);
  }
  if (running_chassis_.size() > 1) KILN_TRY(recompute_flows());
  return connect_wire(has_moved);
}

Result<> Testbed::connect_wire(bool has_moved) {
  for (const auto& chassis : running_chassis_) {
    KILN_TRY(chassis->connect_to(wire_));
    for (const auto& other : running_chassis_)
      if (other != chassis) KILN_TRY(sandbox::add_neighbour(chassis->vswitchd(), other->number()));
  }
  // What the chassis have sent meanwhile may be from an earlier placement, and must teach no switch.
  KILN_TRY(wire_.drain([](const std::string&, const Frame&) { return false; }));
  if (has_moved) wire_.forget_places();
  announce_routers();
  return forget_flows();
}

}  // namespace kiln::checks

#include "resources/ovs/port_move.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/seams.h"
#include "base/text.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "model/action.h"
#include "model/condition.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/plan.h"
#include "model/row.h"
#include "model/spec.h"
#include "model/state.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/removal.h"
#include "resources/resource.h"
#include "resources/rows/owned.h"
#include "resources/steps.h"

// A move sets no `activation-strategy`, so the new chassis carries traffic as soon as it has the port's
// flows.

namespace kiln::resources {
namespace {

constexpr Duration kBindingDeadline{30000};

bool requests_chassis(const RowSpec* port) {
  return port != nullptr && std::get<TextMap>(port->at("options")).contains(kRequestedChassis);
}

/// Changes nothing unless the row still has the mark of the move.
ovsdb::Mutate end_move(const Uuid& row, const std::string& workload, bool keeps_request) {
  ovsdb::Mutate mutate{"Logical_Switch_Port", ovsdb::by_uuid(row), {}};
  mutate.where.push_back({"external_ids", "includes", ovsdb::Value::string_map({{kMoveKey, workload}})});
  mutate.mutations.push_back({"external_ids", "delete", ovsdb::Value(kMoveKey)});
  if (!keeps_request) mutate.mutations.push_back({"options", "delete", ovsdb::Value(kRequestedChassis)});
  return mutate;
}

/// The request would keep the port from being bound on any other chassis.
Removal abandoned_move(const Context& context, const std::string& workload, ovsdb::Transaction transaction) {
  const std::string reason = "two hosts with the same iface-id would compete for the port";
  std::vector<Need> needs;
  for (const auto& [name, node] : context.desired.nodes)
    needs.push_back({unwanted_workload_id(workload, name), reason});
  return {.id = unwanted_workload_id(workload, kCluster),
          .host = kCluster,
          .probes = {{kCluster, switch_ports_look()}},
          .seen = {{"move", std::string("unfinished")}},
          .needs = std::move(needs),
          .step = kFinishStep,
          .title = "delete the requested-chassis of an unfinished move",
          .actions = {Transact{Database::northbound, std::move(transaction)}}};
}

}  // namespace

PortMove::PortMove(const Context& context, const WorkloadSpec& workload, const RowSpec& port,
                   const std::optional<HostName>& holder)
    : workload_(workload.name),
      port_(port.row_name()),
      to_(workload.node),
      has_own_request_(requests_chassis(&port)) {
  const auto* ports = context.facts.seen<RowsSeen>(kCluster, switch_ports_look());
  const OwnedRows& owned = rows_in(context, *port.kind);
  const auto uuids = owned.wanted().find(port.key());
  if (ports == nullptr || uuids == owned.wanted().end() || uuids->second.empty()) return;
  row_ = uuids->second.front();
  const ovsdb::Row* row = find_row(ports, row_);
  if (row == nullptr) return;
  const std::optional<std::string> request = column(*row, "options").at(kRequestedChassis);
  const std::optional<std::string> mover = column(*row, "external_ids").at(kMoveKey);
  is_unfinished_ = mover.has_value();
  if (is_unfinished_) {
    requested_ = split(request.value_or(""), ',');
    workload_ = *mover;
  }
  // The gates read the southbound database, which kiln can count on only if it runs it.
  const auto* chassis = context.facts.seen<RowsSeen>(kCluster, chassis_look());
  const bool is_pinned = has_own_request_ || (request && !is_unfinished_);
  if (!holder || context.desired.mode() != Mode::hosts || chassis == nullptr || is_pinned ||
      !port.text("type").empty() || context.node(to_).drained() || column(*row, "name").as_string() != port_)
    return;
  if (chassis->names().contains(*holder))
    from_ = *holder;
  else if (holder->empty() && requested_.size() == 2 && requested_.front() == to_)
    from_ = requested_.back();  // only the last step is left, and a saved plan repeats the others
}

Step PortMove::request_step(const Change& change, bool is_plugged) const {
  const std::string both = from_ + ',' + to_;
  if (is_plugged && std::ranges::is_permutation(requested_, std::vector{from_, to_})) return {};
  Step step = requesting(change, "request", "allow port " + port_ + " on " + from_ + " and " + to_, both);
  // Otherwise the new host would take the port away from the old one.
  step.gates.push_back({kCluster, PortRequested{port_, both}, kBindingDeadline});
  return step;
}

Step PortMove::hand_over_step(const Change& change) const {
  Step step = requesting(change, kHandOverStep, "hand port " + port_ + " over to " + to_, to_ + ',' + from_);
  step.gates.push_back({to_, PortBound{port_, true}, kBindingDeadline});
  return step;
}

Step PortMove::finish_step(const Change& change) const {
  Step step = make_step(change, kFinishStep, "finish the move of port " + port_);
  step.host = kCluster;
  step.actions.emplace_back(Transact{Database::northbound, {end_move(row_, workload_, has_own_request_)}});
  return step;
}

Step PortMove::requesting(const Change& change, const char* suffix, std::string title,
                          const std::string& chassis) const {
  Step step = make_step(change, suffix, std::move(title));
  step.host = kCluster;
  step.actions.emplace_back(Transact{
      Database::northbound,
      {ovsdb::Mutate{"Logical_Switch_Port",
                     ovsdb::by_uuid(row_),
                     {{"options", "delete", ovsdb::Value(kRequestedChassis)},
                      {"options", "insert", ovsdb::Value::string_map({{kRequestedChassis, chassis}})},
                      {"external_ids", "insert", ovsdb::Value::string_map({{kMoveKey, workload_}})}}}}});
  return step;
}

void make_abandoned_moves(const Context& context, Resources& resources) {
  const auto* ports = context.facts.seen<RowsSeen>(kCluster, switch_ports_look());
  if (ports == nullptr || context.desired.mode() != Mode::hosts) return;
  const auto is_moving = [](const auto& row) {
    return column(row.second, "external_ids").at(kMoveKey).has_value();
  };
  if (std::ranges::none_of(ports->rows(), is_moving)) return;
  std::set<std::string> in_use;
  for (const auto& [name, workload] : context.desired.workloads) in_use.insert(workload.port);
  std::map<std::string, ovsdb::Transaction> by_workload;
  const auto& wanted = rows_in(context, catalog::logical_switch_port()).wanted();
  for (const auto& [key, uuids] : std::map(wanted.begin(), wanted.end()))
    for (const Uuid& uuid : uuids) {
      const ovsdb::Row* row = find_row(ports, uuid);
      if (row == nullptr || in_use.contains(key)) continue;
      if (const auto workload = column(*row, "external_ids").at(kMoveKey))
        by_workload[*workload].emplace_back(end_move(
            uuid, *workload, requests_chassis(context.desired.find(catalog::logical_switch_port(), key))));
    }
  for (auto& [workload, transaction] : by_workload)
    resources.push_back(make_removal(abandoned_move(context, workload, std::move(transaction))));
}

}  // namespace kiln::resources

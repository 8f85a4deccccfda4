#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/uuid.h"
#include "catalog/catalog.h"
#include "health/live_network.h"
#include "health/probes.h"
#include "health/works.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/row.h"
#include "model/run_input.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/daemon_status.h"
#include "resources/ovs/unwanted_chassis.h"
#include "resources/placement.h"
#include "rows/columns.h"

namespace kiln::health {

/// A running deployment of the nodes n1 and n2, whose rows a test writes by hand.
class LiveDeployment {
 public:
  LiveDeployment() {
    desired.cluster.name = "edge";
    for (const char* name : {"n1", "n2"}) {
      desired.nodes[name].name = name;
      placement_.services[name] = {"central", "chassis", "switch"};
      placement_.centrals.emplace_back(name);
      chassis_[name] = insert(Database::southbound, "Chassis", {{"name", name}});
    }
  }

  RunInput desired;
  Facts overrides;  ///< these replace the facts that follow from the rows

  Uuid insert(Database database, const std::string& table, ovsdb::Row row, const HostName& host = kCluster) {
    Uuid uuid;
    uuid.bytes[0] = ++last_uuid_;
    tables_[{host, database}][table][uuid] = std::move(row);
    return uuid;
  }
  ovsdb::Row& northbound_row(const RowKind& kind, const Uuid& uuid) {
    return tables_[{kCluster, Database::northbound}][kind.table].at(uuid);
  }
  /// Adds a row to both the configuration and the database.
  Uuid manage(const RowKind& kind, const std::string& key,
              const std::vector<std::pair<const char*, RowValue>>& keys, ovsdb::Row columns) {
    RowSpec& spec = desired.row(kind, key);
    for (const auto& [name, value] : keys) spec[name] = value;
    for (const auto& [described, value] : spec.values)
      if (described->refers_to == nullptr)
        columns.emplace(described->column, rows::column_value(*described, spec));
    columns["name"] = spec.row_name();
    columns["external_ids"] = ovsdb::Value::string_map({{kOwnerKey, owner_mark("edge", {kind.name, key})}});
    const Uuid uuid = insert(Database::northbound, kind.table, std::move(columns));
    managed_[{&kind, key}] = uuid;
    if (kind.parent != nullptr && managed_.contains({&kind.parent(), spec.parent}))
      northbound_row(kind.parent(), managed_.at({&kind.parent(), spec.parent}))[kind.held_in].toggle(uuid);
    return uuid;
  }
  void bind(const std::string& port, const std::string& chassis) {
    insert(Database::southbound, "Port_Binding", {{"logical_port", port}, {"chassis", chassis_.at(chassis)}});
  }
  /// The router `r`, whose gateway port `r-out` has these chassis, the preferred one first.
  void add_gateway(const std::vector<std::string>& chassis) {
    std::vector<ovsdb::Atom> members;
    int priority = 100;
    for (const std::string& name : chassis)
      members.emplace_back(manage(catalog::ha_chassis(), "g/" + name, {{"chassis-name", name}},
                                  {{"chassis_name", name}, {"priority", --priority}}));
    const Uuid group =
        manage(catalog::ha_chassis_group(), "g", {}, {{"ha_chassis", ovsdb::Value::set(members)}});
    const Uuid port = manage(catalog::logical_router_port(), "r/out", {{"ha-chassis-group", "g"}},
                             {{"ha_chassis_group", group}});
    manage(catalog::logical_router(), "r", {}, {{"ports", port}});
  }

  /// Valid until the next call.
  resources::Context context() {
    facts_ = {};
    std::vector<Probe> probes = all_probes(desired);
    for (const Probe& probe : binding_probes()) probes.push_back(probe);
    for (const Probe& probe : probes)
      if (const auto* rows = std::get_if<RowsLook>(&probe.look))
        facts_.set(probe, RowsSeen(tables_[{probe.host, rows->database}][rows->table]));
      else if (std::holds_alternative<LogLook>(probe.look))
        facts_.set(probe, LogSeen{});
    UnitSeen running;
    running.active_state = "active";
    for (const auto& [name, node] : desired.nodes) {
      facts_.set({name, HostLook{}}, HostSeen{});
      facts_.set({name, resources::connection_status_look()}, TextSeen{"connected"});
      facts_.set({name, controller_debug_look()}, TextSeen{"running"});
      facts_.set({name, UnitLook{resources::kControllerUnit}}, running);
    }
    for (const auto& [probe, fact] : overrides.all()) facts_.set(probe, fact);
    return {desired, placement_, facts_};
  }

 private:
  resources::Placement placement_;
  Facts facts_;
  std::map<std::pair<HostName, Database>, ovsdb::Tables> tables_;
  std::map<std::string, Uuid> chassis_;
  std::map<std::pair<const RowKind*, std::string>, Uuid> managed_;
  std::uint8_t last_uuid_ = 0;
};

}  // namespace kiln::health

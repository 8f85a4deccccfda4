#include "resources/ovs/bridge_ports.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/text.h"
#include "base/uuid.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/spec.h"
#include "model/state.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "resources/ovs/rows.h"

namespace kiln::resources {
namespace {

constexpr const char* kMtuRequest = "mtu_request";

/// The bridge's own interface, and those of its port or bond.
std::vector<std::string> interfaces_with_mtu(const BridgeSpec& bridge) {
  std::vector<std::string> names = bridge.interfaces();
  names.insert(names.begin(), bridge.name);
  return names;
}

}  // namespace

std::map<std::string, Uuid> interfaces_of_port(const Facts& facts, const HostName& host,
                                               const ovsdb::Row& port) {
  std::map<std::string, Uuid> interfaces;
  if (const auto* rows = facts.seen<RowsSeen>(host, interfaces_look()))
    for (const Uuid& uuid : column(port, "interfaces").as_uuids())
      if (const auto row = rows->rows().find(uuid); row != rows->rows().end())
        interfaces.emplace(column(row->second, "name").as_string().value_or(""), uuid);
  return interfaces;
}

void add_bond_attributes(const BondSpec& bond, State& state) {
  state["bond.interfaces"] = std::set<std::string>(bond.interfaces.begin(), bond.interfaces.end());
  state["bond.mode"] = bond.mode;
  state["bond.lacp"] = bond.lacp;
}

bool touches_bond(const Change& change) {
  return std::ranges::any_of(change.attributes,
                             [](const AttributeChange& one) { return one.path.starts_with("bond."); });
}

BondSpec read_bond(const Facts& facts, const HostName& host, const ovsdb::Row& port) {
  BondSpec bond;
  for (const auto& [name, uuid] : interfaces_of_port(facts, host, port)) bond.interfaces.push_back(name);
  bond.mode = column(port, "bond_mode").as_string().value_or(bond.mode);
  bond.lacp = column(port, "lacp").as_string().value_or(bond.lacp);
  return bond;
}

ovsdb::Row bond_columns(const BondSpec& bond) {
  return {{"bond_mode", bond.mode}, {"lacp", bond.lacp}};
}

std::optional<int> managed_mtu(const Facts& facts, const HostName& host, const std::string& interface) {
  const ovsdb::Row* row = row_named(facts, host, interfaces_look(), interface);
  if (row == nullptr || column(*row, "external_ids").at(kKeysKey) != kMtuRequest) return std::nullopt;
  return static_cast<int>(column(*row, kMtuRequest).as_integer().value_or(0));
}

void add_mtu_seen(const Facts& facts, const HostName& host, const BridgeSpec& bridge, State& state) {
  std::set<int> values;
  std::vector<std::string> each;
  for (const std::string& name : interfaces_with_mtu(bridge)) {
    const int mtu = managed_mtu(facts, host, name).value_or(0);
    values.insert(mtu);
    each.push_back((mtu == 0 ? "unset" : std::to_string(mtu)) + " on " + name);
  }
  if (values.size() > 1)
    state["mtu"] = join(each, ", ");
  else if (*values.begin() != 0)
    state["mtu"] = std::int64_t{*values.begin()};
}

void set_mtu(const Facts& facts, const HostName& host, const BridgeSpec& bridge,
             ovsdb::Transaction& transaction) {
  const ovsdb::Value record = ovsdb::Value::string_map({{kKeysKey, kMtuRequest}});
  const ovsdb::Value mtu = bridge.mtu ? ovsdb::Value(*bridge.mtu) : ovsdb::Value::set({});
  for (const std::string& name : interfaces_with_mtu(bridge)) {
    if (!bridge.mtu && !managed_mtu(facts, host, name)) continue;
    // By name, because the same transaction may insert the row.
    const ovsdb::Where where{{"name", "==", name}};
    transaction.emplace_back(ovsdb::Update{"Interface", where, {{kMtuRequest, mtu}}});
    transaction.emplace_back(
        ovsdb::Mutate{"Interface", where, {{"external_ids", bridge.mtu ? "insert" : "delete", record}}});
  }
}

}  // namespace kiln::resources

#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/spec.h"
#include "model/state.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"

/// The bond and the MTU of a bridge (ovs-vswitchd.conf.db(5), Port and Interface).

namespace kiln::resources {

/// The Interface rows of a Port, by name. It is empty if the host's interfaces are not known.
std::map<std::string, Uuid> interfaces_of_port(const Facts& facts, const HostName& host,
                                               const ovsdb::Row& port);

/// The attributes `bond.interfaces`, `bond.mode` and `bond.lacp`.
void add_bond_attributes(const BondSpec& bond, State& state);
bool touches_bond(const Change& change);
/// The bond that a Port row is.
BondSpec read_bond(const Facts& facts, const HostName& host, const ovsdb::Row& port);
/// The columns of Port that set the bond's mode and LACP.
ovsdb::Row bond_columns(const BondSpec& bond);

/// The mtu_request that kiln has set on an interface. A key in its external_ids tells it from one that was
/// set by hand, which stays while the bridge has no `mtu`.
std::optional<int> managed_mtu(const Facts& facts, const HostName& host, const std::string& interface);
/// Adds the attribute `mtu`, if the bridge or one of its interfaces has a managed one.
void add_mtu_seen(const Facts& facts, const HostName& host, const BridgeSpec& bridge, State& state);
/// Appends the operations that set the bridge's `mtu` on all its interfaces, or clear the managed ones.
void set_mtu(const Facts& facts, const HostName& host, const BridgeSpec& bridge,
             ovsdb::Transaction& transaction);

}  // namespace kiln::resources

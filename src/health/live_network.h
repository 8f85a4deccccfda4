#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/diag.h"
#include "base/uuid.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "resources/context.h"
#include "resources/placement.h"

/// The chassis, gateways and port bindings of the running deployment, managed or not, as the facts show them.

namespace kiln::health {

/// The queries for this file. There are none unless the configuration needs their answers.
std::vector<Probe> live_network_probes(const Desired& desired, const resources::Placement& placement);
/// The part of them that shows where ports are bound.
std::vector<Probe> binding_probes();

/// The text in a column, or "".
std::string text_in(const ovsdb::Row& row, const char* name);
/// The value of a key in one of a configured row's maps, or "".
std::string configured_entry(const RowSpec& row, const char* map, const std::string& key);
/// The place of that key, or of the whole map if the key has none.
const Span& place_of_entry(const RowSpec& row, const std::string& map, const std::string& key);
/// All rows of the kind's table; none if they could not be read.
const ovsdb::Table& live_rows(const resources::Context& context, const RowKind& kind);
/// Null if the row is not written yet, or could not be read.
const ovsdb::Row* live_row(const resources::Context& context, const RowSpec& spec);
/// The configured row that has the ownership mark of this one, or null.
const RowSpec* spec_of(const resources::Context& context, const RowKind& kind, const ovsdb::Row& row);
/// The configured switch ports that have options. Most ports have none.
const std::vector<const RowSpec*>& ports_with_options(const resources::Context& context);

struct LiveChassis {
  std::string hostname;
  bool is_node = false;     ///< the configuration makes it a chassis
  bool registered = false;  ///< the southbound database is known to have it
  bool excused = false;     ///< it is a node that is in maintenance, leaving, paused or unreachable
  std::optional<std::set<std::string>> physnets;  ///< that it maps to a bridge; nothing if that is unknown
};
struct ChassisView {
  std::map<std::string, LiveChassis> by_name;
  bool complete = false;  ///< the southbound database was read, so there are no other chassis
};
const ChassisView& live_chassis(const resources::Context& context);

/// The chassis of every port that is bound, by port name. Nothing if the southbound database was not read.
using Bindings = std::optional<std::map<std::string, std::string>>;
const Bindings& live_bindings(const resources::Context& context);

/// A gateway router, or a distributed gateway port of a router.
struct LiveGateway {
  std::string router;
  std::string port;                     ///< "" for a gateway router
  const RowSpec* spec = nullptr;        ///< of that port or router; null if it is not configured
  bool managed = false;                 ///< the router has the mark of this deployment
  std::vector<std::string> candidates;  ///< chassis, by falling priority
  std::optional<std::string> active;    ///< "" if it is unbound; nothing if that is unknown

  /// "gateway port r1-outside of router r1" or "gateway router r1".
  std::string text() const;
};
/// Sorted by router and port. Disabled routers and ports are left out, as are routers without ports.
const std::vector<LiveGateway>& live_gateways(const resources::Context& context);

/// The chassis that the configuration gives to a router or a router port; none if it is no gateway.
std::vector<std::string> configured_candidates(const Desired& desired, const RowSpec& row);

}  // namespace kiln::health

#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "base/seams.h"
#include "model/id.h"
#include "resources/context.h"

/// The figures behind the verdicts of `kiln doctor`, taken from the same facts. Their number depends on the
/// nodes, but not on the size of the logical network. A figure that is unknown or does not apply is missing,
/// and a flag is true only if the facts confirm it.

namespace kiln::doctor {

/// Of an unreachable node, only `in_maintenance` is known.
struct NodeMeasurements {
  bool reachable = false;
  bool in_maintenance = false;
  std::map<std::string, bool> services_up;  ///< the services that the node should run
  std::optional<bool> northd_up;            ///< active or on standby
  std::optional<bool> northd_active;
  std::optional<bool> controller_connected;
  std::optional<std::int64_t> controller_lag;  ///< in `nb_cfg`
  std::optional<std::int64_t> active_gateways;
  /// By interface and configured peer. The peer of an unnumbered link is "".
  std::map<std::pair<std::string, std::string>, bool> bgp_sessions_up;
  std::optional<std::int64_t> advertised_routes;
  std::optional<std::int64_t> learned_routes;
};

struct MemberMeasurements {
  bool up = false;
  std::optional<bool> leader;
  std::optional<std::int64_t> lag;  ///< in log entries
};

struct DatabaseMeasurements {
  bool has_leader = false;
  std::optional<std::int64_t> term;
  std::map<std::string, MemberMeasurements> members;  ///< by node, or by remote for an external database
};

struct CertificateKey {
  HostName node;
  std::string name;
  bool served = false;  ///< presented by a server, as opposed to read from the file
  std::strong_ordering operator<=>(const CertificateKey&) const = default;
};

/// The number of objects in each state. It has every state, or none if there is no object.
using StateCounts = std::map<std::string, std::int64_t>;

struct Measurements {
  std::map<HostName, NodeMeasurements> nodes;
  std::map<std::string, DatabaseMeasurements> databases;
  std::optional<std::int64_t> northd_lag;  ///< in `nb_cfg`
  std::map<CertificateKey, TimePoint> certificate_expiry;
  StateCounts gateways;
  StateCounts vips;
  StateCounts backends;
};

Measurements take_measurements(const resources::Context& context, TimePoint now);

}  // namespace kiln::doctor

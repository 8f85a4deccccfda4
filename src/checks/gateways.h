#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "checks/adapt.h"
#include "ovsdb/value.h"

/// The chassis that the gateways in a northbound database can run on.

namespace kiln::checks {

/// An HA_Chassis or Gateway_Chassis row, or the chassis of a gateway router.
struct Candidate {
  std::string chassis;
  std::int64_t priority = 0;
  Uuid row = {};
};

/// The best candidate of a gateway among the chassis that stay up, and among those that --down stops.
struct Candidates {
  std::optional<Candidate> surviving = {};
  std::optional<Candidate> stopped = {};
  std::set<std::string> names = {};  ///< of all candidates

  /// True if the stopped candidate has the gateway until it stops.
  bool starts_on_stopped() const;
};

/// Ranks the members that the column `members` of `holder` refers to. `table` holds those members.
Candidates candidates_of(const ovsdb::Tables& tables, const ovsdb::Row& holder, const char* members,
                         const char* table, const Chassis& chassis);

/// A gateway router or distributed gateway port that has a stopped candidate.
struct AffectedGateway {
  Uuid router;
  std::string port;                   ///< "" for a gateway router
  std::vector<std::string> bindings;  ///< the logical ports that its chassis claims
  Candidates candidates;
};

std::vector<AffectedGateway> affected_gateways(const ovsdb::Tables& tables, const Chassis& chassis);

}  // namespace kiln::checks

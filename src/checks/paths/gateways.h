#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "checks/paths/network.h"
#include "checks/testbed/adapt.h"
#include "network/gateways.h"

/// The chassis that the gateways in a northbound database can run on.

namespace kiln::checks {

using network::Candidate;

/// The best candidate of a gateway among the chassis that stay up, and among those that --down stops.
struct Candidates {
  std::optional<Candidate> surviving = {};
  std::optional<Candidate> stopped = {};
  std::set<std::string> names = {};  ///< of all candidates

  /// True if the stopped candidate has the gateway until it stops.
  bool starts_on_stopped() const;
};

/// `ranked` has the preferred candidate first.
Candidates candidates_of(const std::vector<Candidate>& ranked, const Chassis& chassis);

/// The node that has the gateway after --down, or "".
std::string active_node(const network::Gateway& gateway, const Chassis& chassis);
/// The logical ports that the chassis of a gateway claims.
std::vector<std::string> bindings_of(const network::Gateway& gateway, const network::Model& model);
/// The physical networks over which other nodes send to this gateway port, if it has `redirect-type =
/// "bridged"`.
std::set<std::string> physnets_of_redirection(const network::Gateway& gateway, const Network& network);

/// A gateway router or distributed gateway port that has a stopped candidate.
struct AffectedGateway {
  Uuid router;
  std::string port;                   ///< "" for a gateway router
  std::vector<std::string> bindings;  ///< the logical ports that its chassis claims
  Candidates candidates;
};

std::vector<AffectedGateway> affected_gateways(const network::Model& model, const Chassis& chassis);

}  // namespace kiln::checks

#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "checks/paths/forwarding.h"
#include "checks/paths/rules.h"
#include "checks/probes/probe.h"
#include "match/expression.h"

namespace kiln::checks {

/// The lower of the two ports of DHCP or DHCPv6 if the service uses one of them, and otherwise 0. No variant
/// of a probe to such a service is sent from either port.
int dhcp_ports(const Service& service);

/// True if the rule tests a field that the sender chooses, as it appears in the request or in the reply.
bool tests_chosen_field(const Rule& rule, bool is_request);

/// Copies of a probe with other values in the header fields that the sender chooses.
struct Variation {
  std::vector<Probe> probes = {};
  const Rule* cause = nullptr;  ///< a rule that can treat them differently from the original
  std::string problem = {};     ///< why they do not cover all cases, or ""
};

/// Finds the rules that depend on more than the ends and the service of a probe.
class Variants {
 public:
  /// `forwarding` must outlive this object.
  explicit Variants(const Forwarding& forwarding);

  /// For a probe that was denied: each class of source port, DSCP, ECN, TTL, flow label and TCP flags.
  Variation of_denied(const Probe& probe, const Outcome& outcome);
  /// False if of_denied() has no variants for a request that does not arrive.
  bool may_vary(const Probe& probe) const;
  /// For a probe that was allowed: each class of ephemeral source ports.
  Variation of_allowed(const Probe& probe, const Outcome& outcome);
  /// The rules that may treat other protocols or ICMP types between the ends of a probe apart from its echo.
  std::vector<const Rule*> on_other_traffic(const Probe& probe) const;

 private:
  /// A rule with its comparisons of some fields.
  struct Dependency {
    const Rule* rule;
    std::vector<match::Leaf> leaves;
  };
  using Leaves = std::vector<const match::Leaf*>;
  /// The comparisons that a probe may meet, by the position of their field in the table of header fields.
  using Tests = std::map<std::size_t, Leaves>;

  const Rule* collect(const std::vector<Dependency>& dependencies, const Leg& ordinary, Leg varied,
                      bool is_request, Tests& tests) const;
  std::string fragment_problem(const Probe& probe, bool is_request) const;
  void multiply(const Probe& probe, const Outcome& outcome, const Tests& tests, Variation& variation);

  const Forwarding& forwarding_;
  const Rules& rules_;
  std::vector<Dependency> on_request_;
  std::vector<Dependency> on_reply_;
  std::vector<Dependency> on_ephemeral_request_;  ///< those that treat some ephemeral ports differently
  std::vector<Dependency> on_ephemeral_reply_;
  std::vector<const Rule*> on_fragments_;
  std::vector<const Rule*> on_other_protocols_;
  std::map<std::tuple<Leaves, int, int>, std::vector<int>> samples_;  ///< one value of each class
};

}  // namespace kiln::checks

#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "checks/probes/probe.h"
#include "checks/testbed/testbed.h"
#include "model/traffic.h"

/// Which traffic a network allows, and how that differs between two networks.

namespace kiln::checks {

/// Endpoints with a short name for people.
struct EndpointSet {
  std::vector<std::string> parts;    ///< whole groups and switches where possible: "@web", "db/*", "a/vm1"
  std::vector<std::string> members;  ///< ports, addresses and classes of outside addresses
  auto operator<=>(const EndpointSet&) const = default;
};

/// Connections from each of some endpoints to each of some others.
struct Flow {
  EndpointSet from;
  EndpointSet to;
  Protocol protocol = Protocol::icmp;
  std::vector<PortRange> ports = {};  ///< empty for ICMP
  std::vector<int> families = {};     ///< 4, 6 or both
  /// Which connections it is about if not all ordinary ones, or why they are undecided.
  std::string condition = {};

  /// "tcp/80,443", "all udp", or "tcp except 22".
  std::string service() const;
};

struct MatrixCell {
  std::vector<std::string> allowed;  ///< services; "(some)" marks one that not all members can use
  std::vector<std::string> newly_allowed;
  std::vector<std::string> newly_denied;
  bool tested = true;  ///< false if no probe goes from the one group to the other
};

/// Between port groups, the switches of ports that are in no group, and the outside.
struct Matrix {
  std::vector<std::string> names;
  std::vector<std::vector<MatrixCell>> cells;  ///< by source, then by target
};

struct Reachability {
  std::vector<Flow> newly_allowed;
  std::vector<Flow> newly_denied;
  std::vector<Flow> undecided;                   ///< kiln cannot tell whether these have changed
  std::vector<std::string> not_compared = {};    ///< changes whose effect the probes do not show
  std::vector<std::string> changed_checks = {};  ///< those whose result differs
  std::set<std::string> assumptions = {};        ///< of the probes through the new network; see Outcome
  std::size_t probes = 0;                        ///< on each network
  Matrix matrix = {};                            ///< empty unless asked for
};

class ComparisonPlan;

/// Compares two testbeds. Without `before`, there is only the matrix of `after`. They may be one testbed,
/// which has then not changed. `before` must not share its progress with `after`.
class Comparison {
 public:
  /// Starts no testbed, and fails if the comparison exceeds a limit.
  static Result<Comparison> prepare(Testbed* before, Testbed& after, bool with_matrix);
  using Work = std::function<Result<>()>;
  /// Each testbed has a thread, which first does its other work, if any.
  Result<Reachability> run(const Work& on_before = {}, const Work& on_after = {});

 private:
  Comparison(Testbed* before, Testbed& after, bool with_matrix)
      : before_(before), after_(&after), with_matrix_(with_matrix) {}

  Result<> make_plan();

  Testbed* before_;
  Testbed* after_;
  bool with_matrix_;
  std::shared_ptr<ComparisonPlan> plan_;
};

}  // namespace kiln::checks

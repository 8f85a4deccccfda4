#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "checks/explain.h"
#include "checks/probe.h"
#include "checks/rules.h"
#include "checks/traced_packet.h"

namespace kiln::checks {

/// Finds probes that match two ACLs of one priority with different effects. OVN may apply either of them, so
/// the result in the sandbox says nothing about the hosts.
class Overlaps {
 public:
  /// The rules must outlive this object.
  explicit Overlaps(const Rules& rules);

  /// Describes two such ACLs that may match the probe, or returns "". It sends no packets, and does not
  /// consider ACLs of a higher priority.
  std::string suspect(const Probe& probe, const Outcome& outcome) const;
  /// Traces the probe. If OVN applied one of two such ACLs, the verdict becomes `unknown`.
  Result<> judge(const Probe& probe, Outcome& outcome, Explainer& explainer) const;

 private:
  std::string conflict_at(const AclHit& hit) const;
  std::string describe(const Rule& one, const Rule& other, const char* verb, bool is_request) const;

  const Rules& rules_;
  /// By stage and priority; only the levels whose ACLs have different effects.
  std::map<std::pair<std::string, std::int64_t>, std::vector<const Rule*>> levels_;
};

}  // namespace kiln::checks

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "base/error.h"
#include "base/uuid.h"
#include "checks/packets/traced_packet.h"
#include "checks/paths/explain.h"
#include "checks/paths/resolution.h"
#include "checks/paths/rules.h"
#include "checks/probes/probe.h"

namespace kiln::checks {

/// Finds probes that match two ACLs or policies of one priority with different effects. OVN may apply either
/// of them, so the result in the sandbox says nothing about the hosts. At priority 0, one policy is OVN's
/// own.
class Overlaps {
 public:
  /// `forwarding` must outlive this object.
  explicit Overlaps(const Forwarding& forwarding);

  /// Describes two such ACLs that may match the probe or its address resolution, or returns "". It sends no
  /// packets. For the probe itself, it does not consider ACLs of a higher priority.
  std::string suspect(const Probe& probe, const Outcome& outcome) const;
  /// Traces the probe. If OVN applied one of two such ACLs, or address resolution depends on them, the
  /// verdict becomes `unknown`. Its cause is then `suspicion`, as for a probe that is not traced.
  Result<> judge(const Probe& probe, const std::string& suspicion, Outcome& outcome,
                 Explainer& explainer) const;

 private:
  std::string conflict_at(const AclHit& hit) const;
  const Rule* ignorable_on_way(const Probe& probe, const Outcome& outcome) const;
  const Rule* ignorable_at(const AclHit& hit) const;
  bool may_reach(const Rule& policy, const Packet& packet) const;
  std::string describe_ignorable(const Rule& policy, const char* packet) const;
  std::string conflict_in_resolution(const Probe& probe, const Outcome& outcome) const;
  std::string conflict_in(const Resolution& resolution) const;
  std::string conflict_in(const std::vector<const Rule*>& pipeline, const ResolutionPacket& sent) const;
  std::string describe(const Rule& one, const Rule& other, const char* verb, const char* packet) const;

  const Forwarding& forwarding_;
  const Rules& rules_;
  Resolutions resolutions_;
  /// By pipeline, tier and priority; only the levels whose ACLs have different effects.
  std::map<std::tuple<std::string, std::int64_t, std::int64_t>, std::vector<const Rule*>> levels_;
  std::vector<const Rule*> ignorable_;  ///< see Rule::may_be_ignored()
  mutable std::map<Resolution, std::string> conflicts_;
};

}  // namespace kiln::checks

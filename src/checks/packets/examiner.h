#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/error.h"
#include "checks/packets/prober.h"
#include "checks/paths/analysis.h"
#include "checks/paths/explain.h"
#include "checks/paths/forwarding.h"
#include "checks/placement/everywhere.h"
#include "checks/probes/overlaps.h"
#include "checks/probes/variants.h"
#include "checks/testbed/testbed.h"

namespace kiln::checks {

struct ProbeResult {
  Probe probe;
  Outcome outcome;
};

/// The result of a probe, and those of its copies with other values in the fields that a sender chooses.
struct Examination : ProbeResult {
  std::vector<ProbeResult> variants = {};
  std::string problem = {};  ///< why the variants do not cover all cases, or ""
};

/// Gives the verdicts of checks, traces and comparisons alike.
///
/// A denial has two witnesses. The packet did not arrive, and the rows, a refusal or a trace show why.
class Examiner {
 public:
  /// `analysis` is that of the testbed's network. It and `distinctions` must outlive this object.
  Examiner(Testbed& testbed, Analysis& analysis, const Distinctions& distinctions);

  /// A verdict holds in every placement of the ends.
  Result<std::vector<Outcome>> decide(const std::vector<Probe>& probes);
  /// `evasions` are further variants for the probes at these positions, if those are denied.
  Result<std::vector<Examination>> decide_with_variants(
      const std::vector<Probe>& probes, const std::map<std::size_t, std::vector<Probe>>& evasions);
  /// From now on, an undecided probe gets variants too. It fails a check anyway, but could hide a change.
  void vary_undecided_probes() { varies_undecided_ = true; }
  /// Sets `outcome.path`, unless it is set.
  Result<> explain(const Probe& probe, Outcome& outcome);

 private:
  Result<std::vector<Outcome>> decide_in_place(const std::vector<Probe>& probes);
  Result<> find_witness(const Probe& probe, Outcome& outcome);
  bool passes_lost_gateway(const Probe& probe) const;
  bool is_closed_for(Probe probe, const Sent& sent) const;

  Testbed& testbed_;
  const Forwarding& forwarding_;
  Prober prober_;
  Explainer explainer_;
  Everywhere everywhere_;
  Variants& variants_;
  const Overlaps& overlaps_;
  /// The pairs whose packets a trace has seen dropped for a reason that is the same for all services, in the
  /// present placement.
  std::set<std::tuple<End, End, Ip, std::size_t, std::optional<std::size_t>, Reached>> dead_ends_;
  std::map<std::string, std::size_t> overlaps_found_;  ///< by description
  bool varies_undecided_ = false;
};

}  // namespace kiln::checks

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
  /// `analysis` is that of the testbed's network, and must outlive this object.
  Examiner(Testbed& testbed, Analysis& analysis, std::vector<int> source_ports);

  Result<std::vector<Outcome>> decide(const std::vector<Probe>& probes);
  Result<std::vector<Examination>> decide_with_variants(const std::vector<Probe>& probes);
  /// Sets `outcome.path`, unless it is set.
  Result<> explain(const Probe& probe, Outcome& outcome);

 private:
  Result<> find_witness(const Probe& probe, Outcome& outcome);
  bool passes_lost_gateway(const Probe& probe) const;
  bool is_closed_for(Probe probe, const Sent& sent) const;

  Testbed& testbed_;
  const Forwarding& forwarding_;
  Prober prober_;
  Explainer explainer_;
  Variants& variants_;
  const Overlaps& overlaps_;
  /// The pairs whose packets a trace has seen dropped for a reason that is the same for all services.
  std::set<std::tuple<End, End, Ip, std::size_t, Reached>> dead_ends_;
  std::map<std::string, std::size_t> overlaps_found_;  ///< by description
};

}  // namespace kiln::checks

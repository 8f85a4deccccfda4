#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/diag.h"
#include "base/error.h"
#include "checks/packets/examiner.h"
#include "checks/probes/probe.h"
#include "checks/testbed/testbed.h"
#include "model/spec.h"
#include "model/traffic.h"

/// Runs checks on a testbed.

namespace kiln::checks {

struct CheckResult {
  TrafficSpec traffic;
  Span place;
  std::vector<ProbeResult> probes = {};
  std::uint64_t connections = 0;           ///< that the probes stand for
  std::vector<std::string> problems = {};  ///< why kiln cannot decide it
  std::vector<std::string> notes = {};
  std::set<std::string> ports =
      {};                   ///< the labels of the ports that it needs, with the backends that answered
  bool is_resolved = true;  ///< false if an endpoint names nothing

  bool is_expected(const ProbeResult& result) const {
    return result.outcome.verdict == (traffic.expects_allow() ? Verdict::allow : Verdict::deny);
  }
  std::size_t failures() const;
  bool passed() const { return problems.empty() && failures() == 0; }
  /// True if it fails, although no probe contradicts it.
  bool is_undecided() const;
};

/// Of the probes of one check that fail, this many get a path unless all are asked for.
inline constexpr std::size_t kExplainedFailures = 20;

/// A path takes much longer to find than a verdict.
inline constexpr std::size_t kFewProbes = 32;

enum class Explain { nothing, failures, all_if_few, all };

class CheckPlan;

/// Starts the testbed. `plan` is that of the checks and of `later`, and is made again if a sandbox has other
/// rows.
Result<std::vector<CheckResult>> run_checks(const std::vector<CheckSpec>& checks, Testbed& testbed,
                                            Explain explain, std::unique_ptr<CheckPlan> plan,
                                            const Network* later = nullptr);

/// A line for each check that passes on only one of two networks, unless its endpoints are new. `earlier` are
/// the results on the changed paths of `before`.
Result<std::vector<std::string>> changed_results(const std::vector<CheckSpec>& checks, Testbed& before,
                                                 std::vector<CheckResult> earlier,
                                                 const std::vector<CheckResult>& results);

/// Names the cause and the cure if a datagram has passed only because it is from port 53.
void explain_dns_exemption(const Testbed& testbed, const Forwarding& forwarding, ProbeResult& result);
/// A result with a proviso is undecided for a check that expects `allow`.
void judge_proviso(const TrafficSpec& traffic, Outcome& outcome);

/// "dropped by ACL db/deny-all (kiln.toml:31): drop, to-lport, priority 1000: …", or "" without a path.
std::string cause_text(const Outcome& outcome);
/// "dropped by ACL db/deny-all", or "" without a path.
std::string short_cause_text(const Outcome& outcome);
/// "allowed", or "denied: the request did not arrive".
std::string verdict_text(const Outcome& outcome);

/// The probe, its verdict and the cause in one line.
std::string result_line(const ProbeResult& result);

}  // namespace kiln::checks

#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "checks/probes/probe.h"
#include "model/spec.h"
#include "model/traffic.h"
#include "transport/transport.h"

/// Checks between workloads, with real sockets on the hosts.

namespace kiln::checks {

struct WorkloadCheck {
  std::vector<std::pair<const WorkloadSpec*, const WorkloadSpec*>> pairs;  ///< sources and targets
  std::vector<Service> services;
  bool expects_allow = true;
};

/// Returns nothing unless every endpoint is a workload, all addresses have one IP family, and the check is
/// small enough to try each connection.
std::optional<WorkloadCheck> between_workloads(const TrafficSpec& traffic, const Desired& desired);

struct WorkloadResult {
  std::vector<std::string> failures;
  bool is_disproved = false;  ///< a failure is more than a probe that could not be sent
  /// Why real packets cannot settle the check, or "". For example, another program uses the UDP port.
  std::string undecided;
};

/// Each target listens on the checked ports for the time of the check, unless another program already does.
Result<WorkloadResult> probe_workloads(const WorkloadCheck& check, transport::Transport& transport);

}  // namespace kiln::checks

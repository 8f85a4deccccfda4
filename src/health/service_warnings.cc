#include "health/service_warnings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "health/live_vips.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/spec.h"
#include "resources/context.h"
#include "resources/ids.h"
#include "resources/ovs/stopped_guests.h"

namespace kiln::health {
namespace {

using BackendState = LiveBackend::State;

Finding warning_about(const LiveVip& vip, std::string text, std::string fix) {
  return {{vip.row->kind->name, std::string(vip.row->marked_key())},
          kCluster,
          std::move(text),
          std::move(fix),
          Passing::by_hand,
          vip.row->place("vips." + vip.name)};
}

std::size_t count_backends(const LiveVip& vip, BackendState state) {
  return static_cast<std::size_t>(std::ranges::count(vip.backends, state, &LiveBackend::state));
}

Finding without_live_backend(const LiveVip& vip) {
  const std::string start = "VIP " + vip.name + " has no live backend: ";
  if (vip.backends.empty())
    return warning_about(vip, start + "its list of backends is empty", "add a backend, or remove the VIP");
  std::vector<std::string> parts;
  for (const auto& [state, words] : {std::pair(BackendState::offline, "offline"),
                                     std::pair(BackendState::down, "with a port that is down"),
                                     std::pair(BackendState::doubtful, "on a host that may be dead")})
    if (const std::size_t count = count_backends(vip, state); count > 0)
      parts.push_back(fmt::format("{} {}", count, words));
  return warning_about(vip, start + join(parts, ", "),
                       count_backends(vip, BackendState::offline) > 0
                           ? "start the service on a backend, and check that it listens on the backend's port"
                           : "start a backend");
}

/// These backends have the same state and cause.
Finding still_in_rotation(const LiveVip& vip, const std::vector<const LiveBackend*>& backends) {
  constexpr std::size_t kMostInCommand = 4;
  const LiveBackend& first = *backends.front();
  std::vector<std::string> addresses;
  std::vector<std::string> commands;
  for (const LiveBackend* backend : backends) {
    addresses.push_back(backend->address);
    if (backend->monitor)
      commands.push_back("set Service_Monitor " + backend->monitor->text() + " status=offline");
  }
  const char* const them = backends.size() == 1 ? "the backend" : "the backends";
  std::string fix = fmt::format(
      "{}, or remove {} from `vips` and apply",
      first.state == BackendState::down ? fmt::format("start {}", them) : std::string("repair the host"),
      them);
  if (!commands.empty() && commands.size() <= kMostInCommand)
    fix += "; to stop the connections until the next health check, run `ovn-sbctl " + join(commands, " -- ") +
           '`';
  return warning_about(vip,
                       fmt::format("VIP {} still sends connections to {}, although {}", vip.name,
                                   names_in_short(std::move(addresses)), first.cause),
                       std::move(fix));
}

}  // namespace

std::vector<Finding> vip_warnings(const std::vector<LiveVip>& vips) {
  std::vector<Finding> warnings;
  for (const LiveVip& vip : vips) {
    const bool may_work =
        count_backends(vip, BackendState::online) + count_backends(vip, BackendState::untested) > 0;
    if (!may_work) warnings.push_back(without_live_backend(vip));
    std::map<std::string, std::vector<const LiveBackend*>> by_cause;
    for (const LiveBackend& backend : vip.backends)
      if (backend.state == BackendState::doubtful || (may_work && backend.state == BackendState::down))
        by_cause[backend.cause].push_back(&backend);
    for (const auto& [cause, backends] : by_cause) warnings.push_back(still_in_rotation(vip, backends));
  }
  return warnings;
}

std::vector<Finding> guest_warnings(const resources::Context& context) {
  std::vector<Finding> warnings;
  for (const auto& [name, why] : resources::stopped_guests(context.desired, context.facts)) {
    const WorkloadSpec& workload = context.desired.workloads.at(name);
    warnings.push_back({resources::workload_id(name), workload.node,
                        fmt::format("workload {} is down: {}", name, why),
                        "start the guest and bring its interface up, or correct `attach`; if it stays down, "
                        "run `kiln apply`",
                        Passing::by_hand, workload.places.at("attach")});
  }
  return warnings;
}

}  // namespace kiln::health

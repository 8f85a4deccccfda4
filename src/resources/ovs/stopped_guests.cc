#include "resources/ovs/stopped_guests.h"

#include <string>

#include "model/fact.h"
#include "model/look.h"
#include "model/spec.h"
#include "resources/ovs/rows.h"

namespace kiln::resources {
namespace {

/// What is wrong with the attached interface, or "".
std::string state_of_attached(const WorkloadSpec& workload, const Desired& desired, const Facts& facts) {
  const auto* host = facts.seen<HostSeen>(workload.node, HostLook{});
  if (host == nullptr) return "";
  const LinkSeen* link = host->find_link(workload.attach);
  if (link == nullptr) return "does not exist";
  if (!link->up) return "is down";
  if (!link->carrier) return "has no carrier";  // a persistent tap that no VM has opened
  const auto* rows = facts.seen<RowsSeen>(workload.node, interfaces_look());
  const auto node = desired.nodes.find(workload.node);
  const bool is_unread =
      node != desired.nodes.end() && node->second.integration_datapath() == "netdev" && !link->promiscuous;
  return is_unread || (rows != nullptr && !rows->names().contains(workload.attach))
             ? "is not connected to Open vSwitch"
             : "";
}

}  // namespace

bool lacks_attached_interface(const WorkloadSpec& workload, const Facts& facts) {
  if (workload.has_namespace()) return false;
  const auto* host = facts.seen<HostSeen>(workload.node, HostLook{});
  return host != nullptr && host->find_link(workload.attach) == nullptr;
}

StoppedGuests stopped_guests(const Desired& desired, const Facts& facts) {
  StoppedGuests stopped;
  for (const auto& [name, workload] : desired.workloads)
    if (!workload.has_namespace())
      if (const std::string state = state_of_attached(workload, desired, facts); !state.empty())
        stopped[name] = "interface " + workload.attach + ' ' + state + " on " + workload.node;
  return stopped;
}

}  // namespace kiln::resources

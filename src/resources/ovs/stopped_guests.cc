#include "resources/ovs/stopped_guests.h"

#include <string>

#include "model/fact.h"
#include "model/id.h"
#include "model/libvirt_links.h"
#include "model/look.h"
#include "model/spec.h"
#include "ovsdb/operation.h"
#include "ovsdb/value.h"
#include "resources/ovs/rows.h"

namespace kiln::resources {
namespace {

constexpr const char* kAttachmentKeyPrefix = "kiln-attached-";
constexpr const char* kAttachmentFormat = "1";  ///< the value of such a key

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

bool is_attachment_recorded(const Facts& facts, const HostName& node, const std::string& link) {
  const ovsdb::Row* bridge = row_named(facts, node, bridges_look(), kIntegrationBridge);
  return bridge != nullptr && column(*bridge, "external_ids").at(kAttachmentKeyPrefix + link).has_value();
}

ovsdb::Mutate record_attachment(const std::string& link) {
  const ovsdb::Value record = ovsdb::Value::string_map({{kAttachmentKeyPrefix + link, kAttachmentFormat}});
  return {"Bridge", {{"name", "==", kIntegrationBridge}}, {{"external_ids", "insert", record}}};
}

ovsdb::Mutate forget_attachment(const std::string& link) {
  const ovsdb::Value key(kAttachmentKeyPrefix + link);
  return {"Bridge", {{"name", "==", kIntegrationBridge}}, {{"external_ids", "delete", key}}};
}

StoppedGuests stopped_guests(const Desired& desired, const Facts& facts) {
  StoppedGuests stopped;
  for (const auto& [name, workload] : desired.workloads)
    if (!workload.has_namespace())
      if (const std::string state = state_of_attached(workload, desired, facts); !state.empty())
        stopped[name] = "interface " + workload.attach + ' ' + state + " on " + workload.node;
  return stopped;
}

bool may_add_in_advance(const Facts& facts, const HostName& host, const std::string& link) {
  return !is_attachment_recorded(facts, host, link) && !is_reserved_by_libvirt(link);
}

}  // namespace kiln::resources

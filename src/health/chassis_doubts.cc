#include "health/chassis_doubts.h"

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/seams.h"
#include "base/text.h"
#include "health/works.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "resources/context.h"
#include "resources/daemon_status.h"
#include "resources/ovs/unwanted_bridge.h"
#include "resources/ovs/unwanted_chassis.h"

namespace kiln::health {
namespace {

/// A working chassis has processed a change by then.
constexpr Duration kProcessingTime = std::chrono::seconds(10);

std::string doubt_about_node(const Facts& facts, const HostName& node) {
  if (facts.unknown(node, HostLook{})) return node + " is unreachable";
  for (const std::string unit : {resources::kControllerUnit, resources::kSwitchUnit})
    if (facts.seen(node, UnitLook{unit}) && !resources::is_active(facts, node, unit))
      return fmt::format("{} is not running on {}", unit, node);
  const auto* connection = facts.seen<TextSeen>(node, resources::connection_status_look());
  if (facts.unknown(node, resources::connection_status_look()) ||
      (connection != nullptr && trim(connection->text) != "connected"))
    return "ovn-controller on " + node + " is not connected";
  return "";
}

std::string doubt_about_sequence(const Facts& facts, const std::string& chassis, TimePoint now) {
  const auto* rows = facts.seen<RowsSeen>(kCluster, chassis_sequence_look());
  const std::optional<std::int64_t> reached = rows == nullptr ? std::nullopt : reached_by(*rows, chassis);
  const std::int64_t asked =
      sequence_of(facts.seen<RowsSeen>(kCluster, southbound_sequence_look()), "nb_cfg");
  if (!reached || *reached >= asked) return "";
  // Only the latest request has a time. If a client makes many, that one is always recent.
  constexpr std::int64_t kMostInFlight = 3;
  const Duration asked_at{
      sequence_of(facts.seen<RowsSeen>(kCluster, sequence_time_look()), "sb_cfg_timestamp")};
  if (asked - *reached <= kMostInFlight && now.time_since_epoch() - asked_at < kProcessingTime) return "";
  return fmt::format("chassis {} has stopped processing changes (nb_cfg {} of {})", chassis, *reached, asked);
}

}  // namespace

RowsLook sequence_time_look() {
  return {Database::northbound, "NB_Global", {"sb_cfg_timestamp"}};
}

std::vector<Probe> chassis_doubt_probes() {
  return {{kCluster, southbound_sequence_look()},
          {kCluster, chassis_sequence_look()},
          {kCluster, sequence_time_look()}};
}

std::string doubt_about_chassis(const resources::Context& context, const std::string& chassis,
                                TimePoint now) {
  const std::string doubt =
      context.desired.nodes.contains(chassis) ? doubt_about_node(context.facts, chassis) : "";
  return doubt.empty() ? doubt_about_sequence(context.facts, chassis, now) : doubt;
}

}  // namespace kiln::health

#include <algorithm>

#include "health/works.h"
#include "health/works_parts.h"
#include "resources/central/central.h"
#include "resources/daemon_status.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/ovs/unwanted_chassis.h"

// How far OVN is with what the northbound holds (ovn-nb(5), NB_Global, nb_cfg). Nobody of kiln's raises a
// number to look: what others have raised tells.

namespace kiln::health {

using namespace resources;

namespace {

/// The central whose ovn-northd is active, if there is one.
HostName active_northd(const Context& context) {
  for (const HostName& name : context.placement.centrals) {
    const auto* seen = context.facts.seen<TextSeen>(name, northd_status_look());
    if (seen && northd_status(*seen) == "active") return name;
  }
  return {};
}

bool told(const std::vector<Finding>& troubles, const std::string& kind, const HostName& host) {
  return std::ranges::any_of(troubles, [&](const Finding& trouble) {
    return trouble.resource.kind == kind && (host.empty() || trouble.host == host);
  });
}

void add_external_northd_trouble(const Context& context, std::vector<Finding>& troubles) {
  const auto* northbound = context.facts.seen<RowsSeen>(kCluster, northbound_sequence_look());
  const std::int64_t written = sequence_of(northbound, "nb_cfg");
  const std::int64_t processed = sequence_of(northbound, "sb_cfg");
  if (processed >= written || never_had_northd(context.facts)) return;
  troubles.push_back({northd_id("external"), kCluster,
                      "ovn-northd has not processed the latest changes in OVN_Northbound: it is at nb_cfg " +
                          std::to_string(processed) + " of " + std::to_string(written),
                      "check that ovn-northd runs and is connected to both databases", Passing::after_steps});
}

}  // namespace

bool never_had_northd(const Facts& facts) {
  const auto* global = facts.seen<RowsSeen>(kCluster, resources::global_options_look());
  return global && std::ranges::none_of(global->rows(), [](const auto& row) {
           return column(row.second, "options").find("northd_internal_version") != nullptr;
         });
}

std::int64_t sequence_of(const RowsSeen* rows, const std::string& name) {
  if (!rows || rows->rows().empty()) return 0;
  return column(rows->rows().begin()->second, name).as_integer().value_or(0);
}

std::optional<std::int64_t> reached_by(const RowsSeen& chassis, const HostName& name) {
  const auto named = chassis.names().find(name);
  if (named == chassis.names().end()) return std::nullopt;
  return column(chassis.rows().at(named->second), "nb_cfg").as_integer().value_or(0);
}

std::vector<const NodeSpec*> chassis_at_work(const Context& context) {
  std::vector<const NodeSpec*> at_work;
  for (const NodeSpec* node : context.nodes_with("chassis"))
    if (node->stays() && !node->drained() && is_active(context.facts, node->name, kControllerUnit))
      at_work.push_back(node);
  return at_work;
}

void add_sequence_troubles(const Context& context, std::vector<Finding>& troubles) {
  if (context.desired.connects_directly()) add_external_northd_trouble(context, troubles);
  if (context.desired.has_external_databases()) return;
  const Facts& facts = context.facts;
  const auto* northbound = facts.seen<RowsSeen>(kCluster, northbound_sequence_look());
  const HostName northd = active_northd(context);
  const std::int64_t written = sequence_of(northbound, "nb_cfg");
  const std::int64_t taken_up = sequence_of(northbound, "sb_cfg");
  if (northbound && !northd.empty() && taken_up < written && !told(troubles, kNorthdKind, ""))
    troubles.push_back(
        {northd_id(northd), northd,
         "ovn-northd has not processed the latest changes in OVN_Northbound: it is at nb_cfg " +
             std::to_string(taken_up) + " of " + std::to_string(written),
         "check `journalctl -u ovn-northd` on that node; if it hangs, run `systemctl restart ovn-northd`"});
  const auto* southbound = facts.seen<RowsSeen>(kCluster, southbound_sequence_look());
  const auto* chassis = facts.seen<RowsSeen>(kCluster, chassis_sequence_look());
  if (!southbound || !chassis) return;
  const std::int64_t asked = sequence_of(southbound, "nb_cfg");
  for (const NodeSpec* node : chassis_at_work(context)) {
    const std::optional<std::int64_t> reached = reached_by(*chassis, node->name);
    if (reached && *reached < asked && !told(troubles, kChassisKind, node->name))
      troubles.push_back({chassis_id(node->name), node->name,
                          "ovn-controller lags behind OVN_Southbound by " + std::to_string(asked - *reached) +
                              " (nb_cfg " + std::to_string(*reached) + " of " + std::to_string(asked) +
                              "), so its flows are out of date",
                          "check `journalctl -u ovn-controller` on that node; if it hangs, run `systemctl "
                          "restart ovn-controller`"});
  }
}

}  // namespace kiln::health

#include "engine/checking/live_rows.h"

#include <array>
#include <variant>
#include <vector>

#include "base/text.h"
#include "engine/engine.h"
#include "engine/observation/cluster.h"
#include "resources/nb/global_options.h"
#include "rows/global_marks.h"

namespace kiln::engine {
namespace {

/// All northbound tables up to OVN 26.03, except Connection and SSL.
constexpr std::array kLogicalTables{"ACL",
                                    "Address_Set",
                                    "BFD",
                                    "Chassis_Template_Var",
                                    "Copp",
                                    "DHCP_Options",
                                    "DHCP_Relay",
                                    "DNS",
                                    "Forwarding_Group",
                                    "Gateway_Chassis",
                                    "HA_Chassis",
                                    "HA_Chassis_Group",
                                    "Load_Balancer",
                                    "Load_Balancer_Group",
                                    "Load_Balancer_Health_Check",
                                    "Logical_Router",
                                    "Logical_Router_Policy",
                                    "Logical_Router_Port",
                                    "Logical_Router_Static_Route",
                                    "Logical_Switch",
                                    "Logical_Switch_Port",
                                    "Logical_Switch_Port_Health_Check",
                                    "Meter",
                                    "Meter_Band",
                                    "Mirror",
                                    "Mirror_Rule",
                                    "NAT",
                                    "NB_Global",
                                    "Network_Function",
                                    "Network_Function_Group",
                                    "Network_Function_Health_Check",
                                    "Port_Group",
                                    "QoS",
                                    "Sample",
                                    "Sample_Collector",
                                    "Sampling_App",
                                    "Static_MAC_Binding"};

}  // namespace

Result<LiveRows> read_live_rows(const Desired& desired, Seams& seams, const Limits& limits) {
  std::vector<Look> looks;
  looks.reserve(kLogicalTables.size());
  for (const char* const table : kLogicalTables)
    looks.emplace_back(RowsLook{Database::northbound, table, {}});
  const Facts facts =
      Cluster(desired, seams.transport, limits.look_timeout).look(Database::northbound, looks);
  LiveRows live;
  for (const Look& look : looks) {
    if (const auto why = facts.cause(kCluster, look))
      return fail(ErrorCode::unreachable, "cannot read the northbound database: " + *why);
    const auto* const seen = facts.seen<RowsSeen>(kCluster, look);
    live.tables[std::get<RowsLook>(look).table] = seen == nullptr ? ovsdb::Table() : seen->rows();
  }
  // For example "25.03.0-20.41.0-79.8".
  for (const auto& [uuid, row] : live.tables["NB_Global"])
    if (const auto parts =
            split(ovsdb::column(row, "options").at("northd_internal_version").value_or(""), '.');
        parts.size() > 2)
      live.release = parts[0] + '.' + parts[1];
  return live;
}

bool is_mark_key(const std::string& key, const std::string& value) {
  return key.starts_with(resources::kOptionListPrefix) ||
         !rows::only_global_marks(ovsdb::Value::string_map({{key, value}})).empty();
}

}  // namespace kiln::engine

#include "engine/checking/live_rows.h"

#include <variant>
#include <vector>

#include "base/text.h"
#include "engine/engine.h"
#include "engine/observation/cluster.h"
#include "resources/nb/global_options.h"
#include "rows/global_marks.h"

namespace kiln::engine {
namespace {

ovsdb::Tables read_southbound(Cluster& cluster) {
  const std::vector<Look> looks{
      RowsLook{Database::southbound, "Chassis", {"name", "hostname", "encaps", "other_config"}},
      RowsLook{Database::southbound, "Encap", {"type"}},
      RowsLook{
          Database::southbound, "Service_Monitor", {"ip", "logical_port", "port", "protocol", "status"}}};
  const Facts facts = cluster.look(Database::southbound, looks);
  ovsdb::Tables tables;
  for (const Look& look : looks)
    if (const auto* const seen = facts.seen<RowsSeen>(kCluster, look))
      tables[std::get<RowsLook>(look).table] = seen->rows();
  return tables;
}

}  // namespace

Result<LiveRows> read_live_rows(const Desired& desired, Seams& seams, const Limits& limits) {
  std::vector<Look> looks;
  looks.reserve(kLogicalTables.size());
  for (const auto& [table, is_local] : kLogicalTables)
    looks.emplace_back(RowsLook{Database::northbound, std::string(table), {}});
  Cluster cluster(desired, seams.transport, limits.look_timeout);
  const Facts facts = cluster.look(Database::northbound, looks);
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
  live.southbound = read_southbound(cluster);
  return live;
}

bool is_mark_key(const std::string& key, const std::string& value) {
  return key.starts_with(resources::kOptionListPrefix) ||
         !rows::only_global_marks(ovsdb::Value::string_map({{key, value}})).empty();
}

}  // namespace kiln::engine

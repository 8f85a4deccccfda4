#include "checks/load_rows.h"

#include <fmt/format.h>

#include <array>
#include <atomic>
#include <chrono>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "base/text.h"
#include "checks/network.h"
#include "config/checks/remotes.h"
#include "engine/credentials/authority_store.h"
#include "engine/engine.h"
#include "engine/observation/cluster.h"
#include "model/event.h"
#include "model/row.h"
#include "model/run_input.h"
#include "resources/nb/global_options.h"
#include "rows/global_marks.h"
#include "transport/ssh_transport.h"

namespace kiln::checks {
namespace {

constexpr Duration kLoadTimeout = std::chrono::minutes(10);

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

class NoEvents : public Events {
 public:
  void announce(const Event& /*event*/) override {}
};

/// Mirrors would make the sandbox's switch open tunnels, and `up` and `status` are set by the daemons.
bool is_copied(const std::string& table, const std::string& column) {
  return !table.starts_with("Mirror") && column != "mirror_rules" && column != "up" && column != "status" &&
         !column.starts_with('_');
}

/// The keys of NB_Global.external_ids that say which rows and options are managed.
ovsdb::Value marks_in_global(const ovsdb::Row& global) {
  const ovsdb::Value& ids = ovsdb::column(global, "external_ids");
  TextMap marks = rows::only_global_marks(ids).as_string_map();
  for (const auto& [key, value] : ids.as_string_map())
    if (key.starts_with(resources::kOptionListPrefix)) marks.emplace(key, value);
  return ovsdb::Value::strings(marks);
}

}  // namespace

Result<std::vector<health::RejectedRow>> apply_rows(const Desired& desired, const sandbox::Sandbox& sandbox) {
  const RunInput local(config::for_sandbox(desired, sandbox.directory, sandbox.remote(Database::northbound),
                                           sandbox.remote(Database::southbound)));
  SystemFileIo files;
  SystemRandom random;
  const SystemClock clock;
  NoEvents events;
  engine::AuthorityStore unused_signer(local.ca, files, random, clock);
  const auto transport = transport::make_transport(local, unused_signer, files, clock, random);
  engine::Seams seams{*transport, clock, random, events};
  const engine::Limits limits{.look_timeout = kLoadTimeout};
  KILN_TRY_ASSIGN(const engine::Planned planned, engine::plan(local, seams, limits));
  std::vector<health::RejectedRow> refused;
  for (const Diag& diag : planned.diags.all())
    if (diag.severity == Severity::error) refused.push_back({{}, diag.span, diag.message, diag.help});
  for (const Change& change : planned.plan.changes)
    if (change.verb == Verb::defer && !change.waits)
      refused.push_back(
          {change.id, change.span, change.why, "correct the row, or select another release with --ovn"});
  const std::atomic<bool> interrupted{false};
  const Report report = engine::execute(planned.plan, planned.desired, seams, limits, nullptr, interrupted);
  for (const StepReport& step : report.steps)
    if (step.status == StepStatus::failed && refused.empty())
      return fail(ErrorCode::failed,
                  "the sandbox's northbound database refused the step \"" + step.title + "\": " + step.text);
  return refused;
}

Result<LiveRows> read_live_rows(const Desired& desired, engine::Seams& seams, const engine::Limits& limits) {
  std::vector<Look> looks;
  for (const char* const table : kLogicalTables)
    looks.emplace_back(RowsLook{Database::northbound, table, {}});
  const Facts facts =
      engine::Cluster(desired, seams.transport, limits.look_timeout).look(Database::northbound, looks);
  LiveRows live;
  for (const Look& look : looks) {
    if (const auto why = facts.cause(kCluster, look))
      return fail(ErrorCode::unreachable, "cannot read the northbound database: " + *why);
    if (const auto* const seen = facts.seen<RowsSeen>(kCluster, look))
      live.tables[std::get<RowsLook>(look).table] = seen->rows();
  }
  // For example "25.03.0-20.41.0-79.8".
  for (const auto& [uuid, row] : table_in(live.tables, "NB_Global"))
    if (const auto parts = split(option_in(row, "northd_internal_version"), '.'); parts.size() > 2)
      live.release = parts[0] + '.' + parts[1];
  return live;
}

Result<> copy_rows(const LiveRows& live, ovsdb::Client& northbound, const std::string& version) {
  KILN_TRY_ASSIGN(const ovsdb::Schema schema, northbound.get_schema("OVN_Northbound", kLoadTimeout));
  ovsdb::Transaction inserts;
  for (const auto& [name, table] : live.tables)
    for (const auto& [uuid, row] : table) {
      if (name == "NB_Global") {
        inserts.emplace_back(ovsdb::Update{
            name, {}, {{"options", ovsdb::Value::strings(ovsdb::column(row, "options").as_string_map())}}});
        inserts.emplace_back(ovsdb::Mutate{name, {}, {{"external_ids", "insert", marks_in_global(row)}}});
        continue;
      }
      ovsdb::Row copy;
      for (const auto& [column, value] : row) {
        if (!is_copied(name, column) || value.empty()) continue;
        if (!schema.tables.contains(name) || !schema.tables.at(name).contains(column))
          return fail(ErrorCode::failed,
                      fmt::format("the deployment uses {}.{}, which the sandbox's OVN {} lacks: run `kiln "
                                  "sandbox fetch --ovn {}`",
                                  name, column, version, live.release.empty() ? "RELEASE" : live.release));
        copy[column] = value;
      }
      if (is_copied(name, "")) inserts.emplace_back(ovsdb::Insert{name, std::move(copy), uuid, ""});
    }
  if (!inserts.empty()) KILN_TRY(northbound.transact("OVN_Northbound", inserts, kLoadTimeout));
  return {};
}

}  // namespace kiln::checks

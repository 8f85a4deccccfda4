#include "engine/backup/restore.h"

#include "base/version.h"
#include "engine/observation/cluster.h"
#include "health/works.h"
#include "planner/draft.h"
#include "planner/restore_api.h"
#include "planner/restore_owned.h"
#include "resources/daemon_status.h"
#include "resources/provider/published_settings.h"

// A restore writes the differences with their original UUIDs. `ovsdb-client restore` would give every row a
// new UUID, and OVN would then recreate every port.

namespace kiln::engine {
namespace {

/// One transaction with many rows takes ovsdb-server its time.
constexpr Duration kDeadline{10 * 60 * 1000};

/// The advice for a backup whose copy of `unusable` cannot be restored.
std::string northbound_only_advice(const Backup& backup, Database unusable) {
  if (unusable != Database::southbound || !backup.find(Database::northbound)) return "";
  return "; pass `--db nb` to restore only the northbound database, from which OVN recomputes the southbound "
         "database";
}

Result<ovsdb::Standalone> read_rows(const Backup& backup, Database database, const FileIo& files) {
  const BackedUp* const copy = backup.find(database);
  const std::string name(schema_name(database));
  if (!copy)
    return fail(ErrorCode::not_found, '`' + backup.folder + "` has no backup of " + name +
                                          northbound_only_advice(backup, database));
  auto rows = read_backup_rows(backup, *copy, files);
  if (!rows) return fail(std::move(rows).error(), '`' + backup.path_of(*copy) + '`');
  if (rows->name != name)
    return fail(ErrorCode::malformed, '`' + backup.path_of(*copy) + "` is a backup of " + rows->name);
  return rows;
}

/// The schema that the members serve now.
Result<std::string> running_version(Database database, Cluster& cluster, Seams& seams, const Limits& limits) {
  const Members members = cluster.find(database);
  return on_leader(members, [&](const HostName& host) -> Result<std::string> {
    const Facts facts = seams.transport.look(host, {DatabaseLook{database}}, limits.look_timeout);
    const auto* status = facts.seen<DatabaseSeen>(host, DatabaseLook{database});
    if (status && !status->schema_version.empty()) return status->schema_version;
    return fail(ErrorCode::unreachable,
                "no member of " + std::string(schema_name(database)) + " is available");
  });
}

Result<ovsdb::Tables> rows_now(Database database, const ovsdb::Standalone& backup, Cluster& cluster) {
  std::vector<Look> looks;
  for (const auto& [table, defaults] : backup.defaults) {
    RowsLook look{database, table, {}};
    for (const auto& [column, value] : defaults) look.columns.push_back(column);
    looks.emplace_back(std::move(look));
  }
  const Facts facts = cluster.look(database, looks);
  ovsdb::Tables tables;
  for (const Look& look : looks) {
    const auto* seen = facts.seen<RowsSeen>(kCluster, look);
    if (!seen)
      return fail(ErrorCode::unreachable,
                  facts.unknown(kCluster, look)
                      .value_or("there is no " + std::string(schema_name(database)) + " to restore into"));
    const std::string& table = std::get<RowsLook>(look).table;
    for (const auto& [uuid, row] : seen->rows())
      tables[table][uuid] = ovsdb::without_defaults(row, backup.defaults.at(table));
  }
  return tables;
}

Result<planner::Restore> restore_shared(const Desired& desired, const ovsdb::Standalone& then,
                                        const ovsdb::Tables& now) {
  return desired.provider.is_configured()
             ? planner::restore_owned_and_api_rows(desired.cluster.name, then, now)
             : planner::restore_owned_rows(desired.cluster.name, then, now);
}

/// The provider's servers replace the keys of [provider] in settings that seem to be another server's. They
/// keep what those say of the switches.
void leave_keys_to_servers(ovsdb::Tables& then, const ovsdb::Tables& now) {
  using resources::PublishedSettings;
  const Uuid uuid = PublishedSettings::row_uuid();
  if (!then.contains("DNS") || !then["DNS"].contains(uuid)) return;
  ovsdb::Row& row = then["DNS"][uuid];
  std::optional<PublishedSettings> settings = PublishedSettings::read(&row);
  const bool has_row = now.contains("DNS") && now.at("DNS").contains(uuid);
  if (!settings || (has_row && column(now.at("DNS").at(uuid), "external_ids") == column(row, "external_ids")))
    return;
  settings->is_from_server = true;
  row["external_ids"] = std::get<ovsdb::Update>(settings->write(&row)).row.at("external_ids");
}

Step rows_step(Database database, ovsdb::Transaction transaction) {
  Step step = planner::draft_step("restore/" + std::string(short_name(database)) + ":rows", kCluster,
                                  "restore the rows of " + std::string(schema_name(database)),
                                  "the current rows differ from the backup", Risk::data_plane);
  step.actions.push_back(Transact{database, std::move(transaction)});
  step.irreversible = true;
  step.deadline = kDeadline;
  return step;
}

/// ovn-northd may keep what it has computed for rows that others have changed under it (ovn-northd(8),
/// inc-engine/recompute).
void add_recompute(const Desired& desired, const std::string& after, Seams& seams, const Limits& limits,
                   std::vector<Step>& steps) {
  const AppctlLook status = resources::northd_status_look();
  for (const HostName& host : possible_centrals(desired)) {
    const Facts facts = seams.transport.look(host, {status}, limits.look_timeout);
    if (!facts.seen(host, status)) continue;
    Step step = planner::draft_step("restore/sb:recompute-" + host, host,
                                    "make ovn-northd recompute the southbound database",
                                    "the southbound rows were restored from the backup", Risk::control_plane);
    step.actions.push_back(Appctl{"ovn-northd", {"inc-engine/recompute"}});
    step.needs.push_back({after, "the rows must be restored first"});
    steps.push_back(std::move(step));
  }
}

}  // namespace

std::string why_not_convertible(const std::string& backup_version, const std::string& running_version) {
  const std::vector<int> then = version_numbers(backup_version);
  const std::vector<int> now = version_numbers(running_version);
  if (then.empty() || now.empty() || then.front() != now.front())
    return "the backup has schema " + backup_version + " and the running database has schema " +
           running_version + ": the rows cannot be converted between them";
  if (then > now)
    return "the backup's schema " + backup_version + " is newer than the running " + running_version +
           ": upgrade OVN first, or use an older backup";
  return "";
}

Result<RestorePlan> plan_restore(const Desired& desired, const Backup& backup,
                                 const std::vector<Database>& databases, const FileIo& files, Seams& seams,
                                 const Limits& limits) {
  Cluster cluster(desired, seams.transport, limits.look_timeout);
  RestorePlan restore;
  for (const Database database : databases) {
    KILN_TRY_ASSIGN(ovsdb::Standalone then, read_rows(backup, database, files));
    KILN_TRY_ASSIGN(const std::string version, running_version(database, cluster, seams, limits));
    if (const std::string why = why_not_convertible(then.version, version); !why.empty())
      return fail(ErrorCode::precondition,
                  std::string(schema_name(database)) + ": " + why + northbound_only_advice(backup, database));
    KILN_TRY_ASSIGN(const ovsdb::Tables now, rows_now(database, then, cluster));
    leave_keys_to_servers(then.rows, now);
    KILN_TRY_ASSIGN(planner::Restore differs, desired.connects_directly()
                                                  ? restore_shared(desired, then, now)
                                                  : planner::restore_rows(database, then, now));
    if (const auto ports = then.rows.find("Logical_Switch_Port"); ports != then.rows.end())
      for (const auto& [uuid, row] : ports->second) restore.ports.insert(text_in(row, "name"));
    if (differs.transaction.empty()) continue;
    restore.tables[database] = std::move(differs.tables);
    Step step = rows_step(database, std::move(differs.transaction));
    // What ovn-northd makes of the northbound's rows is then replaced by what it made of them at the time.
    for (const Step& before : restore.plan.steps)
      step.needs.push_back({before.id, "the southbound database is derived from the northbound database"});
    const std::string id = step.id;
    restore.plan.steps.push_back(std::move(step));
    if (database == Database::southbound) add_recompute(desired, id, seams, limits, restore.plan.steps);
  }
  planner::finish_draft(restore.plan, desired.cluster.name);
  return restore;
}

}  // namespace kiln::engine

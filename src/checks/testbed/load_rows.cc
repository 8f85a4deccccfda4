#include "checks/testbed/load_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/error.h"
#include "base/seams.h"
#include "catalog/catalog.h"
#include "checks/paths/network.h"
#include "config/checks/remotes.h"
#include "engine/credentials/authority_store.h"
#include "engine/engine.h"
#include "model/event.h"
#include "model/row.h"
#include "model/run_input.h"
#include "planner/undo/undo.h"
#include "transport/ssh_transport.h"

namespace kiln::checks {
namespace {

constexpr Duration kLoadTimeout = std::chrono::minutes(10);

/// Mirrors would make the sandbox's switch open tunnels, and `up` and `status` are set by the daemons.
bool is_copied(const std::string& table, const std::string& column) {
  return !table.starts_with("Mirror") && column != "mirror_rules" && column != "up" && column != "status" &&
         !column.starts_with('_');
}

/// The keys of NB_Global.external_ids that say which rows and options are managed.
ovsdb::Value marks_in_global(const ovsdb::Row& global) {
  TextMap marks = ovsdb::column(global, "external_ids").as_string_map();
  std::erase_if(marks, [](const auto& pair) { return !engine::is_mark_key(pair.first, pair.second); });
  return ovsdb::Value::strings(marks);
}

/// Answers the planner's questions about the databases from tables in memory.
class RowsInMemory final : public transport::Transport {
 public:
  explicit RowsInMemory(const ovsdb::Tables& northbound) : northbound_(northbound) {}

  Facts look(const HostName& host, const std::vector<Look>& looks, Duration /*timeout*/) override {
    Facts facts;
    for (const Look& look : looks)
      if (const auto* const rows = std::get_if<RowsLook>(&look))
        facts.set({host, look},
                  Seen(RowsSeen(rows->database == Database::northbound ? table_in(northbound_, rows->table)
                                                                       : ovsdb::Table())));
      else
        facts.set({host, look}, Unknown{kNoServer});
    return facts;
  }
  Result<transport::Outcome> act(const HostName& /*host*/, const Action& /*action*/,
                                 Duration /*timeout*/) override {
    return fail(ErrorCode::denied, kNoServer);
  }
  Result<transport::DatabaseCopy> copy_database(const HostName& /*host*/, Database /*database*/,
                                                const std::string& /*path*/, Duration /*timeout*/) override {
    return fail(ErrorCode::denied, kNoServer);
  }
  transport::Counters counters() const override { return {}; }

 private:
  static constexpr const char* kNoServer = "these rows have no server";
  const ovsdb::Tables& northbound_;
};

bool has_columns_of(const ovsdb::Row& row, const ovsdb::Row& other, const std::string& table) {
  return std::ranges::all_of(other, [&](const auto& entry) {
    const auto& [name, value] = entry;
    const ovsdb::Value& own = ovsdb::column(row, name);
    const auto is_default = [&](const ovsdb::Value& one) {
      // Only these columns may be empty, and mean something else then.
      const bool is_optional = name == "enabled" || name == "tag_request";
      return one.empty() || one == ovsdb::Value("") ||
             (!is_optional && (one == ovsdb::Value(0) || one == ovsdb::Value(false)));
    };
    return own == value || !is_copied(table, name) || (is_default(own) && is_default(value));
  });
}

bool has_rows_of(const ovsdb::Tables& tables, const ovsdb::Tables& others) {
  for (const auto& [name, table] : others)
    for (const auto& [uuid, row] : table) {
      if (name == "NB_Global" || !is_copied(name, "")) continue;
      const auto own = table_in(tables, name).find(uuid);
      if (own == table_in(tables, name).end() || !has_columns_of(own->second, row, name)) return false;
    }
  return true;
}

}  // namespace

bool have_same_rows(const ovsdb::Tables& one, const ovsdb::Tables& other) {
  return global_options(one) == global_options(other) && has_rows_of(one, other) && has_rows_of(other, one);
}

Result<ovsdb::Tables> expected_rows(const LiveRows* live, const Desired* applied) {
  ovsdb::Tables tables = live == nullptr ? ovsdb::Tables() : live->tables;
  std::erase_if(tables, [](const auto& table) { return !is_copied(table.first, ""); });
  for (auto& [name, table] : tables)
    for (auto& [uuid, row] : table)
      for (auto& [column, value] : row)
        if (!is_copied(name, column)) value = {};
  ovsdb::Table& global = tables["NB_Global"];
  if (global.empty()) global[{}] = {};
  for (auto& [uuid, row] : global) row["external_ids"] = marks_in_global(row);
  if (applied == nullptr) return tables;
  for (const RowKind* const kind : catalog::row_kinds()) tables.try_emplace(kind->table);
  const RunInput local(config::for_sandbox(*applied, "none", "unix:none", "unix:none"));
  RowsInMemory transport(tables);
  SystemRandom random;
  const SystemClock clock;
  engine::IgnoredEvents events;
  engine::Seams seams{transport, clock, random, events};
  KILN_TRY_ASSIGN(const engine::Planned planned, engine::plan(local, seams, {}));
  return planner::tables_after(tables, planned.plan);
}

Result<std::vector<health::RejectedRow>> apply_rows(const Desired& desired, const sandbox::Sandbox& sandbox) {
  const RunInput local(config::for_sandbox(desired, sandbox.directory, sandbox.remote(Database::northbound),
                                           sandbox.remote(Database::southbound)));
  SystemFileIo files;
  SystemRandom random;
  const SystemClock clock;
  engine::IgnoredEvents events;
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
          return fail(ErrorCode::not_found,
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

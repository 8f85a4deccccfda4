#include "engine/backup/restore.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "base/text.h"
#include "base/visible_text.h"
#include "engine/carry_out.h"
#include "engine/maintenance/maintenance.h"
#include "engine/safety/safeguards.h"
#include "engine/safety/turn.h"
#include "resources/central/client_reset.h"
#include "resources/context.h"

namespace kiln::engine {
namespace {

/// Rows may change between a comparison and its transaction. The next round restores those.
constexpr int kMostRestoreRounds = 5;

Result<Backup> open_backup_of(const Desired& desired, const std::string& folder, const std::string& identity,
                              std::optional<Database> only, const Tools& tools, const FileIo& files) {
  const bool in_sandbox = desired.mode() == Mode::sandbox;
  if (desired.connects_directly() && only == Database::southbound)
    return fail(ErrorCode::denied, std::string("kiln does not change the southbound database of ") +
                                       (in_sandbox ? "a sandbox" : "an external OVN"));
  KILN_TRY_ASSIGN(Backup backup, open_backup(folder, identity, tools, files));
  const bool of_sandbox = backup.cluster == desired.cluster.name + kSandboxBackupSuffix;
  if (of_sandbox && !in_sandbox)
    return fail(ErrorCode::precondition,
                '`' + folder + "` is a backup of a sandbox: restore it with --sandbox");
  if (!of_sandbox && backup.cluster != desired.cluster.name)
    return fail(ErrorCode::precondition,
                fmt::format("`{}` is a backup of cluster `{}`, but the configuration is for `{}`", folder,
                            backup.cluster, desired.cluster.name));
  return backup;
}

/// Only the northbound database must match, because daemons write to the southbound database all the time.
Result<Report> restore_until_equal(const std::function<Result<RestorePlan>()>& compare,
                                   const Desired& desired, Session& session, const Policy& policy,
                                   Observer& observer) {
  Report whole;
  for (int round = 1;; ++round) {
    KILN_TRY_ASSIGN(const RestorePlan differences, compare());
    Report report = run_steps(differences.plan, desired, policy.command, session, observer);
    KILN_TRY_ASSIGN(RestorePlan left, compare());
    for (const auto& [table, rows] : left.tables[Database::northbound])
      report.remaining.push_back(fmt::format("{}: {} still different from the backup", table,
                                             count_of(rows.count(), "row", "rows")));
    whole.steps.clear();  // only the last round describes the present state
    whole = joined(std::move(whole), std::move(report));
    const bool done = all_done(whole.steps) && whole.remaining.empty();
    std::size_t rewritten = 0;
    for (const auto& [table, rows] : left.tables[Database::southbound]) rewritten += rows.count();
    if (done && rewritten > 0)
      observer.tell(
          count_of(rewritten, "row", "rows") +
          " of OVN_Southbound changed again, as expected: ovn-northd and ovn-controller keep writing "
          "to it");
    if (done || whole.interrupted || round == kMostRestoreRounds) return whole;
    observer.tell("rows changed in the meantime; comparing again");
  }
}

/// One run of `kiln restore`.
struct Restoration {
  const Backup& backup;
  std::optional<Database> only;
  const RunInput& desired;
  Session& session;
  const Policy& policy;
  Observer& observer;
  std::map<std::string, HostName> bound_ports = {};

  std::expected<Report, Refusal> run() {
    if (desired.mode() != Mode::hosts) return restore_rows();
    KILN_TRY_ASSIGN(const Planned creation, plan_kinds({kDatabaseKind}));
    std::vector<std::string> unplaced;  // the plan has them
    const resources::Placement placement = resources::place(creation.desired, creation.facts, unplaced);
    const resources::Context context(creation.desired, placement, creation.facts);
    const bool has_northbound = only != Database::southbound && backup.find(Database::northbound) != nullptr;
    if (has_northbound) bound_ports = resources::bound_interfaces(context);
    const auto is_lost = [&](Database database) {
      return !resources::trace_of_use(context, database).empty();
    };
    if (!makes_databases(creation.plan) && std::ranges::none_of(kClustered, is_lost)) return restore_rows();
    if (has_northbound) return restore_into_new(creation);
    return std::unexpected(Refusal{Ending::failed,
                                   "a database is lost, and southbound rows cannot replace it",
                                   "run `kiln apply`, or restore the northbound database too"});
  }

  /// Plans only the changes of some kinds, with those that they need. It may create the northbound database.
  std::expected<Planned, Refusal> plan_kinds(std::set<std::string> kinds) const {
    RunInput part = desired;
    part.options.scope.kinds = std::move(kinds);
    part.options.new_database = true;
    Result<Planned> planned = plan(part, session.seams(), session.limits());
    if (!planned) return std::unexpected(Refusal{Ending::failed, planned.error().text()});
    return std::move(*planned);
  }

  /// Runs a plan of plan_kinds(), which must be complete.
  std::expected<Report, Refusal> run_whole(const Planned& planned, const Admission& admission) const {
    if (planned.plan.empty()) return Report{};
    observer.found(planned.diags);
    if (planned.diags.has_errors()) return std::unexpected(Refusal{Ending::invalid});
    observer.show(planned);
    for (const Change& change : planned.plan.changes)
      if (change.verb == Verb::defer)
        return std::unexpected(Refusal{Ending::failed, change.id.text() + ": " + change.why});
    if (auto refusal = admit(planned.plan, planned.desired, admission, policy, session, observer))
      return std::unexpected(std::move(*refusal));
    Report report = run_steps(planned.plan, planned.desired, policy.command, session, observer);
    if (all_done(report.steps)) return report;
    return std::unexpected(
        Refusal{Ending::partly, "not all steps were done", "run the same command again to resume"});
  }

  /// The new databases have no listener, so no client sees them before they have the rows of the backup.
  std::expected<Report, Refusal> restore_into_new(const Planned& creation) const {
    const auto is_approved = [] { return std::optional<Refusal>(); };
    const auto confirm = [&] {
      const auto refusal = check_authority(creation.plan, session.authority());
      return refusal ? refusal : check_loss_accepted(creation.plan, policy, observer);
    };
    KILN_TRY_ASSIGN(Report created, run_whole(creation, {confirm, is_approved}));
    KILN_TRY_ASSIGN(Report rows, restore_rows());
    rows = joined(std::move(created), std::move(rows));
    if (!rows.succeeded()) return rows;
    KILN_TRY_ASSIGN(const Planned opening,
                    plan_kinds({resources::kContentsKind, resources::kClientResetKind}));
    KILN_TRY_ASSIGN(Report opened, run_whole(opening, {is_approved, is_approved}));
    observer.tell("the databases are new: run `kiln apply` to finish their setup");
    return joined(std::move(rows), std::move(opened));
  }

  void warn_of_lost_ports(const RestorePlan& restore) const {
    std::vector<std::string> lost;
    for (const auto& [port, node] : bound_ports)
      if (!restore.ports.contains(port)) lost.push_back(visible_text(port) + " on " + node);
    if (!lost.empty())
      observer.tell("warning: these bound ports are not in the backup, so their guests lose the network: " +
                    names_in_short(lost) + "; `kiln apply` adds those of the configuration again");
  }

  std::expected<Report, Refusal> restore_rows() const {
    const auto compare = [&] {
      return plan_restore(desired, backup,
                          one_or_both(desired.connects_directly() ? Database::northbound : only),
                          session.files(), session.seams(), session.limits());
    };
    const Result<RestorePlan> shown = compare();
    if (!shown) return std::unexpected(Refusal{Ending::failed, shown.error().text()});
    if (shown->plan.steps.empty()) {
      observer.tell("every row already matches the backup");
      if (desired.connects_directly())
        observer.tell("only rows with the ownership mark of " + desired.cluster.name +
                      " were compared; the backup's other rows are never restored");
      return Report{};
    }
    observer.show_restore(backup, *shown);
    warn_of_lost_ports(*shown);
    const auto confirm = [&] { return check_loss_accepted(shown->plan, policy, observer); };
    const auto back_up = [&]() -> std::optional<Refusal> {
      const Result<Backup> present =
          take_backup(desired, session.seams(), session.limits(), session.files(), policy.backups);
      if (!present) return Refusal{Ending::failed, present.error().text()};
      observer.tell("backed up the current state to " + present->folder);
      return std::nullopt;
    };
    if (auto refusal = admit(shown->plan, desired, {confirm, back_up}, policy, session, observer))
      return std::unexpected(std::move(*refusal));
    Result<Report> report = restore_until_equal(compare, desired, session, policy, observer);
    if (report) return std::move(*report);
    return std::unexpected(Refusal{Ending::partly, report.error().text(),
                                   "some rows may have been restored; run the same command again to resume"});
  }
};

}  // namespace

std::expected<Report, Refusal> restore_backup(const std::string& folder, const std::string& identity,
                                              std::optional<Database> only, const RunInput& desired,
                                              Session& session, const Policy& policy, Observer& observer) {
  const Tools tools(desired);
  const Result<Backup> backup = open_backup_of(desired, folder, identity, only, tools, session.files());
  if (!backup) return std::unexpected(Refusal{Ending::failed, backup.error().text()});
  return Restoration{*backup, only, desired, session, policy, observer}.run();
}

}  // namespace kiln::engine

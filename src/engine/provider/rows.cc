#include "engine/provider/rows.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <utility>

#include "base/text.h"
#include "base/visible_text.h"
#include "catalog/catalog.h"
#include "config/provider_files.h"
#include "engine/observation/cluster.h"
#include "planner/provider_objects.h"
#include "resources/nb/api_sequence.h"
#include "resources/nb/rows.h"
#include "resources/provider/provider.h"
#include "resources/steps.h"

namespace kiln::engine {
namespace {

namespace sequence = resources::api_sequence;

void order_among_servers(ovsdb::Transaction& transaction, const Facts& facts) {
  const ovsdb::Row* const row =
      resources::find_row(resources::rows_seen(facts, catalog::dns()), sequence::row_uuid());
  const std::string mark = "sync-" + hexadecimal(SystemRandom().bytes(8));
  if (row == nullptr) return transaction.push_back(sequence::create(mark));
  transaction.insert(transaction.begin(),
                     sequence::require(column(*row, "external_ids").at(sequence::kMarkKey).value_or("")));
  transaction.emplace_back(sequence::replace(mark, true));
}

bool has_only_objects_of(const serve::Reconciliation& now, const std::vector<serve::Difference>& shown) {
  std::set<std::string> ids;
  for (const serve::Difference& one : shown) ids.insert(one.id);
  return std::ranges::all_of(now.differences, [&](const serve::Difference& one) {
    return one.changes.empty() || ids.contains(one.id);
  });
}

std::vector<Finding> as_troubles(const Desired& desired, const serve::Reconciliation& found) {
  constexpr std::size_t kMostListed = 20;
  std::vector<serve::Difference> differences = found.differences;
  const std::size_t outdated = std::erase_if(differences, std::mem_fn(&serve::Difference::is_outdated));
  std::vector<Finding> troubles;
  const auto add = [&](const std::string& seen, const char* mend) {
    troubles.push_back({.resource = resources::provider_rows_id(desired.cluster.name),
                        .host = kCluster,
                        .evidence = visible_text(seen),
                        .fix = mend,
                        .passing = Passing::by_hand});
  };
  const char* const sync = needs_apply(desired, found) ? "run `kiln apply`" : "run `kiln provider sync`";
  for (std::size_t at = 0; at < std::min(differences.size(), kMostListed); ++at) {
    const serve::Difference& one = differences[at];
    if (!one.changes.empty())
      add("the rows of " + one.subject() + " need changes: " + join(one.changes, "; "), sync);
    if (!one.obstacle.empty())
      add("the rows of " + one.subject() + " cannot be corrected: " + one.obstacle,
          "restore what is missing, or delete the object");
  }
  if (differences.size() > kMostListed)
    add("the rows of " + count_of(differences.size() - kMostListed, "more object", "more objects") +
            " differ",
        sync);
  if (outdated > 0) {
    add("the provider has " + count_of(outdated, "object", "objects") +
            " with the rows of an earlier release",
        sync);
    troubles.back().severity = Health::pass;
  }
  return troubles;
}

Result<std::optional<serve::Reconciliation>> compare_provider_rows(const Desired& desired,
                                                                   const Facts& facts) {
  if (const auto why = resources::why_unknown(facts, planner::store_probes()))
    return fail(ErrorCode::unreachable, *why);
  if (!planner::has_provider_rows(facts)) return std::nullopt;
  KILN_TRY_ASSIGN(serve::Settings settings,
                  planner::provider_settings(desired, facts, config::provider_networks(desired)));
  serve::Store store(std::move(settings), serve::Store::Purpose::inspection);
  planner::fill_store(store, facts, resources::northbound_rows(facts));
  const bool has_other_keys = store.published() && store.published()->text != store.proposal();
  const bool is_upgrade = store.settings().defaults < kCurrentDefaults;
  serve::Outcome<serve::Reconciliation> found = serve::reconcile_with_current_defaults(store);
  if (!found) return fail(ErrorCode::failed, found.error().message);
  if (found->transaction.empty() && !is_upgrade) return std::move(*found);
  // Otherwise the servers would return each object to their settings with its next change.
  found->replaces_settings = desired.provider.is_configured() && has_other_keys;
  if (found->replaces_settings || is_upgrade || (desired.provider.is_configured() && !store.published()))
    found->transaction.push_back(store.publication(false));
  order_among_servers(found->transaction, facts);
  return std::move(*found);
}

}  // namespace

Result<Plan> judge_corrections(const RunInput& desired, const serve::Reconciliation& found, Seams& seams,
                               const Limits& limits) {
  const auto corrections = [&](const RunInput& /*now*/) {
    Plan plan;
    const ResourceId id = resources::provider_rows_id(desired.cluster.name);
    plan.changes.push_back({id, kCluster, Verb::update, {}, "", {}});
    plan.steps.push_back(resources::make_step(plan.changes.front(), "write", ""));
    plan.steps.front().actions.emplace_back(Transact{Database::northbound, found.transaction});
    return plan;
  };
  KILN_TRY_ASSIGN(Planned planned, plan(desired, seams, limits, corrections));
  // An apply would defer the move of a working gateway to a chassis that cannot hold it.
  if (std::ranges::count(planned.plan.hindrances, Reason::harmful, &Hindrance::reason) > 0)
    for (Loss& loss : planned.plan.losses)
      if (loss.status == Loss::Status::reported && loss.subject.starts_with("router/"))
        loss.status = Loss::Status::refused;
  planned.plan.hindrances.clear();
  return std::move(planned.plan);
}

bool needs_apply(const Desired& desired, const serve::Reconciliation& found) {
  return found.replaces_settings && !desired.nodes.empty() &&
         std::ranges::any_of(found.transaction, [](const ovsdb::Operation& operation) {
           const auto* const mutate = std::get_if<ovsdb::Mutate>(&operation);
           return mutate != nullptr && mutate->table == catalog::ha_chassis_group().table;
         });
}

Result<std::optional<serve::Reconciliation>> read_provider_differences(const RunInput& desired, Seams& seams,
                                                                       const Limits& limits) {
  return compare_provider_rows(desired, observe(desired, planner::store_probes(), seams, limits));
}

Result<> correct_provider_rows(const RunInput& desired, serve::Reconciliation found, bool only_these,
                               Seams& seams, const Limits& limits) {
  constexpr int kMostAttempts = 10;
  constexpr Duration kTurn{5000};
  constexpr Duration kTimeout{120000};
  Cluster cluster(desired, seams.transport, limits.look_timeout);
  const auto write = [&](const ovsdb::Transaction& transaction) {
    return on_leader(cluster.find(Database::northbound), [&](const HostName& host) {
      return seams.transport.act(host, Transact{Database::northbound, transaction}, kTimeout);
    });
  };
  const std::vector<serve::Difference> shown = found.differences;
  for (int attempt = 1; !found.transaction.empty(); ++attempt) {
    const auto written = write(found.transaction);
    if (written) return {};
    if (written.error().code() != ErrorCode::failed || attempt == kMostAttempts)
      return std::unexpected(written.error());
    KILN_TRY(write({sequence::ask_for_turn("sync", kTurn)}));
    KILN_TRY_ASSIGN(auto again, read_provider_differences(desired, seams, limits));
    found = std::move(again).value_or(serve::Reconciliation{});
    if (only_these && !has_only_objects_of(found, shown))
      return fail(ErrorCode::precondition, "the rows of other objects have changed meanwhile");
  }
  return {};
}

Result<std::vector<Finding>> find_provider_row_troubles(const Desired& desired, const Facts& facts) {
  KILN_TRY_ASSIGN(const auto found, compare_provider_rows(desired, facts));
  return found ? as_troubles(desired, *found) : std::vector<Finding>();
}

}  // namespace kiln::engine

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
#include "resources/nb/api_sequence.h"
#include "resources/nb/rows.h"
#include "resources/provider/provider.h"
#include "resources/provider/published_settings.h"

namespace kiln::engine {
namespace {

namespace sequence = resources::api_sequence;

const ovsdb::Row* record_row(const Facts& facts, const Uuid& uuid) {
  const RowsSeen* const seen = resources::rows_seen(facts, catalog::dns());
  return seen == nullptr || !seen->rows().contains(uuid) ? nullptr : &seen->rows().at(uuid);
}

Result<serve::Settings> settings_to_compare(const Desired& desired, const Facts& facts) {
  const auto published =
      resources::PublishedSettings::read(record_row(facts, resources::PublishedSettings::row_uuid()));
  ProviderSpec provider = desired.provider;
  // `kiln serve --compat` may have set it.
  if (published && !provider.places.has("compat")) provider.compat = published->compat();
  if (desired.mode() == Mode::sandbox) config::fit_to_sandbox(provider);
  KILN_TRY_ASSIGN(serve::Settings settings,
                  serve::Settings::from(provider, config::provider_networks(desired)));
  return published && !provider.is_configured() ? settings.with_shared(published->text).value_or(settings)
                                                : settings;
}

void fill_store(serve::Store& store, const Facts& facts) {
  ovsdb::Schema schema;
  std::map<std::string, const RowsSeen*> tables;
  for (const RowKind* kind : store.kinds())
    if (const RowsSeen* const seen = resources::rows_seen(facts, *kind)) {
      tables.emplace(kind->table, seen);
      for (const std::string& column : resources::look_of(*kind).columns)
        if (std::ranges::count(seen->lacking().columns, column) == 0) schema.tables[kind->table][column] = {};
    }
  store.reset(schema);
  for (const auto& [table, seen] : tables)
    for (const auto& [uuid, row] : seen->rows()) store.put(table, uuid, row);
  store.end_update();
}

void order_among_servers(ovsdb::Transaction& transaction, const Facts& facts) {
  const ovsdb::Row* const row = record_row(facts, sequence::row_uuid());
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
    add("the provider has " + count_of(outdated, "security group", "security groups") +
            " with the rows of an earlier release",
        sync);
    troubles.back().severity = Health::pass;
  }
  return troubles;
}

Result<std::optional<serve::Reconciliation>> compare_provider_rows(const Desired& desired,
                                                                   const Facts& facts) {
  for (const RowKind* kind : serve::Store::row_kinds())
    if (const auto why = facts.unknown(kCluster, resources::look_of(*kind)))
      return fail(ErrorCode::unreachable, *why);
  if (!has_provider_rows(facts)) return std::nullopt;
  KILN_TRY_ASSIGN(serve::Settings settings, settings_to_compare(desired, facts));
  serve::Store store(std::move(settings), serve::Store::Purpose::inspection);
  fill_store(store, facts);
  serve::Outcome<serve::Reconciliation> found = serve::reconcile(store);
  if (!found) return fail(ErrorCode::failed, found.error().message);
  if (found->transaction.empty()) return std::move(*found);
  // Otherwise the servers would return each object to their settings with its next change.
  found->replaces_settings = desired.provider.is_configured() && store.published() &&
                             store.published()->text != store.own_settings().shared;
  if (found->replaces_settings || (desired.provider.is_configured() && !store.published()))
    found->transaction.push_back(store.publication(false));
  order_among_servers(found->transaction, facts);
  return std::move(*found);
}

}  // namespace

bool has_provider_rows(const Facts& facts) {
  return std::ranges::any_of(serve::Store::row_kinds(), [&](const RowKind* kind) {
    const RowsSeen* const seen = resources::rows_seen(facts, *kind);
    if (seen == nullptr) return false;
    const auto first = seen->marks().lower_bound(kApiOwner);
    return first != seen->marks().end() && first->first.starts_with(kApiOwner);
  });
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
  std::vector<Probe> probes;
  for (const RowKind* kind : serve::Store::row_kinds())
    probes.push_back({kCluster, resources::look_of(*kind)});
  return compare_provider_rows(desired, observe(desired, probes, seams, limits));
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

#include "planner/batch.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

#include "base/heap.h"
#include "planner/batch_title.h"
#include "planner/merge.h"
#include "planner/security_order.h"
#include "resources/daemon.h"

namespace kiln::planner {
namespace {

using Indexes = std::vector<std::size_t>;

constexpr std::size_t kBatchesBetweenReleases = 12;

/// A wait for a row to exist also works in the transaction that inserts the row. With `only_for_values`, it
/// therefore does not count.
bool waits(const ovsdb::Transaction& transaction, bool only_for_values) {
  return std::ranges::any_of(transaction, [&](const auto& operation) {
    const auto* wait = std::get_if<ovsdb::Wait>(&operation);
    return wait != nullptr && (!only_for_values || wait->equal || !wait->rows.empty());
  });
}

/// How many transactions at least come before that of each step of rows. One row may refer to another of the
/// same transaction: they part where a step of another kind is between them, or where the later one asks what
/// the earlier one has left. A port that moves must not delay some changes to filters, and not the others.
Indexes transactions_before(const StepGraph& graph, const Indexes& in_order, bool has_filters) {
  Indexes before(graph.steps.size(), 0);  // of a step of another kind: how many come before what needs it
  for (const std::size_t at : in_order) {
    const Transact* transact = batchable_transaction(graph.steps[at]);
    for (const Edge& edge : graph.needs[at]) {
      const bool is_row = batchable_transaction(graph.steps[edge.to]);
      const bool parts = is_row && (!transact || waits(transact->transaction, has_filters));
      before[at] = std::max(before[at], before[edge.to] + (parts ? 1 : 0));
    }
  }
  return before;
}

/// Steps of rows that may be one, each after what it needs of the others.
std::vector<Indexes> groups_of(const StepGraph& graph, bool has_filters) {
  const Indexes depth = depths(graph.needs, Indexes(graph.steps.size(), 1));
  Indexes in_order(graph.steps.size());
  std::iota(in_order.begin(), in_order.end(), std::size_t{0});
  std::ranges::stable_sort(in_order, {}, [&](std::size_t at) { return depth[at]; });
  const Indexes before = transactions_before(graph, in_order, has_filters);
  std::map<std::pair<std::size_t, Database>, Indexes> groups;
  for (const std::size_t at : in_order)
    if (const Transact* transact = batchable_transaction(graph.steps[at]))
      groups[{before[at], transact->database}].push_back(at);
  std::vector<Indexes> all;
  for (auto& [key, group] : groups) all.push_back(std::move(group));
  return all;
}

/// Parts of at most kRowsPerTransaction; a step that is larger by itself is a part by itself.
std::vector<Indexes> parts_of(const StepGraph& graph, const Indexes& group) {
  std::vector<Indexes> parts;
  std::size_t size = kRowsPerTransaction;
  for (const std::size_t at : group) {
    const std::size_t more = row_operations(batchable_transaction(graph.steps[at])->transaction);
    if (parts.empty() || size + more > kRowsPerTransaction) {
      parts.emplace_back();
      size = 0;
    }
    size += more;
    parts.back().push_back(at);
  }
  return parts;
}

/// The transactions of a group. If there are several, the filters get one of their own, whatever its size.
std::vector<Indexes> secure_parts_of(StepGraph& graph, const Indexes& group,
                                     const std::vector<Change>& changes, bool has_filters) {
  std::vector<Indexes> parts = parts_of(graph, group);
  const auto phases = parts.size() > 1 && has_filters ? security_phases(graph, group, changes) : std::nullopt;
  if (!phases) return parts;
  const std::size_t filters = phases->filters.front();
  parts = parts_of(graph, phases->before);
  for (const Indexes& part : parts)
    graph.needs[filters].push_back(
        {.to = part.front(), .reason = "rows are deleted before the ACLs that protect them"});
  parts.push_back(phases->filters);
  for (Indexes& part : parts_of(graph, phases->after)) {
    graph.needs[part.front()].push_back(
        {.to = filters, .reason = "ACLs are written before the rows that they protect"});
    parts.push_back(std::move(part));
  }
  return parts;
}

/// The steps of the part as one; of many nothing is left behind, as they may be most of what the plan holds.
Step one_step(StepGraph& graph, const Indexes& part, std::string id, const std::vector<Change>& changes) {
  Step merged;
  merged.id = std::move(id);
  merged.host = kCluster;
  merged.pool = kRowsPool;
  merged.deadline = Duration{0};
  std::vector<ovsdb::Transaction> transactions;
  std::size_t resources = 0;
  for (const std::size_t at : part) resources += graph.steps[at].resources.size();
  merged.resources.reserve(resources);
  const Database database = batchable_transaction(graph.steps[part.front()])->database;
  for (const std::size_t at : part) {
    Step step = std::exchange(graph.steps[at], {});
    transactions.push_back(std::move(std::get<Transact>(step.actions.front()).transaction));
    std::ranges::move(step.resources, std::back_inserter(merged.resources));
    merged.risk = std::max(merged.risk, step.risk);
    merged.irreversible = merged.irreversible || step.irreversible;
    merged.deadline = std::max(merged.deadline, step.deadline);
  }
  Transact transact{database, merge(std::move(transactions))};
  merged.title = batch_title(merged.resources, changes);
  merged.why = batch_why(merged.resources, changes);
  merged.actions.emplace_back(std::move(transact));
  return merged;
}

/// The edges of the old steps between the new ones, each once.
void rewire(const StepGraph& old, const Indexes& place, StepGraph& graph) {
  graph.needs.resize(graph.steps.size());
  for (std::size_t at = 0; at < old.steps.size(); ++at)
    for (const Edge& edge : old.needs[at]) {
      const std::size_t to = place[edge.to];
      if (to == place[at]) continue;
      std::vector<Edge>& edges = graph.needs[place[at]];
      // Most neighbours in a batch need the same step, for the same reason.
      if (edges.empty() || edges.back().to != to) edges.push_back({to, edge.reason});
    }
  for (std::vector<Edge>& edges : graph.needs) {
    std::ranges::stable_sort(edges, {}, &Edge::to);
    const auto twice = std::ranges::unique(edges, {}, &Edge::to);
    edges.erase(twice.begin(), twice.end());
  }
}

}  // namespace

const Transact* batchable_transaction(const Step& step) {
  if (step.pool != kRowsPool || step.host != kCluster || !step.gates.empty() || step.actions.size() != 1)
    return nullptr;
  return std::get_if<Transact>(&step.actions.front());
}

std::size_t row_operations(const ovsdb::Transaction& transaction) {
  const auto is_row = [](const ovsdb::Operation& operation) {
    return std::holds_alternative<ovsdb::Insert>(operation) ||
           std::holds_alternative<ovsdb::Update>(operation) ||
           std::holds_alternative<ovsdb::Delete>(operation);
  };
  return std::max(std::size_t{1}, static_cast<std::size_t>(std::ranges::count_if(transaction, is_row)));
}

StepGraph batch_rows(StepGraph graph, const std::vector<Change>& changes) {
  StepGraph batched;
  constexpr std::size_t kNowhere = SIZE_MAX;
  Indexes place(graph.steps.size(), kNowhere);
  std::size_t number = 0;
  const bool has_filters = changes_filters(changes);
  for (const Indexes& group : groups_of(graph, has_filters))
    for (const Indexes& part : secure_parts_of(graph, group, changes, has_filters)) {
      if (part.size() == 1 && graph.steps[part.front()].resources.size() <= 1) continue;
      for (const std::size_t at : part) place[at] = batched.steps.size();
      batched.steps.push_back(one_step(graph, part, "rows/" + std::to_string(++number), changes));
      // The merged steps leave holes in the heap that are too small for the next batches.
      if (number % kBatchesBetweenReleases == 0) release_free_memory();
    }
  for (std::size_t at = 0; at < graph.steps.size(); ++at) {
    if (place[at] != kNowhere) continue;
    place[at] = batched.steps.size();
    Step& alone = batched.steps.emplace_back(std::move(graph.steps[at]));
    if (alone.why.empty() && batchable_transaction(alone))
      alone.why =
          resources::reasons(*std::ranges::lower_bound(changes, alone.resources.front(), {}, &Change::id));
  }
  rewire(graph, place, batched);
  return batched;
}

}  // namespace kiln::planner

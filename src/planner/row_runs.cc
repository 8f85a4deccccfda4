#include "planner/row_runs.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <utility>
#include <variant>
#include <vector>

#include "planner/batch.h"
#include "planner/merge.h"

namespace kiln::planner {
namespace {

ovsdb::Transaction& transaction_in(Step& step) {
  return std::get<Transact>(step.actions.front()).transaction;
}

}  // namespace

StepsOfResources::StepsOfResources(std::size_t resources) : steps(resources), holders(resources) {
  std::iota(holders.begin(), holders.end(), std::uint32_t{0});
}

RowRuns::RowRuns(ResourceGraph& graph, const Changes& changes, StepsOfResources& all)
    : graph_(graph), changes_(changes), all_(all) {}

bool RowRuns::may_share(std::size_t at, const std::vector<Step>& steps) const {
  if (changes_.differing() < kFewestChanges || changes_[at].verb != Verb::create || steps.size() != 1)
    return false;
  const Transact* const transact = batchable_transaction(steps.front());
  const auto is_wait = [](const ovsdb::Operation& one) { return std::holds_alternative<ovsdb::Wait>(one); };
  return transact != nullptr && transact->database == Database::northbound &&
         row_operations(transact->transaction) == 1 && std::ranges::none_of(transact->transaction, is_wait) &&
         std::ranges::none_of(graph_.needs[at], &Edge::mutual);
}

bool RowRuns::continues_run(std::size_t at, const Step& step) const {
  if (run_.empty() || run_.size() == kLongestRun) return false;
  const Step& shared = all_.steps[first_].front();
  return changes_[at].id.kind == changes_[first_].id.kind && graph_.needs[at] == graph_.needs[first_] &&
         step.risk == shared.risk && step.irreversible == shared.irreversible &&
         step.deadline == shared.deadline;
}

void RowRuns::add(std::size_t at, std::vector<Step> steps) {
  if (!may_share(at, steps)) {
    all_.steps[at] = std::move(steps);
    return;
  }
  Step& step = steps.front();
  const bool continues = continues_run(at, step);
  if (!continues) end_run();
  run_.push_back(std::move(transaction_in(step)));
  if (continues) {
    all_.steps[first_].front().resources.push_back(std::move(step.resources.front()));
    all_.holders[at] = static_cast<std::uint32_t>(first_);
    graph_.needs[at] = std::vector<Edge>();
    graph_.release(at);
  } else {
    first_ = at;
    all_.steps[at] = std::move(steps);
  }
}

void RowRuns::end_run() {
  if (run_.empty()) return;
  transaction_in(all_.steps[first_].front()) =
      run_.size() == 1 ? std::move(run_.front()) : merge(std::move(run_));
  all_.steps[first_].front().resources.shrink_to_fit();
  run_.clear();
}

}  // namespace kiln::planner

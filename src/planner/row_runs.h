#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "model/plan.h"
#include "planner/changes.h"
#include "planner/graph.h"

namespace kiln::planner {

/// The steps of each resource, by its index in the graph.
struct StepsOfResources {
  /// None if the resource does not change, is deferred, or is in the step of another one.
  std::vector<std::vector<Step>> steps;
  /// The resource that has the steps: the resource itself, or the first one of its run.
  std::vector<std::uint32_t> holders;

  explicit StepsOfResources(std::size_t resources);
};

/// A step takes more memory than its row. In a large plan, consecutive new rows of one kind with the same
/// needs therefore share a step from the start, such as the ports of a switch. None of them can wait for
/// another.
class RowRuns {
 public:
  /// Smaller plans keep a step for each row until batch_rows().
  static constexpr std::size_t kFewestChanges = 2000;
  static constexpr std::size_t kLongestRun = 100;

  RowRuns(ResourceGraph& graph, const Changes& changes, StepsOfResources& all);

  /// Stores the steps of the resource `at`, or adds them to the current run. In that case, the graph releases
  /// the resource and its needs.
  void add(std::size_t at, std::vector<Step> steps);
  /// Completes the step of the current run.
  void end_run();

 private:
  bool may_share(std::size_t at, const std::vector<Step>& steps) const;
  bool continues_run(std::size_t at, const Step& step) const;

  ResourceGraph& graph_;
  const Changes& changes_;
  StepsOfResources& all_;
  std::size_t first_ = 0;
  std::vector<ovsdb::Transaction> run_;  ///< the transactions of its rows; empty if there is no run
};

}  // namespace kiln::planner

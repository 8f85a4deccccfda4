#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include "model/plan.h"
#include "planner/defer.h"
#include "planner/graph.h"

namespace kiln::planner {

/// Steps and what they wait for, by index, while a plan is made.
struct StepGraph {
  /// In small pieces, which take the room that those before have left. Their `needs` are empty.
  std::deque<Step> steps;
  std::vector<std::vector<Edge>> needs;
};

/// Edges between steps: the steps of one resource are a chain in the given order, and the first of them (or
/// the one that the need names) waits for the last step of each resource that it needs (or the one that is
/// named), through resources without steps. What another edge of the same step implies is left out where that
/// is cheap to see.
StepGraph connect(ResourceGraph resources, StepsOfResources steps);

/// Whether the step `from` waits for `to`, directly or through others.
bool waits_for(const StepGraph& graph, std::size_t from, std::size_t to);

/// The inverse of in_order(). The steps keep their positions.
StepGraph graph_of(std::vector<Step> steps);
/// Lets the step `from` wait for `to`. False if that would close a cycle.
bool add_edge(StepGraph& graph, std::size_t from, std::size_t to, const std::string& reason);

/// The longest way down from each step, where each step on the way counts its length. The graph has no cycle.
std::vector<std::size_t> depths(const std::vector<std::vector<Edge>>& needs,
                                const std::vector<std::size_t>& lengths);

/// The steps by depth, then id (with numbers as numbers), which respects every edge, with their needs spelt
/// out and sorted.
std::vector<Step> in_order(StepGraph graph);

}  // namespace kiln::planner

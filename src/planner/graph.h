#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "base/shared_text.h"
#include "resources/resource.h"

namespace kiln::planner {

/// `to` must be done first, because of `reason`.
struct Edge {
  std::size_t to = 0;
  SharedText reason;
  bool order_only = false;  ///< this and what follows: of resources::Need
  SharedText step = {};
  SharedText until = {};
  bool mutual = false;
  bool operator==(const Edge&) const = default;
};

/// Resources and what they need of each other. Indexes are positions in `resources`, which are sorted by id.
struct ResourceGraph {
  std::vector<const resources::Resource*> resources;
  std::vector<std::vector<Edge>> needs;  ///< of each resource, in the order in which it states them
  std::vector<std::size_t> order;        ///< every resource, after all that it needs (but for those that
                                         ///< need each other); the same every time
  /// Resources whose needs formed a cycle, with the cycle as a path: "a/x needs b/y (why), which needs a/x
  /// (why)". Their changes have no valid order.
  std::map<std::size_t, SharedText> cycles;
  /// Resources whose id was used more than once. The graph has only one of each.
  std::vector<std::size_t> duplicates;
  resources::Resources owned;  ///< sorted by id; empty if the caller keeps the resources

  /// Frees a resource that is no longer needed, if the graph owns it.
  void release(std::size_t at);
};

/// Needs of resources that do not exist are dropped. The result never has a cycle or a repeated id: see
/// `cycles` and `duplicates`.
ResourceGraph make_graph(const resources::Resources& resources);
/// The same for a graph that owns the resources.
ResourceGraph make_graph_owning(resources::Resources resources);

}  // namespace kiln::planner

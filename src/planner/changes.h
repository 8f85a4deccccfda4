#pragma once

#include <cstdint>
#include <vector>

#include "planner/graph.h"

namespace kiln::planner {

/// How many resources a thread takes at a time.
inline constexpr std::size_t kResourcesPerGrain = 128;

Change change_of(const resources::Resource& resource, const Facts& facts);

/// What has to happen to each resource of a graph. Those that are as wanted, which may be 100,000, share one
/// Change with Verb::none and no id, which nobody alters.
class Changes {
 public:
  Changes(const ResourceGraph& graph, const Facts& facts);

  std::size_t size() const { return places_.size(); }
  /// How many resources were found to differ.
  std::size_t differing() const { return changes_.size() - 1; }
  /// By the resource's index in the graph.
  Change& operator[](std::size_t at) { return changes_[places_[at]]; }
  const Change& operator[](std::size_t at) const { return changes_[places_[at]]; }
  /// All that are not Verb::none, sorted by id.
  std::vector<Change> take() &&;

 private:
  std::vector<Change> changes_{1};  ///< the shared one first
  std::vector<std::uint32_t> places_;
};

}  // namespace kiln::planner

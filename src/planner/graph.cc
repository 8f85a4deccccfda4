#include "planner/graph.h"

#include <algorithm>
#include <optional>
#include <set>

namespace kiln::planner {
namespace {

const ResourceId& id_of(const resources::Resource* resource) {
  return resource->id();
}

std::optional<std::size_t> find(const ResourceGraph& graph, const ResourceId& id) {
  const auto found = std::ranges::lower_bound(graph.resources, id, {}, id_of);
  if (found == graph.resources.end() || (*found)->id() != id) return std::nullopt;
  return static_cast<std::size_t>(found - graph.resources.begin());
}

void add_needs(ResourceGraph& graph) {
  graph.needs.resize(graph.resources.size());
  std::set<SharedText> reasons;
  for (std::size_t at = 0; at < graph.resources.size(); ++at) {
    std::vector<resources::Need> needs = graph.resources[at]->needs();
    std::vector<Edge>& edges = graph.needs[at];
    edges.reserve(needs.size());
    for (resources::Need& need : needs) {
      // Consecutive ports mostly have the same needs.
      const Edge* const like =
          at > 0 && edges.size() < graph.needs[at - 1].size() ? &graph.needs[at - 1][edges.size()] : nullptr;
      const std::optional<std::size_t> to =
          like && graph.resources[like->to]->id() == need.resource ? like->to : find(graph, need.resource);
      if (!to) continue;
      const SharedText& reason = like && like->reason.text() == need.reason
                                     ? like->reason
                                     : *reasons.emplace(std::move(need.reason)).first;
      edges.push_back(
          {*to, reason, need.order_only, std::move(need.step), std::move(need.until), need.mutual});
    }
  }
}

/// Depth first with a stack of its own: a chain may be as long as there are resources.
class Visit {
 public:
  explicit Visit(ResourceGraph& graph) : graph_(graph), marks_(graph.resources.size(), Mark::fresh) {}

  /// Fills in the order. Returns a resource on a cycle instead if there is one, and describes it in `path`.
  std::optional<std::size_t> all(std::string& path) {
    graph_.order.clear();
    for (std::size_t at = 0; at < marks_.size(); ++at) {
      if (marks_[at] != Mark::fresh) continue;
      if (const auto member = from(at)) {
        path = cycle(*member);
        return member;
      }
    }
    return std::nullopt;
  }

 private:
  enum class Mark { fresh, open, done };
  struct Frame {
    std::size_t at;
    std::size_t next = 0;  ///< of its needs
  };

  std::optional<std::size_t> from(std::size_t start) {
    enter(start);
    while (!path_.empty()) {
      Frame& frame = path_.back();
      if (frame.next == graph_.needs[frame.at].size()) {
        marks_[frame.at] = Mark::done;
        graph_.order.push_back(frame.at);
        path_.pop_back();
        continue;
      }
      const Edge& need = graph_.needs[frame.at][frame.next++];
      if (need.mutual) continue;
      const std::size_t to = need.to;
      if (marks_[to] == Mark::open) return to;
      if (marks_[to] == Mark::fresh) enter(to);
    }
    return std::nullopt;
  }

  void enter(std::size_t at) {
    marks_[at] = Mark::open;
    path_.push_back({at});
  }

  std::string cycle(std::size_t to) const {
    const auto first = std::ranges::find(path_, to, &Frame::at);
    std::string text = graph_.resources[to]->id().text();
    for (auto frame = first; frame != path_.end(); ++frame) {
      const Edge& edge = graph_.needs[frame->at][frame->next - 1];
      text += (frame == first ? " needs " : ", which needs ") + graph_.resources[edge.to]->id().text() +
              " (" + edge.reason.text() + ')';
    }
    return text;
  }

  ResourceGraph& graph_;
  std::vector<Mark> marks_;
  std::vector<Frame> path_;
};

/// Which resources can be reached from `start` along these edges, including `start`.
std::vector<bool> reachable(const std::vector<std::vector<std::size_t>>& edges, std::size_t start) {
  std::vector<bool> seen(edges.size());
  seen[start] = true;
  for (std::vector<std::size_t> ahead{start}; !ahead.empty();) {
    const std::size_t at = ahead.back();
    ahead.pop_back();
    for (const std::size_t to : edges[at]) {
      if (!seen[to]) ahead.push_back(to);
      seen[to] = true;
    }
  }
  return seen;
}

/// Removes all cycles through `hub` and marks their resources. The hub takes over their other needs, so that
/// a resource that waits for any of them still waits for everything that they needed.
void break_cycles(ResourceGraph& graph, std::size_t hub, const SharedText& path) {
  std::vector<std::vector<std::size_t>> forward(graph.needs.size());
  std::vector<std::vector<std::size_t>> backward(graph.needs.size());
  for (std::size_t at = 0; at < graph.needs.size(); ++at)
    for (const Edge& need : graph.needs[at]) {
      if (need.mutual) continue;
      forward[at].push_back(need.to);
      backward[need.to].push_back(at);
    }
  const std::vector<bool> below = reachable(forward, hub);
  const std::vector<bool> above = reachable(backward, hub);
  const auto is_member = [&](std::size_t at) { return below[at] && above[at]; };
  std::vector<Edge> outside;
  for (std::size_t at = 0; at < graph.needs.size(); ++at) {
    if (!is_member(at)) continue;
    graph.cycles.emplace(at, path);
    for (const Edge& need : graph.needs[at])
      if (!need.mutual && !is_member(need.to))
        outside.push_back({.to = need.to, .reason = need.reason, .order_only = true});
    graph.needs[at] = {{.to = hub, .reason = path, .order_only = true}};
  }
  graph.needs[hub] = std::move(outside);
}

void remove_duplicates(ResourceGraph& graph) {
  std::size_t kept = 0;
  for (const resources::Resource* resource : graph.resources) {
    if (kept > 0 && graph.resources[kept - 1]->id() == resource->id())
      graph.duplicates.push_back(kept - 1);
    else
      graph.resources[kept++] = resource;
  }
  graph.resources.resize(kept);
}

}  // namespace

ResourceGraph make_graph(const resources::Resources& resources) {
  ResourceGraph graph;
  for (const auto& resource : resources) graph.resources.push_back(resource.get());
  if (!std::ranges::is_sorted(graph.resources, {}, id_of))
    std::ranges::stable_sort(graph.resources, {}, id_of);
  remove_duplicates(graph);
  add_needs(graph);
  graph.order.reserve(graph.resources.size());
  std::string path;
  while (const auto member = Visit(graph).all(path)) break_cycles(graph, *member, path);
  return graph;
}

ResourceGraph make_graph_owning(resources::Resources resources) {
  std::ranges::stable_sort(resources, {}, [](const auto& one) -> const ResourceId& { return one->id(); });
  ResourceGraph graph = make_graph(resources);
  graph.owned = std::move(resources);
  return graph;
}

void ResourceGraph::release(std::size_t at) {
  if (owned.size() != resources.size()) return;  // with duplicates, their positions differ
  owned[at].reset();
  resources[at] = nullptr;
}

}  // namespace kiln::planner

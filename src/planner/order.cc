#include "planner/order.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <tuple>
#include <unordered_map>

#include "base/assert.h"
#include "base/text.h"
#include "planner/chain_reason.h"

namespace kiln::planner {
namespace {

/// The steps of one resource: they follow each other in the graph.
struct Chain {
  std::size_t first = 0;
  std::size_t size = 0;
  bool empty() const { return size == 0; }
  std::size_t last() const { return first + size - 1; }
};

/// The step whose id ends with `:name`.
std::optional<std::size_t> find_step(const StepGraph& graph, const Chain& chain, const std::string& name) {
  if (name.empty()) return std::nullopt;
  for (std::size_t at = chain.first; at < chain.first + chain.size; ++at)
    if (graph.steps[at].id.ends_with(':' + name)) return at;
  return std::nullopt;
}

/// What waiting for a resource means: its last step or the one that is named, or, if it has none, those of
/// the resources that it needs.
class Tails {
 public:
  Tails(const ResourceGraph& resources, const StepGraph& graph, const std::vector<Chain>& chains,
        const std::vector<std::uint32_t>& holders)
      : resources_(resources), graph_(graph), chains_(chains), holders_(holders) {}

  /// To be called in the order of the graph. What steps of the resource `at` wait for; `step` says which.
  std::vector<Edge> edges_of(std::size_t at) {
    std::vector<Edge> edges;
    for (const Edge& need : resources_.needs[at]) {
      if (need.mutual) continue;
      if (const Chain& other = chains_[need.to]; !other.empty()) {
        const std::size_t step = find_step(graph_, other, need.until).value_or(other.last());
        edges.push_back({.to = step, .reason = need.reason, .step = need.step});
        continue;
      }
      const std::size_t holder = holders_[need.to];  // the graph has released the other rows of a run
      const auto tails = tails_.find(holder);
      if (tails == tails_.end()) continue;
      const std::string through =
          need.reason.text() + " (through " + resources_.resources[holder]->id().text() + ')';
      for (const std::size_t tail : tails->second)
        edges.push_back({.to = tail, .reason = through, .step = need.step});
    }
    // Of several reasons for one edge the one that was stated first is kept.
    const auto ends = [](const Edge& edge) { return std::tie(edge.to, edge.step); };
    std::ranges::stable_sort(edges, {}, ends);
    const auto twice = std::ranges::unique(edges, {}, ends);
    edges.erase(twice.begin(), twice.end());
    if (chains_[at].empty())
      for (const Edge& edge : edges) tails_[at].push_back(edge.to);
    return edges;
  }

 private:
  const ResourceGraph& resources_;
  const StepGraph& graph_;
  const std::vector<Chain>& chains_;
  const std::vector<std::uint32_t>& holders_;
  std::unordered_map<std::size_t, std::vector<std::size_t>> tails_;
};

/// Leaves out edges that another edge of the same step implies. A bounded look: a plan with an edge too many
/// is as right as one without.
class Reducer {
 public:
  explicit Reducer(const std::vector<std::vector<Edge>>& needs) : needs_(needs), seen_(needs.size(), 0) {}

  void reduce(std::vector<Edge>& edges) {
    if (edges.size() < 2) return;
    mark_below(edges);
    std::erase_if(edges, [&](const Edge& edge) { return seen_[edge.to] == round_; });
  }

 private:
  static constexpr std::size_t kLookAtMost = 512;

  void mark_below(const std::vector<Edge>& edges) {
    ++round_;
    std::vector<std::size_t> ahead;
    const auto look_below = [&](std::size_t step) {
      for (const Edge& below : needs_[step])
        if (seen_[below.to] != round_) {
          seen_[below.to] = round_;
          ahead.push_back(below.to);
        }
    };
    for (const Edge& edge : edges) look_below(edge.to);
    for (std::size_t looked = 0; looked < ahead.size() && looked < kLookAtMost; ++looked) {
      const std::size_t step = ahead[looked];
      look_below(step);
    }
  }

  const std::vector<std::vector<Edge>>& needs_;
  std::vector<std::size_t> seen_;
  std::size_t round_ = 0;
};

/// The steps one after the other, those of a resource as a chain. Returns where each resource's are.
std::vector<Chain> chain_up(std::vector<std::vector<Step>> steps, StepGraph& graph) {
  std::vector<Chain> chains;
  chains.reserve(steps.size());
  std::size_t all = 0;
  for (const std::vector<Step>& of_resource : steps) all += of_resource.size();
  graph.needs.reserve(all);
  for (std::vector<Step>& of_resource : steps) {
    chains.push_back({.first = graph.steps.size(), .size = of_resource.size()});
    for (Step& step : of_resource) {
      step.needs.clear();
      std::vector<Edge>& needs = graph.needs.emplace_back();
      if (graph.steps.size() > chains.back().first)
        needs.push_back({.to = graph.steps.size() - 1, .reason = kChainReason});
      graph.steps.push_back(std::move(step));
    }
    of_resource = std::vector<Step>();  // with its room
  }
  return chains;
}

/// Puts the two steps in order that a resource and one that needs it too have named, if that closes no
/// circle.
void add_mutual(const Edge& need, const Chain& own, const Chain& other, StepGraph& graph) {
  const auto from = find_step(graph, own, need.step);
  const auto to = find_step(graph, other, need.until);
  if (from && to && !waits_for(graph, *to, *from))
    graph.needs[*from].push_back({.to = *to, .reason = need.reason});
}

}  // namespace

bool waits_for(const StepGraph& graph, std::size_t from, std::size_t to) {
  std::vector<std::size_t> ahead{from};
  std::vector<bool> seen(graph.steps.size());
  while (!ahead.empty()) {
    const std::size_t at = ahead.back();
    ahead.pop_back();
    if (at == to) return true;
    if (seen[at]) continue;
    seen[at] = true;
    for (const Edge& edge : graph.needs[at]) ahead.push_back(edge.to);
  }
  return false;
}

StepGraph graph_of(std::vector<Step> steps) {
  StepGraph graph;
  std::unordered_map<std::string, std::size_t> places;
  for (Step& step : steps) {
    std::vector<Edge>& edges = graph.needs.emplace_back();
    for (const StepNeed& need : step.needs)
      edges.push_back({.to = places.at(need.step), .reason = need.reason});
    step.needs.clear();
    places.emplace(step.id, graph.steps.size());
    graph.steps.push_back(std::move(step));
  }
  return graph;
}

bool add_edge(StepGraph& graph, std::size_t from, std::size_t to, const std::string& reason) {
  if (waits_for(graph, to, from)) return false;
  if (std::ranges::count(graph.needs[from], to, &Edge::to) == 0)
    graph.needs[from].push_back({.to = to, .reason = reason});
  return true;
}

StepGraph connect(ResourceGraph resources, StepsOfResources steps) {
  StepGraph graph;
  std::vector<Chain> chains = chain_up(std::move(steps.steps), graph);
  for (std::size_t at = 0; at < chains.size(); ++at) chains[at] = chains[steps.holders[at]];
  Tails tails(resources, graph, chains, steps.holders);
  Reducer reducer(graph.needs);
  for (const std::size_t at : resources.order) {
    if (steps.holders[at] != at) continue;  // the first row of its run has the same needs
    const Chain& chain = chains[at];
    for (Edge& edge : tails.edges_of(at)) {
      if (chain.empty()) break;
      const std::size_t step = find_step(graph, chain, edge.step).value_or(chain.first);
      graph.needs[step].push_back({.to = edge.to, .reason = std::move(edge.reason)});
    }
    for (std::size_t step = chain.first; step < chain.first + chain.size; ++step)
      reducer.reduce(graph.needs[step]);
    if (std::ranges::none_of(resources.needs[at], &Edge::mutual))
      resources.needs[at] = std::vector<Edge>();  // its room is for the next
  }
  for (const std::size_t at : resources.order)
    for (const Edge& need : resources.needs[at])
      if (need.mutual) add_mutual(need, chains[at], chains[need.to], graph);
  return graph;
}

std::vector<std::size_t> depths(const std::vector<std::vector<Edge>>& needs,
                                const std::vector<std::size_t>& lengths) {
  // Kahn's algorithm from the steps that need nothing.
  std::vector<std::vector<std::size_t>> dependents(needs.size());
  std::vector<std::size_t> open(needs.size());
  std::vector<std::size_t> ready;
  for (std::size_t at = 0; at < needs.size(); ++at) {
    open[at] = needs[at].size();
    for (const Edge& edge : needs[at]) dependents[edge.to].push_back(at);
    if (open[at] == 0) ready.push_back(at);
  }
  std::vector<std::size_t> depth(needs.size(), 0);
  for (std::size_t next = 0; next < ready.size(); ++next) {
    const std::size_t done = ready[next];
    for (const std::size_t at : dependents[done]) {
      depth[at] = std::max(depth[at], depth[done] + lengths[done]);
      if (--open[at] == 0) ready.push_back(at);
    }
  }
  KILN_ASSERT(ready.size() == needs.size());
  return depth;
}

std::vector<Step> in_order(StepGraph graph) {
  const std::vector<std::size_t> depth = depths(graph.needs, std::vector<std::size_t>(graph.steps.size(), 1));
  std::vector<std::size_t> order(graph.steps.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::sort(order, [&](std::size_t left, std::size_t right) {
    return depth[left] != depth[right] ? depth[left] < depth[right]
                                       : natural_less(graph.steps[left].id, graph.steps[right].id);
  });
  for (std::size_t at = 0; at < graph.steps.size(); ++at) {
    std::vector<StepNeed>& needs = graph.steps[at].needs;
    for (Edge& edge : graph.needs[at]) needs.push_back({graph.steps[edge.to].id, edge.reason});
    std::ranges::sort(needs, {}, &StepNeed::step);
  }
  std::vector<Step> steps;
  steps.reserve(order.size());
  for (const std::size_t at : order) steps.push_back(std::move(graph.steps[at]));
  return steps;
}

}  // namespace kiln::planner

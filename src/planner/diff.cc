#include <algorithm>

#include "base/parallel.h"
#include "planner/changes.h"
#include "planner/defer.h"
#include "planner/planner.h"

namespace kiln::planner {
namespace {

void point_at_lines(const resources::Resource& resource, Change& change) {
  for (AttributeChange& attribute : change.attributes) attribute.span = resource.span_of(attribute.path);
}

/// Everything that is there goes.
std::vector<AttributeChange> lost(const State& observed) {
  std::vector<AttributeChange> changes;
  for (const auto& [path, value] : observed)
    changes.push_back({.path = path, .from = value, .to = std::nullopt, .span = {}});
  return changes;
}

struct Compare {
  const resources::Resource& resource;
  std::optional<State> wanted;
  Change& change;

  void operator()(const Unknown& unknown) const {
    change.verb = Verb::defer;
    change.why = unknown.why;
    change.reason = Reason::unknown;
  }
  void operator()(const resources::Foreign& foreign) const {
    change.verb = Verb::defer;
    change.why = foreign.why;
    change.reason = foreign.reason;
  }
  void operator()(const Absent&) {
    if (!wanted) return;
    change.verb = Verb::create;
    change.attributes.reserve(wanted->size());
    while (!wanted->empty()) {
      auto node = wanted->extract(wanted->begin());
      change.attributes.push_back(
          {.path = std::move(node.key()), .from = std::nullopt, .to = std::move(node.mapped()), .span = {}});
    }
    point_at_lines(resource, change);
  }
  void operator()(const State& observed) const {
    if (!wanted) {
      change.verb = Verb::remove;
      change.attributes = lost(observed);
      return;
    }
    change.attributes = difference(observed, *wanted);
    if (change.attributes.empty()) return;
    const auto replaces = [&](const AttributeChange& attribute) { return resource.replaces(attribute); };
    const auto replaced = std::ranges::find_if(change.attributes, replaces);
    change.verb = replaced == change.attributes.end() ? Verb::update : Verb::replace;
    if (change.verb == Verb::replace)
      change.why =
          replaced->path + " cannot be updated in place, so the resource is deleted and then recreated";
    point_at_lines(resource, change);
  }
};

}  // namespace

Change change_of(const resources::Resource& resource, const Facts& facts) {
  Change change;
  change.id = resource.id();
  change.host = resource.host();
  change.span = resource.span();
  std::visit(Compare{resource, resource.wanted(), change}, resource.observe(facts));
  if (change.verb != Verb::none) change.shorthand = resource.shorthand();
  return change;
}

Changes::Changes(const ResourceGraph& graph, const Facts& facts) : places_(graph.resources.size()) {
  changes_.resize(size() + 1);
  parallel_for(size(), kResourcesPerGrain,
               [&](std::size_t at) { changes_[at + 1] = change_of(*graph.resources[at], facts); });
  std::uint32_t kept = 1;
  for (std::size_t at = 0; at < size(); ++at) {
    Change change = std::move(changes_[at + 1]);
    if (std::ranges::binary_search(graph.duplicates, at))
      defer(change, {Reason::not_possible, "two resources have the id " + change.id.text() +
                                               "; neither is changed until only one is left"});
    if (change.verb == Verb::none) continue;
    if (const auto cycle = graph.cycles.find(at); cycle != graph.cycles.end() && change.verb != Verb::defer)
      defer(change,
            {Reason::not_possible, "no safe order exists in the current state: " + cycle->second.text() +
                                       "; plan again when the hosts are stable"});
    places_[at] = kept;
    changes_[kept++] = std::move(change);
  }
  changes_.resize(kept);
}

std::vector<Change> Changes::take() && {
  std::erase_if(changes_, [](const Change& change) { return change.verb == Verb::none; });
  return std::move(changes_);
}

std::vector<Change> diff(const resources::Resources& resources, const Facts& facts) {
  std::vector<Change> changes;
  changes.reserve(resources.size());
  for (const auto& resource : resources) changes.push_back(change_of(*resource, facts));
  std::ranges::sort(changes, {}, &Change::id);
  return changes;
}

}  // namespace kiln::planner

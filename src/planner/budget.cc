#include "planner/budget.h"

#include <algorithm>
#include <set>

#include "resources/kind.h"
#include "resources/resources.h"

namespace kiln::planner {
namespace {

constexpr std::size_t kAlwaysAllowed = 3;
constexpr std::size_t kNodesAlwaysAllowed = 1;

/// Whether the file no longer has the node.
bool is_former(const HostName& host, const Desired& desired) {
  const auto node = desired.nodes.find(host);
  return node != desired.nodes.end() && node->second.former;
}

bool is_loss(const Change& change, const Desired& desired) {
  const resources::Kind* const kind = resources::find_kind(change.id.kind);
  if (kind == nullptr || kind->no_loss == nullptr || !kind->no_loss(change.id)) return true;
  return kind->loss_with_node && is_former(change.host, desired);
}

/// Nodes that the file no longer has and that lose something. One whose machine has another name is not lost.
std::size_t nodes_lost(const Plan& plan, const Desired& desired) {
  std::set<HostName> nodes;
  for (const Change& change : plan.changes)
    if (change.verb == Verb::remove && is_former(change.host, desired)) nodes.insert(change.host);
  for (const auto& [name, waiting] : desired.waiting) nodes.erase(waiting.after);
  return nodes.size();
}

}  // namespace

Deletions deletions(const Plan& plan, const Desired& desired) {
  Deletions found;
  found.owned = plan.unchanged;
  for (const Change& change : plan.changes) {
    if (change.verb != Verb::create) ++found.owned;
    if (change.verb == Verb::remove && !resources::moves(change.id, desired) && is_loss(change, desired))
      found.lost.push_back(change.id);
  }
  found.allowed = desired.safety.max_delete ? static_cast<std::size_t>(*desired.safety.max_delete)
                                            : std::max(kAlwaysAllowed, found.owned / 10);
  found.nodes = nodes_lost(plan, desired);
  const std::size_t known = desired.nodes.size() + desired.waiting.size();
  found.nodes_allowed = desired.safety.max_delete ? known : std::max(kNodesAlwaysAllowed, known / 10);
  return found;
}

std::string to_text(const Deletions& deletions) {
  if (deletions.nodes > deletions.nodes_allowed)
    return "removes " + std::to_string(deletions.nodes) + " nodes that are no longer in the configuration (" +
           std::to_string(deletions.lost.size()) + " resources), but the limit for one apply is " +
           std::to_string(deletions.nodes_allowed);
  return "deletes " + std::to_string(deletions.lost.size()) + " of " + std::to_string(deletions.owned) +
         " resources, but the limit for one apply is " + std::to_string(deletions.allowed);
}

}  // namespace kiln::planner

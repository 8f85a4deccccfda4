#include "planner/security_order.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "catalog/catalog.h"
#include "model/id.h"
#include "model/plan.h"
#include "model/reason.h"
#include "model/row.h"
#include "model/spec.h"
#include "model/state.h"
#include "planner/graph.h"
#include "planner/order.h"
#include "resources/nb/global_options.h"

namespace kiln::planner {
namespace {

enum class SecurityPhase : std::uint8_t { before, filters, after };

bool is_acl(const ResourceId& id) {
  return id.kind == catalog::acl().name || id.kind == catalog::switch_acl().name;
}

/// The global options decide what happens to a packet that no ACL matches.
bool is_filter(const ResourceId& id) {
  return is_acl(id) || id.kind == catalog::port_group().name || id.kind == catalog::address_set().name ||
         id.kind == resources::kGlobalOptionsKind;
}

bool creates_port(const Change& change) {
  return change.verb == Verb::create && change.id.kind == catalog::logical_switch_port().name;
}

/// ACLs apply to a port by its switch and its name, so neither may change before or after them.
bool moves_port(const Change& change) {
  const RowKind& port = catalog::logical_switch_port();
  return change.verb == Verb::update && change.id.kind == port.name &&
         (change.touches(port.on) || change.touches("name"));
}

/// The change that a step of rows makes.
const Change& change_of_step(const Step& step, const std::vector<Change>& changes) {
  return *std::ranges::lower_bound(changes, step.resources.front(), {}, &Change::id);
}

/// Replaces the step's needs for new ports by what those ports need.
void bypass_new_ports(StepGraph& graph, std::size_t step, const std::set<std::size_t>& new_ports) {
  std::vector<Edge> needs;
  std::set<std::size_t> seen;
  const auto add = [&](const Edge& edge) {
    if (!new_ports.contains(edge.to) && seen.insert(edge.to).second) needs.push_back(edge);
  };
  for (const Edge& edge : graph.needs[step]) {
    add(edge);
    if (new_ports.contains(edge.to)) std::ranges::for_each(graph.needs[edge.to], add);
  }
  graph.needs[step] = std::move(needs);
}

}  // namespace

bool changes_filters(const std::vector<Change>& changes) {
  return std::ranges::any_of(
      changes, [](const Change& change) { return change.verb != Verb::none && is_filter(change.id); });
}

std::optional<SecurityPhases> security_phases(StepGraph& graph, const std::vector<std::size_t>& steps,
                                              const std::vector<Change>& changes) {
  std::unordered_map<std::size_t, SecurityPhase> phases;
  std::set<std::size_t> new_ports;
  std::vector<std::size_t> filters;
  std::vector<std::size_t> moves;
  for (const std::size_t at : steps) {
    const Change& change = change_of_step(graph.steps[at], changes);
    phases[at] = change.verb == Verb::remove ? SecurityPhase::before : SecurityPhase::after;
    if (creates_port(change)) new_ports.insert(at);
    if (is_filter(change.id)) filters.push_back(at);
    if (moves_port(change)) moves.push_back(at);
  }
  if (filters.empty()) return std::nullopt;
  filters.insert(filters.end(), moves.begin(), moves.end());
  for (const std::size_t at : filters) {
    phases[at] = SecurityPhase::filters;
    bypass_new_ports(graph, at, new_ports);
  }
  // What a filter needs comes before it, unless that needs a filter too. Other steps follow what they need.
  std::set<std::size_t> needed(filters.begin(), filters.end());
  for (const std::size_t at : steps | std::views::reverse)
    if (needed.contains(at))
      for (const Edge& edge : graph.needs[at])
        if (phases.contains(edge.to) && needed.insert(edge.to).second)
          phases[edge.to] = SecurityPhase::before;
  SecurityPhases sorted;
  for (const std::size_t at : steps) {
    SecurityPhase& phase = phases[at];
    for (const Edge& edge : graph.needs[at])
      if (const auto other = phases.find(edge.to); other != phases.end())
        phase = std::max(phase, other->second);
    if (phase == SecurityPhase::before) sorted.before.push_back(at);
    if (phase == SecurityPhase::filters) sorted.filters.push_back(at);
    if (phase == SecurityPhase::after) sorted.after.push_back(at);
  }
  return sorted;
}

std::map<ResourceId, Hindrance> held_for_security(const Plan& plan, const Desired& desired) {
  // An ACL whose change would do harm stays as it is, and works.
  const auto is_whole = [](const Change& change) {
    return change.reason == Reason::harmful && !change.waits;
  };
  // By the port group or switch: the deferred change that leaves its ACLs incomplete.
  std::map<ResourceId, const Change*> incomplete;
  for (const Change& change : plan.changes) {
    const RowKind* kind = change.verb == Verb::defer && is_acl(change.id) && !is_whole(change)
                              ? catalog::find_row_kind(change.id.kind)
                              : nullptr;
    if (kind != nullptr && desired.find(*kind, change.id.name) != nullptr)
      incomplete.emplace(ResourceId{kind->parent().name, std::string(change.id.parent())}, &change);
  }
  std::map<ResourceId, Hindrance> held;
  if (incomplete.empty()) return held;
  std::map<std::string, const Change*> unprotected;  // by port
  for (const auto& [holder, cause] : incomplete)
    if (holder.kind == catalog::port_group().name)
      for (const std::string& port : desired.find(catalog::port_group(), holder.name)->texts("ports"))
        unprotected.emplace(port, cause);
  const auto cause_in = [&](const char* kind, const ResourceId& child) -> const Change* {
    const auto found = incomplete.find({kind, std::string(child.parent())});
    return found == incomplete.end() ? nullptr : found->second;
  };
  for (const Change& change : plan.changes) {
    const Change* cause = nullptr;
    if (creates_port(change))
      cause = unprotected.contains(change.id.name) ? unprotected.at(change.id.name)
                                                   : cause_in(catalog::logical_switch().name, change.id);
    else if (change.verb == Verb::remove && is_acl(change.id))
      cause = cause_in(catalog::find_row_kind(change.id.kind)->parent().name, change.id);
    if (cause != nullptr)
      held.emplace(change.id,
                   Hindrance(cause->reason, "it must wait for ACL " + cause->id.name + ": " + cause->why));
  }
  return held;
}

}  // namespace kiln::planner

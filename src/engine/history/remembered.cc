#include "engine/history/remembered.h"

#include <algorithm>
#include <ranges>

#include "model/step_role.h"
#include "resources/ids.h"

namespace kiln::engine {
namespace {

/// "database/n1/nb:create" in parts.
struct OfMember {
  std::string node;
  Database database{};
  StepRole role{};
};

std::optional<OfMember> member_step(const std::string& id) {
  const std::optional<StepIdentity> step = read_step_id(id);
  if (!step) return std::nullopt;
  const std::string node(step->resource.parent());
  for (const Database database : kClustered)
    if (step->resource == resources::database_id(node, database)) return OfMember{node, database, step->role};
  return std::nullopt;
}

bool became_member(const PastStep& step) {
  return step.status == StepStatus::done || std::ranges::any_of(step.actions, [](const PastAction& action) {
           return action.outcome != PastAction::Outcome::failed;
         });
}

}  // namespace

std::map<Database, std::set<std::string>> remembered_members(const PastRuns& past) {
  static const std::set<StepRole> kEnter = {StepRole::create, StepRole::join, StepRole::adopt};
  static const std::set<StepRole> kLeave = {StepRole::retire, StepRole::kick};
  std::map<Database, std::set<std::string>> members;
  for (const PastRun& run : past.runs)
    for (const PastStep& step : run.steps) {
      const auto of = member_step(step.step);
      if (!of || step.actions.empty()) continue;
      // A cluster that kiln took over was made by nobody, and its servers are started by kiln.
      const bool started = of->role == StepRole::start && step.status == StepStatus::done;
      // A new database replaces the previous one with all its members.
      if (of->role == StepRole::create && step.status == StepStatus::done) members[of->database].clear();
      if (started || (kEnter.contains(of->role) && became_member(step)))
        members[of->database].insert(of->node);
      else if (kLeave.contains(of->role))
        members[of->database].erase(of->node);
    }
  return members;
}

std::map<std::string, std::string> remembered_nodes(const PastRuns& past) {
  std::map<std::string, std::string> nodes;
  for (const PastRun& run : past.runs | std::views::reverse) {
    for (const auto& [name, way] : run.nodes) nodes[name] = way.substr(0, way.find(' '));
    if (!nodes.empty()) break;
  }
  return nodes;
}

std::optional<std::string> remembered_way(const PastRuns& past, const std::string& node,
                                          const std::string& address) {
  std::optional<std::string> by_another;
  for (const PastRun& run : past.runs | std::views::reverse)
    for (const auto& [name, way] : run.nodes) {
      if (way.substr(0, way.find(' ')) != address) continue;
      if (name == node) return way;
      if (!by_another) by_another = way;
    }
  return by_another;
}

std::optional<Duration> remembered_time(const PastRuns& past, const Plan& plan) {
  const auto sorts = [](const auto& steps, auto id_of) {
    std::multiset<std::string> found;  // "chassis run" of "chassis/n2:run"
    for (const auto& step : steps)
      if (const std::string& id = step.*id_of; !step.actions.empty())
        found.insert(id.substr(0, id.find('/')) + ' ' + id.substr(id.rfind(':') + 1));
    return found;
  };
  const auto wanted = sorts(plan.steps, &Step::id);
  for (auto run = past.runs.rbegin(); run != past.runs.rend(); ++run) {
    std::vector<std::string> others;
    std::ranges::set_symmetric_difference(sorts(run->steps, &PastStep::step), wanted,
                                          std::back_inserter(others));
    if (run->result() == PastResult::complete && 20 * others.size() <= wanted.size()) return run->end->took;
  }
  return std::nullopt;
}

}  // namespace kiln::engine

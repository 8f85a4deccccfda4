#include "planner/purge.h"

#include <map>
#include <set>

#include "planner/draft.h"
#include "resources/ids.h"

namespace kiln::planner {
namespace {

Step wipe(const HostName& node, const std::vector<std::string>& earlier) {
  Step step = draft_step("purge/" + node + ":wipe", node, "wipe the remaining database files and the logs",
                         "--purge was given and the node is being removed");
  step.actions = {RemoveKept{}};
  step.irreversible = true;
  wait_for(step, earlier, "files are wiped only after the other removal steps have succeeded");
  return step;
}

}  // namespace

void add_purge(Plan& plan, const RunInput& desired, const Facts& facts) {
  std::set<HostName> staying;  // for now
  for (const Change& change : plan.changes)
    if (change.verb == Verb::defer) staying.insert(change.host);
  std::map<HostName, std::vector<std::string>> earlier;
  for (const Step& step : plan.steps) earlier[step.host].push_back(step.id);
  // A node is forgotten last: while it is remembered, a run that was killed is found and finished.
  std::map<std::string, Step> before;
  for (const NodeSpec* node : desired.nodes_in_file_order()) {
    if (node->state != "absent" || !desired.options.scope.has(node->name) || staying.contains(node->name))
      continue;
    if (!facts.seen<HostSeen>(node->name, HostLook{})) continue;
    before[resources::node_id(node->name).text() + ":key"] = wipe(node->name, earlier[node->name]);
  }
  std::vector<Step> steps;
  for (Step& step : plan.steps) {
    if (auto found = before.extract(step.id)) {
      wait_for(step, {found.mapped().id},
               "--purge first deletes the database files that are archived on the node");
      steps.push_back(std::move(found.mapped()));
    }
    steps.push_back(std::move(step));
  }
  for (auto& [key, step] : before) steps.push_back(std::move(step));
  plan.steps = std::move(steps);
}

}  // namespace kiln::planner

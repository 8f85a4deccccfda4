#include "base/text.h"
#include "resources/context.h"
#include "resources/kinds.h"
#include "resources/removal.h"

// Kind `guard/<node>`: of a run that was killed between ArmGuard and DisarmGuard.

namespace kiln::resources {
namespace {

/// One that is still armed would take back what this run finds as wanted. As the host is reached, it has no
/// cause to.
Removal left_guard(const NodeSpec& node, std::string_view state) {
  const bool armed = state == "armed";
  std::vector<Action> actions;
  // Without its state it does not restore once more, and undo what others have done since.
  if (state == "restored") actions.emplace_back(RemoveFile{kGuardPath});
  actions.push_back(armed ? Action(DisarmGuard{}) : Action(RollBack{}));
  return {.id = guard_id(node.name),
          .host = node.name,
          .span = node.places.self,
          .probes = {{node.name, FileLook{kGuardPath}}},
          .seen = {{"armed", armed}},
          .title = "remove the rollback timer that an interrupted run left on the host",
          .actions = std::move(actions)};
}

}  // namespace

void make_guards(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (const auto* state = context.facts.seen<FileSeen>(node->name, FileLook{kGuardPath}))
      resources.push_back(make_removal(left_guard(*node, trim(state->content))));
}

}  // namespace kiln::resources

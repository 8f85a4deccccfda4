#include "base/text.h"
#include "resources/context.h"
#include "resources/kinds.h"
#include "resources/steps.h"

// Kind `guard/<node>`: of a run that was killed between ArmGuard and DisarmGuard.

namespace kiln::resources {
namespace {

/// One that is still armed would take back what this run finds as wanted. As the host is reached, it has no
/// cause to.
class LeftGuard : public Resource {
 public:
  LeftGuard(const NodeSpec& node, std::string_view state)
      : Resource(guard_id(node.name), node.name, node.places.self),
        armed_(state == "armed"),
        restored_(state == "restored") {}

  std::vector<Probe> probes() const override { return {{host(), FileLook{kGuardPath}}}; }
  std::optional<State> wanted() const override { return std::nullopt; }
  Observation observe(const Facts&) const override { return State{{"armed", armed_}}; }
  Steps steps(const Change& change, const Facts&, Random&) const override {
    Step step =
        make_step(change, "remove", "remove the rollback timer that an interrupted run left on the host");
    // Without its state it does not restore once more, and undo what others have done since.
    if (restored_) step.actions.emplace_back(RemoveFile{kGuardPath});
    step.actions.push_back(armed_ ? Action(DisarmGuard{}) : Action(RollBack{}));
    return only(std::move(step));
  }

 private:
  bool armed_;
  bool restored_;
};

}  // namespace

void make_guards(const Context& context, Resources& resources) {
  for (const NodeSpec* node : context.desired.nodes_in_file_order())
    if (const auto* state = context.facts.seen<FileSeen>(node->name, FileLook{kGuardPath}))
      resources.push_back(std::make_unique<LeftGuard>(*node, trim(state->content)));
}

}  // namespace kiln::resources

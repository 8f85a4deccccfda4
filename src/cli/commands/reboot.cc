#include "planner/reboot.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "cli/approval.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/terminal.h"
#include "engine/carry_out.h"
#include "engine/safety/turn.h"
#include "render/reboot_text.h"

namespace kiln::cli {
namespace {

/// Nodes that are as they were when it began.
std::vector<HostName> not_rebooted(const planner::RollingReboot& reboot, const Report& report) {
  std::vector<HostName> nodes;
  for (const HostName& node : reboot.order) {
    const auto step = std::ranges::find(report.steps, planner::reboot_step_id(node), &StepReport::step);
    if (step == report.steps.end() || step->status != StepStatus::done) nodes.push_back(node);
  }
  return nodes;
}

ExitCode run_reboot(const Arguments& arguments, World& world, Screen& screen) {
  std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  // The options say who is rebooted; whether all is well is a question to every node.
  const Scope scope = std::exchange(wanted->desired.options.scope, {});
  const RunInput& desired = wanted->desired;
  Session session(desired, world, arguments, screen);
  Terminal terminal(*wanted, arguments, world, screen);
  auto planned = engine::plan_for(desired, session, terminal);
  if (!planned) return terminal.end(planned.error());
  const auto plan = [&] { return planner::plan_reboot(desired, planned->facts, planned->plan, scope); };
  const planner::RollingReboot reboot = plan();
  if (!reboot.refusals.empty()) {
    screen.error(render::reboot_refusals_text(reboot), "nothing was changed");
    return ExitCode::gate_closed;
  }
  screen.talk(render::reboot_text(reboot, screen.err_style()) + '\n');
  const std::string question = "Reboot " + count_of(reboot.order.size(), "node", "nodes") + " of " +
                               desired.cluster.name + ", one at a time? [y/N] ";
  if (const ExitCode closed = check_approval(question, arguments, screen); closed != ExitCode::done)
    return closed;
  const engine::Policy policy = policy_of(arguments, desired, "reboot");
  if (const auto held = engine::take_turn(reboot.plan, desired, policy, session, terminal))
    return terminal.end(*held);
  const bool moved = session.lease() && session.lease()->moved_since(planned->facts);
  if (moved || screen.asked() > 0) {
    planned = engine::plan_for(desired, session, terminal);
    if (!planned) return terminal.end(planned.error());
    if (const planner::RollingReboot now = plan(); !(now == reboot)) {
      screen.error(now.refusals.empty() ? "the nodes changed in the meantime: run `kiln reboot` again"
                                        : render::reboot_refusals_text(now),
                   "nothing was changed");
      return ExitCode::stale;
    }
  }
  Report report = engine::run_steps(reboot.plan, desired, policy.command, session, terminal);
  if (all_done(report.steps) && !report.interrupted)
    engine::prove(desired, session.seams(), session.limits(), report);
  const ExitCode code = terminal.end(report);
  if (const std::vector<HostName> left = not_rebooted(reboot, report); !left.empty())
    screen.talk("to resume: run kiln apply, then kiln reboot --node " + join(left, ",") + ' ' +
                arguments.file + '\n');
  return code;
}

}  // namespace

CommandSpec reboot_command() {
  return {.name = "reboot",
          .group = CommandGroup::change,
          .summary = "reboot nodes one at a time, with health checks",
          .detail =
              "Starts only if the plan is empty and all cluster members are healthy. Otherwise exits with "
              "4.\n\n"
              "Reboots the chassis first, then the central nodes, and the database leaders last. Each node "
              "hands over its leadership, stops ovn-northd and ovn-controller, and reboots. kiln continues "
              "with the next node when the node's databases have caught up and its chassis is registered "
              "again. If a node does not come back, kiln stops (exit code 7).",
          .example = "kiln reboot --exclude n3",
          .takes_file = true,
          .options = {kOnlyNode, kExclude, kAutoApprove, kLockTimeout, kDiagnostics, kJson, kJsonInto},
          .needs_nodes = true,
          .why_no_sandbox = kWorksOnHosts,
          .run = run_reboot};
}

}  // namespace kiln::cli

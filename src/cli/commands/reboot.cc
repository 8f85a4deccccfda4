#include <utility>

#include "base/text.h"
#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/terminal.h"
#include "engine/maintenance/maintenance.h"

namespace kiln::cli {
namespace {

ExitCode run_reboot(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  // The options say who is rebooted; whether all is well is a question to every node.
  const Scope scope = std::exchange(wanted.desired.options.scope, {});
  const RunInput& desired = wanted.desired;
  Session session(desired, world, arguments, screen);
  Terminal terminal(wanted, arguments, world, screen);
  const auto result =
      engine::reboot_nodes(scope, desired, session, policy_of(arguments, desired, "reboot"), terminal);
  if (!result) return terminal.end(result.error());
  const ExitCode code = terminal.end(result->report);
  if (!result->not_rebooted.empty())
    screen.talk("to resume: run kiln apply, then kiln reboot --node " + join(result->not_rebooted, ",") +
                ' ' + arguments.file + '\n');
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
          .options = {kOnlyNode, kExclude, kAutoApprove, kAllowLoss, kLockTimeout, kDiagnostics},
          .sources = "live",
          .formats = "text|json",
          .needs_nodes = true,
          .why_no_sandbox = kWorksOnHosts,
          .run = with_wanted<run_reboot>};
}

}  // namespace kiln::cli

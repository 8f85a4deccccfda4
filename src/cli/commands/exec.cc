#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/sandbox_target.h"
#include "cli/screen.h"
#include "cli/session.h"
#include "sandbox/sandbox.h"
#include "transport/control_sockets.h"
#include "transport/run_script.h"

namespace kiln::cli {
namespace {

Result<int> exec_in_sandbox(const Arguments& arguments, const World& world) {
  KILN_TRY_ASSIGN(const sandbox::Sandbox found, sandbox::find(arguments.file, world.environment));
  sandbox::Variables variables = found.variables(world.environment("PATH"));
  variables["KILN_SANDBOX"] = found.directory;
  return sandbox::run_in_foreground(transport::with_control_sockets(arguments.remote, found.directory),
                                    variables);
}

ExitCode run_exec(const Arguments& arguments, World& world, Screen& screen) {
  if (arguments.sandbox && !arguments.word.empty())
    return screen.fail(ExitCode::usage, no_node_in_sandbox(arguments.word));
  if (arguments.sandbox) {
    const Result<int> code = exec_in_sandbox(arguments, world);
    if (!code) screen.error(code.error().text(), "");
    return static_cast<ExitCode>(code.value_or(255));
  }
  Arguments of_node = arguments;
  of_node.nodes = {arguments.word};
  const std::optional<Wanted> wanted = load_wanted(of_node, world, screen);
  if (!wanted) return ExitCode::invalid;
  Session session(wanted->desired, world, arguments, screen);
  const auto ended = session.seams().transport.run(arguments.word, transport::tool_script(arguments.remote),
                                                   std::chrono::minutes(10));
  if (!ended) {
    screen.error(arguments.word + ": " + ended.error().text(), "");
    return static_cast<ExitCode>(255);  // as ssh(1)
  }
  screen.result(ended->output);
  if (!ended->errors.empty()) screen.talk(ended->errors);
  return static_cast<ExitCode>(ended->exit_code);
}

}  // namespace

CommandSpec exec_command() {
  return {.name = "exec",
          .group = CommandGroup::other,
          .summary = "run an OVN tool or any other command on a node",
          .detail =
              "Runs the command as root, with the endpoints and certificates that the OVN tools need. "
              "`ovn-appctl -t nb` and `ovn-appctl -t sb` address the database servers.\n\n"
              "The command gets no stdin and times out after ten minutes. Its output is shown when it "
              "ends. kiln exits with the command's exit code, or with 255 if the node is unreachable.\n\n"
              "With --sandbox, leave out NODE. The command then runs on this machine, as you, with the "
              "variables of `kiln sandbox env`.",
          .example = "kiln exec n1 -- ovn-nbctl show",
          .takes_file = true,
          .sources = "live|sandbox",
          .takes_command = true,
          .needs_nodes = true,
          .run = run_exec};
}

}  // namespace kiln::cli

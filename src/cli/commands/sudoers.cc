#include <set>

#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/screen.h"
#include "cli/session.h"

namespace kiln::cli {
namespace {

ExitCode run_sudoers(Wanted& wanted, const Arguments& /*arguments*/, World& /*world*/, Screen& screen) {
  std::set<std::string> users;
  for (const auto& [name, node] : wanted.desired.nodes)
    if (node.ssh.become == "sudo" && wanted.desired.options.scope.has(name)) users.insert(node.ssh.user);
  if (users.empty()) return screen.fail(ExitCode::failed, "no node has `become = \"sudo\"`");
  std::string text = "# /etc/sudoers.d/kiln, mode 0440. This rule grants full root access.\n";
  for (const std::string& user : users) text += '"' + user + "\" ALL=(root) NOPASSWD: /bin/sh -s\n";
  screen.result(text);
  return ExitCode::done;
}

}  // namespace

CommandSpec sudoers_command() {
  return {.name = "sudoers",
          .group = CommandGroup::set_up,
          .summary = "print the sudoers rule that kiln needs",
          .detail =
              "The rule allows one command, a root shell. A list of individual commands would be no safer: "
              "a user who can install packages and write systemd units already has full root access.",
          .example = "kiln sudoers",
          .takes_file = true,
          .options = {kOnlyNode},
          .sources = "local",
          .needs_nodes = true,
          .why_no_sandbox = kWorksOnHosts,
          .run = with_wanted<run_sudoers>};
}

}  // namespace kiln::cli

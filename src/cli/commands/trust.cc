#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/screen.h"
#include "cli/session.h"
#include "engine/execution/runner.h"
#include "transport/login_throttle.h"
#include "transport/private_directory.h"
#include "transport/ssh_options.h"

namespace kiln::cli {
namespace {

Result<std::string> scan(const NodeSpec& node, const Desired& desired, FileIo& files,
                         transport::LoginThrottle& throttle) {
  if (node.ssh.local) return "";
  const transport::PrivateDirectory directory(transport::private_places());
  if (directory.path().empty()) return fail(ErrorCode::failed, "cannot create a temporary directory");
  return transport::scan_host_key({.name = node.name,
                                   .address = node.ssh.host.empty() ? node.address : node.ssh.host,
                                   .ssh = node.ssh,
                                   .hidden = transport::secret_variables(desired),
                                   .throttle = &throttle},
                                  directory.path(), files);
}

ExitCode run_trust(Wanted& wanted, const Arguments& arguments, World& world, Screen& screen) {
  std::vector<const NodeSpec*> nodes = wanted.desired.nodes_in_file_order();
  std::erase_if(nodes, [&](const NodeSpec* node) { return !wanted.desired.options.scope.has(node->name); });
  std::vector<Result<std::string>> keys(nodes.size());
  transport::LoginThrottle throttle;
  engine::ThreadRunner runner;
  engine::for_each(runner, nodes.size(), arguments.parallelism, [&](std::size_t at) {
    keys[at] = scan(*nodes[at], wanted.desired, world.files, throttle);
  });
  ExitCode code = ExitCode::done;
  for (std::size_t at = 0; at < nodes.size(); ++at) {
    screen.result(keys[at].value_or(""));
    if (keys[at]) continue;
    screen.error("cannot read the host key of " + nodes[at]->name + ": " + keys[at].error().text(), "");
    code = ExitCode::failed;
  }
  return code;
}

}  // namespace

CommandSpec trust_command() {
  return {.name = "trust",
          .group = CommandGroup::set_up,
          .summary = "print the nodes' SSH host keys in known_hosts format",
          .detail =
              "Prints each host key below a comment with its fingerprint. A man in the middle could have "
              "forged these keys, so compare each fingerprint with the output of `ssh-keygen -lf "
              "/etc/ssh/ssh_host_ed25519_key.pub` on the host's console.\n\n"
              "Save the output to a file, commit the file, and set `[ssh] known-hosts` to its path. The "
              "keys of jump hosts must already be known.",
          .example = "kiln trust scan --node n4",
          .takes_file = true,
          .options = {kOnlyNode},
          .sources = "live",
          .verbs = "scan",
          .needs_nodes = true,
          .why_no_sandbox = kWorksOnHosts,
          .run = with_wanted<run_trust>};
}

}  // namespace kiln::cli

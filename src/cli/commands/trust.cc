#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/screen.h"
#include "cli/session.h"
#include "engine/runner.h"
#include "transport/login_throttle.h"
#include "transport/private_directory.h"
#include "transport/ssh_options.h"

namespace kiln::cli {
namespace {

Result<std::string> scan(const NodeSpec& node, const Desired& desired, FileIo& files,
                         transport::LoginThrottle& throttle) {
  if (node.ssh.local) return "";
  const transport::PrivateDirectory directory(transport::private_places());
  if (directory.path().empty()) return fail(ErrorCode::failed, "there is no room for a temporary folder");
  return transport::scan_host_key({.name = node.name,
                                   .address = node.ssh.host.empty() ? node.address : node.ssh.host,
                                   .ssh = node.ssh,
                                   .hidden = transport::secret_variables(desired),
                                   .throttle = &throttle},
                                  directory.path(), files);
}

ExitCode run_trust(const Arguments& arguments, World& world, Screen& screen) {
  const std::optional<Wanted> wanted = load_wanted(arguments, world, screen);
  if (!wanted) return ExitCode::invalid;
  std::vector<const NodeSpec*> nodes = wanted->desired.nodes_in_file_order();
  std::erase_if(nodes, [&](const NodeSpec* node) { return !wanted->desired.scope.has(node->name); });
  std::vector<Result<std::string>> keys(nodes.size());
  transport::LoginThrottle throttle;
  engine::ThreadRunner runner;
  engine::for_each(runner, nodes.size(), arguments.parallelism, [&](std::size_t at) {
    keys[at] = scan(*nodes[at], wanted->desired, world.files, throttle);
  });
  ExitCode code = ExitCode::done;
  for (std::size_t at = 0; at < nodes.size(); ++at) {
    screen.result(keys[at].value_or(""));
    if (keys[at]) continue;
    screen.error("no key of " + nodes[at]->name + ": " + keys[at].error().text(), "");
    code = ExitCode::failed;
  }
  return code;
}

}  // namespace

CommandSpec trust_command() {
  return {
      .name = "trust",
      .group = "Write",
      .summary = "`trust scan` prints the SSH host keys that the nodes show",
      .detail =
          "As lines of known_hosts, each below its fingerprint. Whoever is between could have shown them:\n"
          "compare with `ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub` at each console, then commit\n"
          "the file and name it in `[ssh] known-hosts`. Jump hosts have to be known already.",
      .example = "kiln trust scan --node n4",
      .takes_file = true,
      .options = {kNode},
      .verbs = "scan",
      .run = run_trust};
}

}  // namespace kiln::cli

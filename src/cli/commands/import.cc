#include "survey/import.h"

#include <fmt/format.h>

#include "cli/commands/commands.h"
#include "cli/import_text.h"
#include "cli/option_values.h"
#include "cli/session.h"
#include "cli/write_checked.h"
#include "config/load.h"
#include "engine/pending.h"

namespace kiln::cli {
namespace {

std::string take_from(Arguments& arguments, const std::string& value) {
  arguments.from = value;
  return value == "microovn" ? "" : "`" + value + "` is not microovn";
}

std::string beside(const std::string& file, const std::string& name) {
  const std::size_t slash = file.rfind('/');
  return slash == std::string::npos ? name : file.substr(0, slash + 1) + name;
}

/// The hosts, named by their addresses: what they are called is found out.
Desired hosts_of(const Arguments& arguments, std::map<std::string, std::string>& names) {
  Desired hosts;
  for (const InitNode& host : arguments.init.nodes) {
    NodeSpec& node = hosts.nodes[host.address];
    node.name = node.address = host.address;
    node.order = static_cast<int>(hosts.nodes.size());
    if (!arguments.init.user.empty()) node.ssh.user = arguments.init.user;
    node.ssh.become = arguments.init.become;
    node.ssh.identity_file = arguments.init.identity;
    node.ssh.known_hosts = arguments.init.known_hosts;
    if (!host.name.empty()) names[host.address] = host.name;
  }
  return hosts;
}

Result<survey::Imported> from_hosts(const Arguments& arguments, World& world, Screen& screen) {
  std::map<std::string, std::string> names;
  const Desired hosts = hosts_of(arguments, names);
  Session session(hosts, world, arguments, screen);
  return survey::import_hosts(hosts, names, arguments.init.cluster, session.seams(), session.limits());
}

/// Some settings cannot be read from the hosts, such as `[packages] files`. A plan shows whether any is
/// missing.
void warn_if_plan_is_not_empty(const Arguments& arguments, World& world, Screen& screen) {
  const config::Loaded loaded = config::load(arguments.file, world.files);
  if (!loaded.desired) return;
  Session session(*loaded.desired, world, arguments, screen);
  const Facts facts = engine::observe(*loaded.desired, engine::plan_probes(*loaded.desired), session.seams(),
                                      session.limits());
  const engine::Pending pending = engine::pending(*loaded.desired, facts, world.random);
  screen.progress().clear_for_result();
  if (!pending.changes.empty())
    screen.talk(
        "warning: the imported configuration differs from the hosts; review the plan before you apply it: " +
        engine::changes_in_short(pending) + '\n');
}

ExitCode run_import(const Arguments& arguments, World& world, Screen& screen) {
  const std::string& file = arguments.file;
  const bool of_tree = !arguments.tree.empty();
  if (of_tree != !arguments.from.empty() || of_tree == !arguments.init.nodes.empty()) {
    screen.error(of_tree || !arguments.from.empty() ? "--from and --tree go together, and without --host"
                                                    : "--host is missing",
                 "nothing was written");
    return ExitCode::usage;
  }
  if (!may_replace(file, arguments, world, screen)) return ExitCode::failed;
  std::string ca_certificate;
  const Result<survey::Imported> imported =
      of_tree ? survey::import_microovn(arguments.tree, arguments.init.cluster, world.files, ca_certificate)
              : from_hosts(arguments, world, screen);
  if (!imported) {
    screen.error(imported.error().text(), "nothing was written");
    return ExitCode::failed;
  }
  std::string text;
  for (const std::string& name : imported->desired.ca.trust) {
    if (const Result<> written = world.files.write(beside(file, name), imported->desired.ca.anchors, 0644);
        !written) {
      screen.error(written.error().text(), "nothing was written");
      return ExitCode::failed;
    }
    text += fmt::format("wrote {}\n", beside(file, name));
  }
  if (const ExitCode code =
          write_checked(file, import_text(*imported, arguments.init), "the hosts", world, screen);
      code != ExitCode::done)
    return code;
  const std::string ca = beside(file, imported->desired.ca.dir + "/ca.pem");
  text += fmt::format("wrote {}\n", file);
  if (!ca_certificate.empty() && !world.files.is_there(ca)) {
    if (const Result<> written = world.files.write(ca, ca_certificate, 0644); !written) {
      screen.error(written.error().text(), "the file is written, the CA certificate is not");
      return ExitCode::failed;
    }
    text += fmt::format("wrote {}\n", ca);
  }
  if (!of_tree && !imported->desired.cluster.adopt) warn_if_plan_is_not_empty(arguments, world, screen);
  screen.result(text + fmt::format("\nNext: read its comments, then\n  kiln plan {}\n", file));
  return ExitCode::done;
}

}  // namespace

CommandSpec import_command() {
  return {
      .name = "import",
      .group = "Write",
      .summary = "write the file of what hosts run already",
      .detail =
          "Looks at the hosts, which know nothing of kiln or were made by it, and writes what they\n"
          "run: services, addresses, tunnels, bridges, logical switches and ports. Changes nothing\n"
          "on them. A comment stands wherever something was guessed, or stays outside of the file.\n"
          "A host's name is its chassis' (system-id), or its own. With --from microovn it reads a\n"
          "recorded host tree instead. A FILE that is there is kept.",
      .example = "kiln import --name edge --host 192.0.2.11 --host 192.0.2.12=n2",
      .takes_file = true,
      .options = {{"--host", "HOST", "ADDRESS[=NAME]; repeatable", nullptr,
                   [](Arguments& to, const std::string& value) { return take_host(to.init, value); }, true},
                  {"--name", "NAME", "of the cluster", nullptr, take_init<&InitAnswers::cluster>},
                  {"--from", "SOURCE", "microovn: not hosts, but what --tree holds", nullptr, take_from},
                  {"--tree", "DIR", "a host's folder that holds data/, or a folder of such", nullptr,
                   take_text<&Arguments::tree>},
                  {"--ssh-user", "USER", "to log in as (root)", nullptr, take_init<&InitAnswers::user>},
                  {"--ssh-become", "HOW", "sudo, if that is not root", nullptr,
                   take_init<&InitAnswers::become>},
                  {"--ssh-identity", "FILE", "private key", nullptr, take_init<&InitAnswers::identity>},
                  {"--ssh-known-hosts", "FILE", "the hosts' keys", nullptr,
                   take_init<&InitAnswers::known_hosts>},
                  {"--force", "", "replace FILE", &Arguments::force}},
      .run = run_import};
}

}  // namespace kiln::cli

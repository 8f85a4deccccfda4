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
  return value == "microovn" ? "" : "`" + value + "` is not supported; the only value is `microovn`";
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
    screen.error(of_tree || !arguments.from.empty()
                     ? "--from and --tree must be used together, and without --host"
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
          write_checked(file, import_text(*imported, arguments.init), "the imported settings", world, screen);
      code != ExitCode::done)
    return code;
  const std::string ca = beside(file, imported->desired.ca.dir + "/ca.pem");
  text += fmt::format("wrote {}\n", file);
  if (!ca_certificate.empty() && !world.files.is_there(ca)) {
    if (const Result<> written = world.files.write(ca, ca_certificate, 0644); !written) {
      screen.error(written.error().text(), "the configuration was written, but the CA certificate was not");
      return ExitCode::failed;
    }
    text += fmt::format("wrote {}\n", ca);
  }
  if (!of_tree && !imported->desired.cluster.adopt) warn_if_plan_is_not_empty(arguments, world, screen);
  screen.result(text + '\n' + import_next_steps(imported->desired, file, world.files));
  return ExitCode::done;
}

}  // namespace

CommandSpec import_command() {
  return {.name = "import",
          .group = CommandGroup::set_up,
          .summary = "write a configuration from an existing deployment",
          .detail =
              "Inspects the hosts and writes a configuration with their services, addresses, tunnels, "
              "bridges, logical switches and ports. The hosts may have been set up by kiln or in another "
              "way. Changes nothing on them.\n\n"
              "Comments mark every guess and everything that was left out. Each node is named after its "
              "chassis (system-id), or else after its hostname.\n\n"
              "With --from microovn, reads a copy of MicroOVN's files instead of the hosts. An existing "
              "FILE is overwritten only with --force.",
          .example = "kiln import --name edge --host 192.0.2.11 --host 192.0.2.12=n2",
          .takes_file = true,
          .options =
              {{"--host", "HOST", "a host to inspect, as ADDRESS[=NAME]; repeatable", nullptr,
                [](Arguments& to, const std::string& value) { return take_host(to.init, value); }, true},
               {"--name", "NAME", "the cluster name", nullptr, take_init<&InitAnswers::cluster>},
               {"--from", "SOURCE", "with the value `microovn`: read --tree instead of hosts", nullptr,
                take_from},
               {"--tree", "DIR",
                "a copy of one host's MicroOVN directory (it contains data/), or a directory of such copies",
                nullptr, take_text<&Arguments::tree>},
               {"--ssh-user", "USER", "the SSH user (default: root)", nullptr, take_init<&InitAnswers::user>},
               {"--ssh-become", "HOW", "`sudo`, if the SSH user is not root", nullptr,
                take_init<&InitAnswers::become>},
               {"--ssh-identity", "FILE", "the SSH private key", nullptr, take_init<&InitAnswers::identity>},
               {"--ssh-known-hosts", "FILE", "the SSH known_hosts file", nullptr,
                take_init<&InitAnswers::known_hosts>},
               {"--force", "", "overwrite FILE if it exists", &Arguments::force}},
          .run = run_import};
}

}  // namespace kiln::cli

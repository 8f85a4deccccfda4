#include "import/import.h"

#include <fmt/format.h>

#include "cli/commands/commands.h"
#include "cli/option_values.h"
#include "cli/remote_options.h"
#include "cli/sandbox_target.h"
#include "cli/session.h"
#include "cli/shared_options.h"
#include "cli/write_checked.h"
#include "config/load.h"
#include "config/paths.h"
#include "engine/observation/pending.h"
#include "import/ovirt.h"
#include "import/text.h"
#include "sandbox/sandbox.h"

namespace kiln::cli {
namespace {

constexpr const char* kOvirtSource = "ovirt-provider";

std::string take_from(Arguments& arguments, const std::string& value) {
  arguments.from = value;
  return one_of(value, {"microovn", kOvirtSource});
}

std::string beside(const std::string& file, const std::string& name) {
  const std::size_t slash = file.rfind('/');
  return slash == std::string::npos ? name : file.substr(0, slash + 1) + name;
}

/// The hosts, named by their addresses: what they are called is found out.
Desired hosts_of(const Arguments& arguments, std::map<std::string, std::string>& names) {
  Desired hosts;
  for (const NodeSpec& host : arguments.init.nodes) {
    NodeSpec& node = hosts.nodes[host.address];
    node.name = node.address = host.address;
    node.order = static_cast<int>(hosts.nodes.size());
    node.ssh = ssh_of(arguments.init);
    if (!host.name.empty()) names[host.address] = host.name;
  }
  return hosts;
}

Result<importer::Imported> from_hosts(const Arguments& arguments, World& world, Screen& screen) {
  std::map<std::string, std::string> names;
  const Desired hosts = hosts_of(arguments, names);
  Session session(hosts, world, arguments, screen);
  return importer::import_hosts(hosts, names, arguments.init.cluster, session.seams(), session.limits(),
                                arguments.from == kOvirtSource);
}

/// A path in the directory of `file` or below it becomes relative, so that the directory can be moved.
std::string relative_to(const std::string& path, const std::string& file) {
  const std::string directory = beside(config::absolute_path(file, ""), "");
  return path.starts_with(directory) ? path.substr(directory.size()) : path;
}

Result<importer::Imported> from_northbound(const Arguments& arguments, World& world, Screen& screen) {
  Desired source;
  KILN_TRY_ASSIGN(source.northbound, northbound_to_read(arguments, world));
  Session session(source, world, arguments, screen);
  KILN_TRY_ASSIGN(importer::Imported imported,
                  importer::import_northbound(source, arguments.init.cluster, arguments.with_api,
                                              session.seams(), session.limits()));
  if (arguments.sandbox) {
    KILN_TRY_ASSIGN(const sandbox::Sandbox found, sandbox::find(arguments.file, world.environment));
    imported.desired.sandbox = found.directory;
  }
  RemoteSpec& written = imported.desired.northbound;
  for (std::string* const path : {&written.private_key, &written.certificate, &written.ca_cert})
    *path = relative_to(*path, arguments.file);
  return imported;
}

/// What is wrong with the combination of options, or "".
std::string why_no_source(const Arguments& arguments) {
  const RemoteSpec& remote = arguments.northbound;
  const bool of_tree = !arguments.tree.empty() || !arguments.from.empty();
  const bool of_hosts = !arguments.init.nodes.empty();
  if (arguments.sandbox && (of_tree || of_hosts || !remote.remotes.empty()))
    return "--sandbox cannot be used with --northbound, --host, --from or --tree";
  if (std::string why = why_wrong_source(arguments, !arguments.tree.empty(), "--tree"); !why.empty())
    return why;
  if (remote.remotes.empty()) {
    if (!(remote.private_key + remote.certificate + remote.ca_cert).empty())
      return "the TLS options need --northbound";
    if (arguments.sandbox) return "";
    if (arguments.with_api) return "--api needs --northbound or --sandbox";
    if (arguments.from == kOvirtSource)
      return of_hosts == arguments.tree.empty() ? "" : "--from ovirt-provider needs either --host or --tree";
    if (!of_tree) return of_hosts ? "" : "--host is missing; to read only a database, use --northbound";
    const bool is_complete = !arguments.tree.empty() && !arguments.from.empty();
    return is_complete && !of_hosts ? ""
           : arguments.from.empty() ? "--tree needs --from microovn or --from ovirt-provider"
                                    : "--from microovn needs --tree, and no --host";
  }
  if (of_tree || of_hosts) return "--northbound cannot be used with --host, --from or --tree";
  return why_tls_files_are_missing(remote);
}

/// Some settings cannot be read from the hosts, such as `[packages] files`. A plan shows whether any is
/// missing.
void warn_if_plan_is_not_empty(const Arguments& arguments, World& world, Screen& screen) {
  config::Loaded loaded = config::load(arguments.file, world.files);
  if (!loaded.desired) return;
  if (arguments.sandbox && !direct_at_sandbox(*loaded.desired, arguments.file, world, screen)) return;
  const RunInput imported(*loaded.desired);
  Session session(imported, world, arguments, screen);
  const Facts facts =
      engine::observe(imported, engine::plan_probes(imported), session.seams(), session.limits());
  const engine::Pending pending = engine::pending(imported, facts, world.random);
  screen.progress().clear_for_result();
  if (!pending.changes.empty())
    screen.talk(
        "warning: the imported configuration differs from the hosts; review the plan before you apply it: " +
        engine::changes_in_short(pending) + '\n');
}

ExitCode run_import(const Arguments& arguments, World& world, Screen& screen) {
  const std::string& file = arguments.file;
  const bool of_tree = !arguments.tree.empty();
  if (const std::string why = why_no_source(arguments); !why.empty()) {
    screen.error(why, "nothing was written");
    return ExitCode::usage;
  }
  if (!may_replace(file, arguments, world, screen)) return ExitCode::failed;
  std::string ca_certificate;
  Result<importer::Imported> imported =
      of_tree && arguments.from == kOvirtSource
          ? importer::import_ovirt_tree(arguments.tree, arguments.init.cluster, world.files)
      : of_tree
          ? importer::import_microovn(arguments.tree, arguments.init.cluster, world.files, ca_certificate)
      : arguments.northbound.remotes.empty() && !arguments.sandbox
          ? from_hosts(arguments, world, screen)
          : from_northbound(arguments, world, screen);
  if (!imported) {
    screen.error(imported.error().text(), "nothing was written");
    return ExitCode::failed;
  }
  if (!imported->ca_certificate.empty()) ca_certificate = imported->ca_certificate;
  std::string text;
  for (const std::string& name : imported->desired.ca.trust) {
    if (const Result<> written = world.files.write(beside(file, name), imported->desired.ca.anchors, 0644);
        !written) {
      screen.error(written.error().text(), "nothing was written");
      return ExitCode::failed;
    }
    text += fmt::format("wrote {}\n", beside(file, name));
  }
  // OVN accepts rows that are errors in a configuration.
  std::string configuration = importer::import_text(*imported, ssh_of(arguments.init));
  // A row that OVN ignores stays unmanaged, or the first apply would fail its health check.
  const std::string strict = "\n[safety]\nstrict = true\n";
  while (importer::leave_out_invalid_rows(*imported, configuration,
                                          load_unwritten(file, configuration + strict, world).diags))
    configuration = importer::import_text(*imported, ssh_of(arguments.init));
  if (const ExitCode code = write_checked(file, configuration, "the imported settings", world, screen);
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
  screen.result(text + '\n' +
                (arguments.from == "microovn"
                     ? "The logical networks are not imported. Removing the snap deletes them, the bridges "
                       "and the CA.\n"
                       "Next:\n  follow docs/guides/import.md, which copies them first\n"
                     : importer::import_next_steps(imported->desired, file, world.files)));
  return ExitCode::done;
}

}  // namespace

CommandSpec import_command() {
  return {
      .name = "import",
      .group = CommandGroup::set_up,
      .summary = "write a configuration from an existing deployment",
      .detail =
          "Inspects the hosts and writes a configuration with their services, addresses, tunnels, "
          "bridges, logical switches and ports. The hosts may have been set up by kiln or in another "
          "way. Changes nothing on them.\n\n"
          "Comments mark every guess and everything that was left out. Each node is named after its "
          "chassis (system-id), or else after its hostname.\n\n"
          "With --northbound, reads only the logical networks, from that database. "
          "With --from microovn, reads a copy of MicroOVN's files instead of the hosts. With --from "
          "ovirt-provider, reads the settings of oVirt's provider and its hosts, and leaves the logical "
          "networks to the API. An existing "
          "FILE is overwritten only with --force.",
      .example = "kiln import --name edge --host 192.0.2.11 --host 192.0.2.12=n2",
      .takes_file = true,
      .options =
          {{"--host", "HOST", "a host to inspect, as ADDRESS[=NAME]; repeatable", nullptr,
            [](Arguments& to, const std::string& value) { return take_host(to.init, value); }, true},
           {"--name", "NAME", "the cluster name", nullptr, take_init<&InitAnswers::cluster>},
           {"--northbound", "REMOTE",
            "read this database instead of hosts; separate several remotes with commas", nullptr,
            take_northbound},
           {"--api", "", "with --northbound or --sandbox, also import the objects of `kiln serve`",
            &Arguments::with_api},
           kPrivateKey,
           kCertificate,
           kCaCert,
           {"--from", "SOURCE", "`microovn` with --tree, or `ovirt-provider` with --host or --tree", nullptr,
            take_from},
           {"--tree", "DIR",
            "a copy of one host's MicroOVN directory (it contains data/), a directory of such copies, or a "
            "copy of /etc/ovirt-provider-ovn",
            nullptr, take_text<&Arguments::tree>},
           {"--ssh-user", "USER", "the SSH user (default: root)", nullptr, take_init<&InitAnswers::user>},
           {"--ssh-become", "HOW", "`sudo`, if the SSH user is not root", nullptr,
            take_init<&InitAnswers::become>},
           {"--ssh-identity", "FILE", "the SSH private key", nullptr, take_init<&InitAnswers::identity>},
           {"--ssh-known-hosts", "FILE", "the SSH known_hosts file", nullptr,
            take_init<&InitAnswers::known_hosts>},
           {"--force", "", "overwrite FILE if it exists", &Arguments::force}},
      .sources = "live|local|sandbox",
      .run = run_import};
}

}  // namespace kiln::cli

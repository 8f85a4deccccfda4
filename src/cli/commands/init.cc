#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/quote.h"
#include "cli/commands/commands.h"
#include "cli/init_questions.h"
#include "cli/option_values.h"
#include "cli/write_checked.h"
#include "config/paths.h"

namespace kiln::cli {
namespace {

void show_next(const InitAnswers& answers, const std::string& file, const FileIo& files, Screen& screen) {
  std::string text = fmt::format("wrote {}\n\nNext:\n", file);
  const auto remind = [&](const SecretReference& secret, const char* what) {
    if (secret.source == SecretReference::Source::environment)
      text += fmt::format("  export {}=…   # {}\n", secret.value, what);
  };
  const Desired desired = configuration_of(answers);
  remind(desired.ca.passphrase, "the passphrase of the CA key; keep it safe");
  for (const auto& [name, user] : desired.provider.users)
    remind(user.password, "the password of the provider's admin");
  text += "  kiln schema > kiln.schema.json   # for editors\n";
  if (const std::string& keys = answers.known_hosts;
      !keys.empty() && !files.is_there(config::absolute_path(keys, file)))
    text += fmt::format("  kiln trust scan {} > {}   # then verify the fingerprints in it\n", file,
                        keys.starts_with('~') ? keys : config::beside(keys, file));
  for (const char* const command : {"validate", "plan", "apply"})
    text += fmt::format("  kiln {} {}\n", command, file);
  screen.result(text);
}

constexpr const char* kAnswersKept = "nothing was written; your answers so far are on stdout";

/// What the options do not say. Once somebody has answered, that is not lost: it is written, or on stdout.
ExitCode ask(InitAnswers& answers, const std::string& file, World& world, Screen& screen) {
  if (!screen.can_ask()) {
    screen.error(fmt::format("{} is missing, and kiln cannot prompt for it without a terminal",
                             answers.cluster.empty() ? "--name" : "--node"),
                 "nothing was written; to start without hosts, run `kiln init --network`");
    return ExitCode::usage;
  }
  if (const Result<> may = world.may_write(file); !may) {
    screen.error(may.error().text(), "nothing was written");
    return ExitCode::failed;
  }
  if (ask_answers(answers, file, world, screen)) return ExitCode::done;
  if (answers.cluster.empty()) {
    screen.error("no answer was given", "nothing was written");
    return ExitCode::failed;
  }
  screen.result(init_text(answers));
  screen.error("stopped before the last question", kAnswersKept);
  return ExitCode::failed;
}

bool has_host_options(const InitAnswers& given) {
  return !given.nodes.empty() || !given.bridges.empty() ||
         !(given.ca + given.ca_dir + given.passphrase.value + given.user + given.become + given.identity +
           given.known_hosts + given.provider_user + given.provider_password.value)
              .empty();
}

ExitCode init_network(const Arguments& arguments, World& world, Screen& screen) {
  if (has_host_options(arguments.init)) {
    screen.error("--network writes no hosts, so it takes only --name and --force", "nothing was written");
    return ExitCode::usage;
  }
  const std::string text = network_text(arguments.init.cluster.empty() ? "demo" : arguments.init.cluster);
  if (const ExitCode code = write_checked(arguments.file, text, "the options", world, screen);
      code != ExitCode::done)
    return code;
  const std::string file = arguments.file == Arguments{}.file ? "" : ' ' + quote(arguments.file);
  screen.result(fmt::format(
      "wrote {0}\n\nNext:\n  kiln sandbox fetch   # once, unless OVN is installed; needs no root\n"
      "  kiln test{1}\n  kiln trace web/web1 db/db1 tcp/22{1}\n",
      arguments.file, file));
  return ExitCode::done;
}

/// Says which node or bridge is given twice, or returns "".
std::string find_repeated_name(const InitAnswers& answers) {
  std::set<std::string> seen;
  for (const NodeSpec& node : answers.nodes)
    if (!seen.insert(node.name).second) return fmt::format("node `{}` is given twice", node.name);
  for (const InitBridge& bridge : answers.bridges)
    if (!seen.insert(bridge.node + ':' + bridge.name).second)
      return fmt::format("bridge `{}` of node `{}` is given twice", bridge.name, bridge.node);
  return "";
}

ExitCode run_init(const Arguments& arguments, World& world, Screen& screen) {
  const std::string& file = arguments.file;
  if (!may_replace(file, arguments, world, screen)) return ExitCode::failed;
  if (arguments.network) return init_network(arguments, world, screen);
  InitAnswers answers = arguments.init;
  const bool asks = answers.cluster.empty() || answers.nodes.empty();
  if (asks)
    if (const ExitCode code = ask(answers, file, world, screen); code != ExitCode::done) return code;
  const auto refuse = [&](const std::string& why, ExitCode code) {
    if (asks) screen.result(init_text(answers));
    screen.error(why, asks ? kAnswersKept : "nothing was written");
    return code;
  };
  for (const InitBridge& bridge : answers.bridges)
    if (std::ranges::find(answers.nodes, bridge.node, &NodeSpec::name) == answers.nodes.end())
      return refuse(fmt::format("--bridge refers to the unknown node `{}`", bridge.node), ExitCode::usage);
  if (const std::string why = find_repeated_name(answers); !why.empty())
    return refuse(why, ExitCode::invalid);
  if (const ExitCode code = write_checked(file, init_text(answers), "the answers", world, screen);
      code != ExitCode::done)
    return code;
  show_next(answers, file, world.files, screen);
  return ExitCode::done;
}

}  // namespace

CommandSpec init_command() {
  return {
      .name = "init",
      .group = CommandGroup::set_up,
      .summary = "write a new configuration",
      .detail =
          "Writes a valid configuration with explanatory comments. With --name and --node, it asks no "
          "questions. Otherwise it prompts for the values that the options do not give. An existing "
          "FILE is overwritten only with --force.\n\n"
          "With --network, it asks no questions and writes a small network with a security group and checks, "
          "but no nodes. `kiln test` runs those checks without hosts or root.\n\n"
          "In --node, `services` is `auto`, or any of central, chassis and switch joined with `+`.",
      .example = "kiln init --name edge --node n1=192.0.2.11 --node n2=192.0.2.12 --node n3=192.0.2.13",
      .takes_file = true,
      .options =
          {{"--network", "", "write a logical network with checks; needs no host", &Arguments::network},
           {"--name", "NAME", "the cluster name", nullptr, take_init<&InitAnswers::cluster>},
           {"--node", "NODE", "a node, as NAME=ADDRESS[,services=S][,encap=IP][,zone=Z][,bgp=IF]; repeatable",
            nullptr, [](Arguments& to, const std::string& value) { return take_node(to.init, value); }, true},
           {"--bridge", "BRIDGE", "a bridge, as NODE:br-phys=eth1[,ADDRESS/LENGTH]; repeatable", nullptr,
            [](Arguments& to, const std::string& value) { return take_bridge(to.init, value); }, true},
           {"--ca", "MODE", "the kind of CA: self-signed or provided", nullptr,
            [](Arguments& to, const std::string& value) { return take_ca(to.init, value); }},
           {"--ca-dir", "DIR", "the directory for ca.pem and ca.key (default: pki)", nullptr,
            take_init<&InitAnswers::ca_dir>},
           {"--ca-passphrase", "REF",
            "where to read the CA key passphrase: env:NAME, file:PATH or command:COMMAND", nullptr,
            [](Arguments& to, const std::string& value) { return take_passphrase(to.init, value); }},
           {"--provider-user", "USER", "run the network provider on the central nodes, with this admin",
            nullptr, take_init<&InitAnswers::provider_user>},
           {"--provider-password", "REF",
            "where to read that admin's password (default: env:KILN_PROVIDER_PASSWORD)", nullptr,
            [](Arguments& to, const std::string& value) { return take_provider_password(to.init, value); }},
           {"--ssh-user", "USER", "the SSH user (default: root)", nullptr, take_init<&InitAnswers::user>},
           {"--ssh-become", "HOW", "`sudo`, if the SSH user is not root", nullptr,
            take_init<&InitAnswers::become>},
           {"--ssh-identity", "FILE", "the SSH private key", nullptr, take_init<&InitAnswers::identity>},
           {"--ssh-known-hosts", "FILE", "the SSH known_hosts file; it need not exist yet", nullptr,
            take_init<&InitAnswers::known_hosts>},
           {"--force", "", "overwrite FILE if it exists", &Arguments::force}},
      .why_no_sandbox =
          "it reads no deployment; `kiln init --network` writes a configuration that needs no host",
      .run = run_init};
}

}  // namespace kiln::cli

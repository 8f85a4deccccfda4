#include <fmt/format.h>

#include <algorithm>

#include "cli/commands/commands.h"
#include "cli/init_questions.h"
#include "cli/option_values.h"
#include "cli/write_checked.h"

namespace kiln::cli {
namespace {

void show_next(const InitAnswers& answers, const std::string& file, Screen& screen) {
  std::string text = fmt::format("wrote {}\n\nNext:\n", file);
  if (answers.passphrase.first == "env" || (answers.passphrase.first.empty() && answers.ca != "provided"))
    text += fmt::format("  export {}=…   # and keep it\n",
                        answers.passphrase.second.empty() ? "KILN_CA_PASSPHRASE" : answers.passphrase.second);
  text += "  kiln schema > kiln.schema.json   # for editors\n";
  for (const char* const command : {"validate", "plan", "apply"})
    text += fmt::format("  kiln {} {}\n", command, file);
  screen.result(text);
}

constexpr const char* kAnswersKept = "nothing was written; what was answered is on stdout";

/// What the options do not say. Once somebody has answered, that is not lost: it is written, or on stdout.
ExitCode ask(InitAnswers& answers, const std::string& file, World& world, Screen& screen) {
  if (!screen.can_ask()) {
    screen.error(fmt::format("{} is missing, and nobody can be asked: this is not a terminal",
                             answers.cluster.empty() ? "--name" : "--node"),
                 "nothing was written");
    return ExitCode::usage;
  }
  if (const Result<> may = world.may_write(file); !may) {
    screen.error(may.error().text(), "nothing was asked");
    return ExitCode::failed;
  }
  if (ask_answers(answers, file, world, screen)) return ExitCode::done;
  if (answers.cluster.empty()) {
    screen.error("there was no answer", "nothing was written");
    return ExitCode::failed;
  }
  screen.result(init_text(answers));
  screen.error("stopped before everything was answered", kAnswersKept);
  return ExitCode::failed;
}

ExitCode run_init(const Arguments& arguments, World& world, Screen& screen) {
  const std::string& file = arguments.file;
  if (!may_replace(file, arguments, world, screen)) return ExitCode::failed;
  InitAnswers answers = arguments.init;
  const bool asks = answers.cluster.empty() || answers.nodes.empty();
  if (asks)
    if (const ExitCode code = ask(answers, file, world, screen); code != ExitCode::done) return code;
  for (const InitBridge& bridge : answers.bridges)
    if (std::ranges::find(answers.nodes, bridge.node, &InitNode::name) == answers.nodes.end()) {
      if (asks) screen.result(init_text(answers));
      screen.error(fmt::format("--bridge names the node `{}`, which is none", bridge.node),
                   asks ? kAnswersKept : "nothing was written");
      return ExitCode::usage;
    }
  if (const ExitCode code = write_checked(file, init_text(answers), "the answers", world, screen);
      code != ExitCode::done)
    return code;
  show_next(answers, file, screen);
  return ExitCode::done;
}

}  // namespace

CommandSpec init_command() {
  return {
      .name = "init",
      .group = "Write",
      .summary = "write a first file, from options or by asking",
      .detail =
          "Asks on a terminal for what the options do not say; with --name and --node it asks\n"
          "nothing. The file is valid and says what may be added. One that is there is kept.\n"
          "services of a node: auto, or of central+chassis+switch.",
      .example = "kiln init --name edge --node n1=192.0.2.11 --node n2=192.0.2.12 --node n3=192.0.2.13",
      .takes_file = true,
      .options =
          {{"--name", "NAME", "of the cluster", nullptr, take_init<&InitAnswers::cluster>},
           {"--node", "NODE", "NAME=ADDRESS[,services=S][,encap=IP][,zone=Z][,bgp=IF]; repeatable", nullptr,
            [](Arguments& to, const std::string& value) { return take_node(to.init, value); }, true},
           {"--bridge", "BRIDGE", "NODE:br-phys=eth1[,ADDRESS/LENGTH]; repeatable", nullptr,
            [](Arguments& to, const std::string& value) { return take_bridge(to.init, value); }, true},
           {"--ca", "MODE", "self-signed or provided", nullptr,
            [](Arguments& to, const std::string& value) { return take_ca(to.init, value); }},
           {"--ca-dir", "DIR", "folder of ca.pem and ca.key (pki)", nullptr, take_init<&InitAnswers::ca_dir>},
           {"--ca-passphrase", "REF", "env:NAME, file:PATH or command:COMMAND", nullptr,
            [](Arguments& to, const std::string& value) { return take_passphrase(to.init, value); }},
           {"--ssh-user", "USER", "to log in as (root)", nullptr, take_init<&InitAnswers::user>},
           {"--ssh-become", "HOW", "sudo, if that is not root", nullptr, take_init<&InitAnswers::become>},
           {"--ssh-identity", "FILE", "private key", nullptr, take_init<&InitAnswers::identity>},
           {"--ssh-known-hosts", "FILE", "the hosts' keys", nullptr, take_init<&InitAnswers::known_hosts>},
           {"--force", "", "replace FILE", &Arguments::force}},
      .run = run_init};
}

}  // namespace kiln::cli

#include "cli/init_questions.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <vector>

#include "base/text.h"
#include "cli/interrupt.h"
#include "cli/write_checked.h"
#include "config/decoding/format.h"
#include "config/paths.h"
#include "config/writing/toml_values.h"

namespace kiln::cli {
namespace {

/// What is wrong with an answer, or "".
using Check = std::function<std::string(const std::string&)>;

Check form(Format format) {
  return [format](const std::string& text) -> std::string {
    const auto normal = config::normal_text(format, text);
    if (normal) return "";
    return fmt::format("{} is not {}", config::in_backticks(text), normal.error().wanted);
  };
}

/// The table of `text` that this line is in: "nodes.n1.bridges.br-phys".
std::string table_at(const std::string& text, int line) {
  std::string table;
  int at = 0;
  for (const std::string& one : split(text, '\n')) {
    if (++at > line) break;
    if (one.starts_with('[')) table = one.substr(1, one.rfind(']') - 1);
  }
  return table;
}

class Questions {
 public:
  Questions(InitAnswers& answers, const std::string& file, World& world, Screen& screen)
      : answers_(answers), file_(file), world_(world), screen_(screen) {}

  bool ask_all() {
    if (answers_.cluster.empty() && !ask("cluster name", "edge", answers_.cluster, form(Format::label)))
      return false;
    const bool asks_nodes = answers_.nodes.empty();
    if (asks_nodes && !ask_nodes()) return false;
    return ask_authority() && ask_ssh() && (!asks_nodes || ask_bgp()) && ask_provider();
  }

 private:
  /// "name of the cluster [edge]: "; an empty line is the default. False where the input ends.
  bool ask(const std::string& question, const std::string& preset, std::string& answer, const Check& check) {
    for (;;) {
      const std::optional<std::string> typed =
          screen_.line_to(question + (preset.empty() ? "" : " [" + preset + ']') + ": ");
      if (!typed) return false;
      const std::string& chosen = typed->empty() ? preset : *typed;
      const std::string wrong = chosen.empty() ? "an answer is required" : check(chosen);
      if (wrong.empty()) {
        answer = chosen;
        return true;
      }
      screen_.talk("  " + wrong + '\n');
    }
  }

  /// The same where "none" is an answer, and the first default.
  bool ask_optional(const std::string& question, std::string& answer, const Check& check) {
    const auto or_none = [&](const std::string& text) { return text == "none" ? "" : check(text); };
    if (!ask(question, answer.empty() ? "none" : answer, answer, or_none)) return false;
    if (answer == "none") answer.clear();
    return true;
  }

  bool ask_nodes() {
    for (;;) {
      std::string name;
      const std::string question = fmt::format("name of node {}", answers_.nodes.size() + 1);
      const auto check = [this](const std::string& text) {
        const bool known = std::ranges::find(answers_.nodes, text, &NodeSpec::name) != answers_.nodes.end();
        return known ? "`" + text + "` is already a node" : form(Format::node_name)(text);
      };
      if (!(answers_.nodes.empty() ? ask(question, "", name, check) : ask_optional(question, name, check)))
        return false;
      if (name.empty()) return true;
      answers_.nodes.emplace_back().name = name;
      if (!ask_node()) return false;
    }
  }

  /// About the last node, until it fits the others; what was answered is the default of the next time.
  bool ask_node() {
    const std::vector<InitBridge> others = answers_.bridges;
    std::string bridge;
    while (ask_about(answers_.nodes.back(), bridge)) {
      answers_.bridges = others;
      if (!bridge.empty()) take_bridge(answers_, answers_.nodes.back().name + ':' + bridge);
      const std::vector<std::string> wrong = wrong_with(answers_.nodes.back().name);
      if (wrong.empty()) return true;
      for (const std::string& line : wrong) screen_.talk("  " + line + '\n');
    }
    return false;
  }

  /// What the file would say against this node alone. What others lack may still come.
  std::vector<std::string> wrong_with(const std::string& node) const {
    const std::string text = init_text(answers_);
    const std::string table = "nodes." + config::toml_key(node);
    std::vector<std::string> wrong;
    const config::Loaded loaded = load_unwritten(file_, text, world_);
    for (const Diag& diag : loaded.diags.all()) {
      const std::string where = table_at(text, diag.span.line);
      if (diag.severity != Severity::error || (where != table && !where.starts_with(table + '.'))) continue;
      wrong.push_back(diag.message + (diag.help.empty() ? "" : "; " + diag.help));
    }
    return wrong;
  }

  bool ask_about(NodeSpec& node, std::string& bridge) {
    const std::string whose = "  " + node.name + ": ";
    std::string services = node.services.empty() ? "auto" : join(node.services, "+");
    const auto check_services = [](const std::string& text) -> std::string {
      for (const std::string& service : split(text, '+'))
        if (service != "auto" && service != "central" && service != "chassis" && service != "switch")
          return fmt::format("`{}` is not one of central, chassis, switch", service);
      return "";
    };
    const auto check_bridge = [&node](const std::string& text) {
      InitAnswers scratch;
      const bool wrong = !take_bridge(scratch, node.name + ':' + text).empty();
      return wrong ? "`" + text + "` does not have the form BRIDGE=PORT[,ADDRESS/LENGTH]" : std::string();
    };
    if (!ask(whose + "address", node.address, node.address, form(Format::ip)) ||
        !ask(whose + "services, such as central+chassis+switch", services, services, check_services))
      return false;
    node.services = services == "auto" ? std::vector<std::string>() : split(services, '+');
    const std::string encap = node.encap.ip.empty() ? node.address : node.encap.ip;
    if (!ask(whose + "tunnel endpoint address", encap, node.encap.ip, form(Format::ip))) return false;
    if (node.encap.ip == node.address) node.encap.ip.clear();
    return ask_optional(whose + "zone", node.zone, form(Format::text)) &&
           ask_optional(whose + "bridge, such as br-phys=eth1,10.0.1.11/24", bridge, check_bridge);
  }

  bool ask_bgp() {
    const auto check = [&](const std::string& text) {
      for (const std::string& name : split(text, '+'))
        if (std::string wrong = form(Format::link_name)(name); !wrong.empty()) return wrong;
      return std::string();
    };
    std::string interfaces;
    if (!ask_optional("BGP interfaces of every chassis, separated by + (eth2+eth3)", interfaces, check))
      return false;
    for (NodeSpec& node : answers_.nodes)
      if (node.services.empty() || std::ranges::count(node.services, "chassis") > 0)
        node.bgp.interfaces = split(interfaces, '+');
    return true;
  }

  bool ask_provider() {
    std::string wanted = "yes";
    const auto yes_or_no = [](const std::string& text) {
      return text == "yes" || text == "no" || text == "y" || text == "n" ? "" : "answer yes or no";
    };
    if (answers_.provider_user.empty() && answers_.provider_password.value.empty() &&
        !ask("run the network provider, a REST API for oVirt and OpenStack clients", "no", wanted, yes_or_no))
      return false;
    if (wanted.starts_with('n')) return true;
    if (answers_.provider_user.empty() &&
        !ask("  its admin user", "admin", answers_.provider_user, form(Format::network_name)))
      return false;
    std::string reference;
    return !answers_.provider_password.value.empty() ||
           ask("  source of that user's password", "env:KILN_PROVIDER_PASSWORD", reference,
               [this](const std::string& text) { return take_provider_password(answers_, text); });
  }

  bool ask_authority() {
    const auto check_ca = [](const std::string& text) {
      InitAnswers scratch;
      return take_ca(scratch, text);
    };
    const auto check_passphrase = [](const std::string& text) {
      InitAnswers scratch;
      return take_passphrase(scratch, text);
    };
    if (answers_.ca.empty() &&
        !ask("certificate authority (CA), self-signed or provided", "self-signed", answers_.ca, check_ca))
      return false;
    const auto check_folder = [this](const std::string& text) {
      return answers_.ca == "provided" ? readable_path(text, "/ca.pem") : form(Format::path)(text);
    };
    if (answers_.ca_dir.empty() && !ask("CA directory", "pki", answers_.ca_dir, check_folder)) return false;
    if (!answers_.passphrase.value.empty()) return true;
    std::string reference;
    const std::string question = "source of the CA key passphrase: env:NAME, file:PATH or command:COMMAND";
    if (!(answers_.ca == "provided" ? ask_optional(question, reference, check_passphrase)
                                    : ask(question, "env:KILN_CA_PASSPHRASE", reference, check_passphrase)))
      return false;
    if (!reference.empty()) take_passphrase(answers_, reference);
    return true;
  }

  bool ask_ssh() {
    const bool user_given = !answers_.user.empty();
    if (!user_given && !ask("SSH user", "root", answers_.user, form(Format::user))) return false;
    if (!user_given && answers_.user != "root" && answers_.become.empty()) answers_.become = "sudo";
    const auto check = [this](const std::string& text) { return readable_path(text, ""); };
    if (answers_.identity.empty() && !ask_optional("SSH private key file", answers_.identity, check))
      return false;
    // `kiln trust scan` creates the known_hosts file from the configuration, so it need not exist yet.
    const auto check_known_hosts = [this](const std::string& text) {
      const bool exists = world_.files.is_there(config::absolute_path(text, file_));
      return exists ? readable_path(text, "") : form(Format::path)(text);
    };
    return !answers_.known_hosts.empty() ||
           ask_optional("SSH known_hosts file (need not exist yet)", answers_.known_hosts, check_known_hosts);
  }

  /// `inside` is there, too: "/ca.pem" of a folder.
  std::string readable_path(const std::string& path, const std::string& inside) const {
    if (std::string wrong = form(Format::path)(path); !wrong.empty()) return wrong;
    const std::string file = config::absolute_path(path, file_) + inside;
    const Result<std::string> start = world_.files.read_start(file, 0, FileIo::Takes::regular_files);
    return start ? "" : start.error().text();
  }

  InitAnswers& answers_;
  const std::string& file_;
  World& world_;
  Screen& screen_;
};

}  // namespace

bool ask_answers(InitAnswers& answers, const std::string& file, World& world, Screen& screen) {
  const Interrupts interrupts;  // ends a question as the end of the input does
  return Questions(answers, file, world, screen).ask_all();
}

}  // namespace kiln::cli

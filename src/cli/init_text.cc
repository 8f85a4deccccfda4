#include <fmt/format.h>

#include <algorithm>

#include "base/text.h"
#include "cli/init_answers.h"
#include "cli/toml_text.h"

namespace kiln::cli {
namespace {

/// How many nodes may hold the databases.
std::size_t possible_centrals(const InitAnswers& answers) {
  return static_cast<std::size_t>(std::ranges::count_if(answers.nodes, [](const InitNode& node) {
    return node.services.empty() || std::ranges::find(node.services, "central") != node.services.end();
  }));
}

std::string head_text(const InitAnswers& answers) {
  std::string text =
      "#:schema kiln.schema.json\n"
      "# An OVN deployment. `kiln plan` shows the changes that the hosts need, and `kiln apply` makes "
      "them.\n\n"
      "[cluster]\n# Every row that kiln manages is marked with this name. Do not change it after the first "
      "apply.\n" +
      entry("name", answers.cluster) +
      "# To use external central nodes, list them. Your nodes then run only Open vSwitch and "
      "ovn-controller.\n# "
      "central-ips = [\"10.0.0.1\", \"10.0.0.2\"]\n\n"
      "[ssh]\n# A user other than root needs become = \"sudo\".\n" +
      entry("user", answers.user.empty() ? "root" : answers.user) + entry("become", answers.become) +
      "# These two default to your ssh settings. kiln refuses to connect to a host whose key is unknown.\n" +
      entry("identity-file", answers.identity, "\"~/.ssh/id_ed25519\"") +
      entry("known-hosts", answers.known_hosts, "\"known_hosts\"") + '\n';
  const std::size_t centrals = possible_centrals(answers);
  text +=
      "[central]\n# The number of central nodes, which run the databases. A cluster of 3 survives the loss "
      "of one.\n";
  text += centrals >= 3 ? "count = 3\n" : "count = 1\n";
  return text +
         "# Each chassis may change only its own southbound rows. Central nodes must reach each other on\n"
         "# TCP port 16642.\nrbac = \"auto\"\n\n";
}

std::string ca_text(const InitAnswers& answers) {
  const bool provided = answers.ca == "provided";
  std::string text = provided ? "# Your CA: put ca.pem and ca.key in `dir`, which is relative to this "
                                "file.\n[ca]\nmode = \"provided\"\n"
                              : "# The first apply creates a CA in `dir`, relative to this file. Commit "
                                "`dir`: the key is encrypted.\n[ca]\nmode "
                                "= \"self-signed\"\n";
  text += entry("dir", answers.ca_dir.empty() ? "pki" : answers.ca_dir);
  const auto& [source, which] = answers.passphrase;
  text +=
      "# Where to read the passphrase of the CA key: env, file or command. Secrets cannot be written here.\n";
  if (!source.empty()) return text + fmt::format("passphrase = {{ {} = {} }}\n\n", source, quoted(which));
  return text + (provided ? "# " : "") + "passphrase = { env = \"KILN_CA_PASSPHRASE\" }\n\n";
}

std::string provider_text(const InitAnswers& answers) {
  const auto& [source, which] = answers.provider_password;
  if (answers.provider_user.empty() && source.empty()) return "";
  return fmt::format(
      "# The network provider. `kiln provider env` prints the settings for its clients.\n[provider]\nnodes = "
      "\"centrals\"\n# compat = \"ovirt\"\n\n"
      "[provider.users.{}]\nrole = \"admin\"\npassword = {{ {} = {} }}\n\n",
      as_key(answers.provider_user.empty() ? "admin" : answers.provider_user),
      source.empty() ? "env" : source, cli::quoted(source.empty() ? "KILN_PROVIDER_PASSWORD" : which));
}

std::string node_text(const InitNode& node, const std::vector<InitBridge>& bridges) {
  std::string text = fmt::format("[nodes.{}]\n", as_key(node.name)) + entry("address", node.address);
  if (node.services.empty()) {
    text += "services = \"auto\"\n";
  } else {
    text += fmt::format("services = {}\n", list_of(node.services));
  }
  text += entry("zone", node.zone);
  if (!node.encap.empty()) text += fmt::format("encap = {{ ip = {} }}\n", quoted(node.encap));
  if (!node.bgp.empty()) text += fmt::format("bgp = {{ interfaces = {} }}\n", list_of(node.bgp));
  text += '\n';
  for (const InitBridge& bridge : bridges)
    if (bridge.node == node.name)
      text += fmt::format("[nodes.{}.bridges.{}]\n", as_key(node.name), as_key(bridge.name)) +
              entry("port", bridge.port) + entry("address", bridge.address) + '\n';
  return text;
}

/// Its workloads are on the first and the last chassis.
std::string example_text(const InitAnswers& answers) {
  std::vector<std::string> chassis;
  for (const InitNode& node : answers.nodes)
    if (node.services.empty() || std::ranges::count(node.services, "chassis") > 0)
      chassis.push_back(node.name);
  std::string text =
      "# Example: a subnet with a security group. To use it, uncomment the lines below.\n"
      "# [switches.ls1]\n"
      "# subnet = \"172.16.255.0/24\"\n"
      "# ports.\"vm[1-2]\" = { security-groups = [\"vms\"] }\n"
      "# [security-groups.vms]\n"
      "# ingress = [{ from = \"@vms\", icmp = true }]\n";
  if (chassis.empty()) return text;
  return text + fmt::format(
                    "# [workloads]\n"
                    "# vm1 = {{ node = {}, port = \"ls1/vm1\" }}\n"
                    "# vm2 = {{ node = {}, port = \"ls1/vm2\" }}\n"
                    "# [[checks]]\n"
                    "# ping = {{ from = \"vm1\", to = \"vm2\" }}\n",
                    cli::quoted(chassis.front()), cli::quoted(chassis.back()));
}

}  // namespace

std::string init_text(const InitAnswers& answers) {
  std::string text =
      head_text(answers) + ca_text(answers) + provider_text(answers) +
      "# Refuse settings that OVN would ignore, such as an invalid match.\n[safety]\nstrict = true\n"
      "# Refuse a change that breaks one of the [[checks]], or undo it. With checks, run `kiln sandbox "
      "fetch` once.\n"
      "on-failed-check = \"rollback\"\n\n"
      "# The nodes. With services = \"auto\", a node runs Open vSwitch and ovn-controller, and kiln picks\n"
      "# the central nodes from among them. The tunnel endpoint is `encap.ip`, or `address` by default.\n";
  for (const InitNode& node : answers.nodes) text += node_text(node, answers.bridges);
  return text + example_text(answers);
}

std::string network_text(const std::string& cluster) {
  return "# A logical network without hosts. `kiln test` sends real packets through it and runs the checks.\n"
         "# To deploy it, add [nodes] and [ca] as `kiln init` writes them, or [northbound] for an existing "
         "OVN.\n\n"
         "[cluster]\n" +
         entry("name", cluster) + R"(
[routers.edge]

# A subnet gives its ports addresses, DHCP, DNS names and port security.
[switches.web]
subnet = "10.0.1.0/24"
router = "edge"
ports."web[1-2]" = {}

[switches.db]
subnet = "10.0.2.0/24"
router = "edge"
ports.db1 = { security-groups = ["db"] }

# The ports of a security group accept only the connections that a rule allows.
[security-groups.db]
ingress = [{ from = "web/*", tcp = 5432 }]

[[checks]]
name = "the web servers reach the database"
from = "web/*"
to = "db/db1"
tcp = 5432

[[checks]]
name = "nobody reaches SSH on the database"
from = "*"
to = "db/db1"
tcp = 22
expect = "deny"
)";
}

}  // namespace kiln::cli

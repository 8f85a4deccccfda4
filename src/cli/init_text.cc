#include <fmt/format.h>

#include <algorithm>

#include "base/toml_string.h"
#include "cli/init_answers.h"
#include "config/writing/toml_values.h"
#include "config/writing/writer.h"

namespace kiln::cli {
namespace {

bool may_run(const NodeSpec& node, const char* service) {
  return node.services.empty() || std::ranges::count(node.services, service) > 0;
}

SecretReference reference_of(const SecretReference& answer, const char* otherwise) {
  return answer.value.empty() ? SecretReference::parse(otherwise) : answer;
}

config::Comments init_comments(const InitAnswers& answers) {
  config::Comments comments{
      {"cluster.name",
       {"Every row that kiln manages is marked with this name. Do not change it after the first apply."}},
      {"cluster.central-ips",
       {"To use external central nodes, list them. Your nodes then run only Open vSwitch and "
        "ovn-controller."}},
      {"ssh.user", {"A user other than root needs become = \"sudo\"."}},
      {"ssh.identity-file",
       {"These two default to your ssh settings. kiln refuses to connect to a host whose key is unknown."}},
      {"ssh.known-hosts", {}},
      {"central.count",
       {"The number of central nodes, which run the databases. A cluster of 3 survives the loss of one."}},
      {"central.rbac",
       {"Each chassis may change only its own southbound rows. Central nodes must reach each other on",
        "TCP port 16642."}},
      {"safety.strict", {"Refuse settings that OVN would ignore, such as an invalid match."}},
      {"safety.on-loss",
       {"Refuse a change that takes away something in use, unless --allow-loss accepts it."}},
      {"safety.on-failed-check",
       {"Refuse a change that breaks one of the [[checks]], or undo it. With checks, run `kiln sandbox "
        "fetch` once."}},
      {"provider", {"The network provider. `kiln provider env` prints the settings for its clients."}},
      {"provider.compat", {}},
      {"ca",
       {answers.ca == "provided" ? "Your CA: put ca.pem and ca.key in `dir`, which is relative to this file."
                                 : "The first apply creates a CA in `dir`, relative to this file. Commit "
                                   "`dir`: the key is encrypted."}},
      {"ca.passphrase",
       {"Where to read the passphrase of the CA key: env, file or command. Secrets cannot be written "
        "here."}}};
  if (!answers.nodes.empty())
    comments["nodes." + config::toml_key(answers.nodes.front().name)] = {
        "The nodes. With services = \"auto\", a node runs Open vSwitch and ovn-controller, and kiln picks",
        "the central nodes from among them. The tunnel endpoint is `encap.ip`, or `address` by default."};
  return comments;
}

void add_nodes(const InitAnswers& answers, Desired& desired) {
  for (const NodeSpec& given : answers.nodes) {
    NodeSpec& node = desired.nodes[given.name] = given;
    node.order = static_cast<int>(desired.nodes.size());
    node.auto_services = given.services.empty();
    node.places.keys.try_emplace("services");
    node.ssh = desired.ssh;
    for (const InitBridge& bridge : answers.bridges)
      if (bridge.node == given.name)
        node.bridges[bridge.name] = {
            .name = bridge.name, .port = bridge.port, .address = bridge.address, .places = {}};
  }
}

/// Its workloads are on the first and the last chassis.
std::string example_text(const InitAnswers& answers) {
  std::vector<std::string> chassis;
  for (const NodeSpec& node : answers.nodes)
    if (may_run(node, "chassis")) chassis.push_back(node.name);
  std::string text =
      "# Example: a subnet with a security group. To use it, uncomment the lines below.\n"
      "# [switches.ls1]\n"
      "# subnet = \"172.16.255.0/24\"\n"
      "# dns = false\n"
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
                    toml_string(chassis.front()), toml_string(chassis.back()));
}

}  // namespace

SshSpec ssh_of(const InitAnswers& answers) {
  SshSpec ssh;
  if (!answers.user.empty()) ssh.user = answers.user;
  ssh.places.keys.try_emplace("user");
  ssh.become = answers.become;
  ssh.identity_file = answers.identity;
  ssh.known_hosts = answers.known_hosts;
  return ssh;
}

Desired configuration_of(const InitAnswers& answers) {
  Desired desired;
  desired.cluster.name = answers.cluster;
  desired.ssh = ssh_of(answers);
  const auto centrals =
      std::ranges::count_if(answers.nodes, [](const NodeSpec& node) { return may_run(node, "central"); });
  desired.central.count = centrals >= 3 ? 3 : 1;
  desired.central.places.keys.try_emplace("count");
  desired.central.rbac_where_possible = true;
  desired.safety.strict = true;
  desired.safety.on_loss = "refuse";
  desired.safety.on_failed_check = "rollback";
  if (!answers.ca.empty()) desired.ca.mode = answers.ca;
  if (!answers.ca_dir.empty()) desired.ca.dir = answers.ca_dir;
  desired.ca.passphrase =
      reference_of(answers.passphrase, desired.ca.is_kilns() ? "env:KILN_CA_PASSPHRASE" : "");
  desired.ca.places.keys = {{"mode", {}}, {"dir", {}}};
  if (!answers.provider_user.empty() || !answers.provider_password.value.empty()) {
    desired.provider.nodes = {kCentralNodes};
    ProviderUser& user =
        desired.provider.users[answers.provider_user.empty() ? "admin" : answers.provider_user];
    user.role = "admin";
    user.password = reference_of(answers.provider_password, "env:KILN_PROVIDER_PASSWORD");
  }
  add_nodes(answers, desired);
  return desired;
}

std::string init_text(const InitAnswers& answers) {
  return "#:schema kiln.schema.json\n"
         "# An OVN deployment. `kiln plan` shows the changes that the hosts need, and `kiln apply` makes "
         "them.\n\n" +
         config::configuration_text(configuration_of(answers), init_comments(answers)) +
         example_text(answers);
}

std::string network_text(const std::string& cluster) {
  return "# A logical network without hosts. `kiln test` sends real packets through it and runs the checks.\n"
         "# To deploy it, add [nodes] and [ca] as `kiln init` writes them, or [northbound] for an existing "
         "OVN.\n\n"
         "[cluster]\nname = " +
         toml_string(cluster) + R"(

# Refuse settings that OVN would ignore, and changes that cut off a guest or break a check.
[safety]
strict = true
on-loss = "refuse"
on-failed-check = "rollback"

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

# When you add `egress` to a security group, also set allow-dns = "dns-servers". Otherwise UDP port 53 of
# every address stays open.
# When you add an uplink to the router, also set `dns-servers` in each switch. The default resolver knows only
# the names of the ports.
)";
}

}  // namespace kiln::cli

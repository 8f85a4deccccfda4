#include "import/import.h"

#include <gmock/gmock.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "config/provider_files.h"
#include "fault/story.h"
#include "support/fake_authority.h"

// The plan after `kiln import` of a deployment that kiln manages is empty, whatever was configured.
#include "support/fake_clients.h"

namespace kiln::test::import_test {
namespace {

using ::testing::IsEmpty;

/// Applies the configuration, replaces it by what import reads, and returns the changes of the next plan.
std::vector<std::string> plan_after_import(Lab& lab) {
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  EXPECT_THAT(lab.remaining(), IsEmpty());
  std::map<std::string, std::string> names;
  for (const auto& [name, node] : lab.desired.nodes) names[name] = name;
  NoEvents events;
  engine::Seams seams{lab.cluster, lab.cluster.time(), lab.cluster.random(), events};
  Result<importer::Imported> imported = importer::import_hosts(lab.desired, names, "", seams, {});
  if (!imported) return {imported.error().text()};
  imported->desired.ca.dir = lab.desired.ca.dir;
  if (!imported->desired.provider.nodes.empty())
    imported->desired.provider.files = config::provider_files(imported->desired);
  lab.desired = RunInput(std::move(imported->desired));
  return lab.remaining();
}

TEST(Import, keeps_other_trusted_cas_and_clients) {
  Lab lab(deployment(3));
  lab.desired.ca.anchors = authority_pem(3);
  lab.desired.ca.leaf_lifetime_days = 90;
  lab.desired.clients["monitor"] = {.name = "monitor",
                                    .node = "n2",
                                    .common_name = "monitor.example.net",
                                    .lifetime_days = 30,
                                    .places = {}};
  EXPECT_THAT(plan_after_import(lab), IsEmpty());
  EXPECT_EQ(lab.desired.ca.anchors, authority_pem(3));
  EXPECT_EQ(lab.desired.ca.leaf_lifetime_days, 90);
  EXPECT_EQ(lab.desired.clients.at("monitor").lifetime_days, 30);
}

TEST(Import, keeps_incus_and_the_units_of_a_client) {
  Lab lab(deployment(3));
  ClientSpec& client = lab.desired.clients["vms"];
  client.name = "vms";
  client.type = "incus";
  client.nodes = {"n1", "n3"};
  client.restart = {"agent.service"};
  for (const std::string& node : client.nodes) {
    install_incus(lab.cluster.host(node));
    install_client_unit(lab.cluster.host(node), "agent.service");
  }
  EXPECT_THAT(plan_after_import(lab), IsEmpty());
  EXPECT_EQ(lab.desired.clients.at("vms").restart, std::vector<std::string>{"agent.service"});
}

TEST(Import, keeps_the_provider) {
  Lab lab(deployment(4));
  lab.desired.firewall.manage = "nftables";
  ProviderSpec& provider = lab.desired.provider;
  provider.nodes = {"n2", "n4"};
  provider.program = "/usr/bin/kiln";
  provider.port = 8443;
  provider.host = "api.example.net";
  provider.clients = {"198.51.100.0/24"};
  provider.shared_networks = {"ls1"};
  provider.external_networks = {"ls2"};
  provider.quotas.port = 7;
  provider.files = config::provider_files(lab.desired);
  const std::string before = config::provider_toml(provider);
  EXPECT_THAT(plan_after_import(lab), IsEmpty());
  EXPECT_EQ(config::provider_toml(lab.desired.provider), before);
}

TEST(Import, keeps_ciphers_and_log_levels_of_single_nodes) {
  Lab lab(deployment(3));
  lab.desired.central.tls.ciphers = {"ECDHE-ECDSA-AES256-GCM-SHA384"};
  lab.desired.logging.nb.levels = {"raft:file:dbg"};
  lab.desired.nodes.at("n2").logging.ovn_controller.levels = {"binding:file:dbg"};
  EXPECT_THAT(plan_after_import(lab), IsEmpty());
}

TEST(Import, keeps_bonds_physnets_options_and_every_type_of_workload) {
  RunInput desired = deployment(3);
  NodeSpec& node = desired.nodes.at("n2");
  node.controller_options = {{"ovn-monitor-all", "true"}, {"ovn-cms-options", "enable-chassis-as-gw"}};
  node.bridges["br-ex"] = {.name = "br-ex",
                           .port = {},
                           .address = {},
                           .physnet = "public",
                           .bond = {.interfaces = {"eth9", "eth8"}, .mode = "balance-tcp", .lacp = "active"},
                           .mtu = 9000,
                           .places = {}};
  desired.checks.clear();
  desired.workloads.at("vm1").type = "internal";
  desired.workloads.at("vm1").other_ips = {"fd00::11/64"};
  desired.workloads.at("vm2").dhcp = true;
  desired.workloads.at("vm3").attach = "tap0";
  Lab lab(desired);
  lab.cluster.host("n3").links["tap0"].seen.name = "tap0";
  EXPECT_THAT(plan_after_import(lab), IsEmpty());
  EXPECT_EQ(lab.desired.nodes.at("n2").bridges.at("br-ex").physnet, "public");
  EXPECT_EQ(lab.desired.workloads.at("vm3").attach, "tap0");
}

TEST(Import, keeps_podman_networks) {
  Lab lab(deployment(3));
  lab.desired.nodes.at("n2").podman.networks = {"ls1", "ls2"};
  EXPECT_THAT(plan_after_import(lab), IsEmpty());
  EXPECT_EQ(lab.desired.nodes.at("n2").podman.networks.size(), 2U);
}

TEST(Import, keeps_a_node_in_maintenance) {
  Lab lab(deployment(3));
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  lab.desired.nodes.at("n3").state = "maintenance";
  EXPECT_THAT(plan_after_import(lab), IsEmpty());
}

}  // namespace
}  // namespace kiln::test::import_test

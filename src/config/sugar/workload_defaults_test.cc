#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "base/text.h"
#include "config/load.h"
#include "config/load_for_test.h"
#include "model/spec.h"

namespace kiln::config::workload_defaults_test {
namespace {

using in_memory::findings;
using in_memory::kNode;
using in_memory::load_tables;

constexpr const char* kPort =
    "[switches.a.ports.vm]\naddresses = [\"02:00:00:00:00:01 10.0.1.5 fd00:1::5\"]\n";
constexpr const char* kWorkload = "[workloads.vm]\nnode = \"n1\"\nport = \"a/vm\"\n";
constexpr const char* kRouter =
    "[routers.r.ports.a]\nswitch = \"a\"\nnetworks = [\"10.0.1.1/25\", \"fd00:1::1/64\"]\n";

/// "addresses; gateways; MTU" of the workload, or the findings if the configuration is refused.
std::string completed(const std::string& tables) {
  const Loaded loaded = load_tables(kNode + tables);
  if (!loaded.desired) return join(findings(loaded), "\n");
  const WorkloadSpec& workload = loaded.desired->workloads.at("vm");
  std::vector<std::string> gateways = workload.other_gateways;
  gateways.insert(gateways.begin(), workload.gateway);
  std::erase(gateways, "");
  return join(workload.ips(), " ") + "; " + join(gateways, " ") + "; " + std::to_string(workload.mtu);
}

TEST(WorkloadDefaults, prefix_lengths_come_from_the_subnet_a_router_or_dhcp) {
  const std::string both = std::string(kPort) + kWorkload;
  EXPECT_EQ(completed(both), "; ; 1400");
  EXPECT_EQ(completed("[switches.a]\nsubnet = [\"10.0.1.0/24\", \"fd00:1::/64\"]\nmtu = 1442\n" + both),
            "10.0.1.5/24 fd00:1::5/64; ; 1442");
  EXPECT_EQ(completed(kRouter + both), "10.0.1.5/25 fd00:1::5/64; 10.0.1.1 fd00:1::1; 1400");
  EXPECT_EQ(completed(std::string("[dhcp-options.d]\ncidr = \"10.0.0.0/16\"\n"
                                  "options = { lease_time = 60, server_id = \"10.0.0.1\", server_mac = "
                                  "\"02:00:00:00:00:fe\" }\n") +
                      kPort + "dhcpv4-options = \"d\"\n" + kWorkload),
            "10.0.1.5/16; ; 1400");
}

TEST(WorkloadDefaults, a_switch_without_a_router_gives_its_gateway) {
  const std::string on = "[switches.a]\nsubnet = \"10.0.1.0/24\"\ngateway = ";
  EXPECT_EQ(completed(on + "\"10.0.1.254\"\n" + kPort + kWorkload), "10.0.1.5/24; 10.0.1.254; 1400");
  EXPECT_EQ(completed(on + "\"10.0.1.5\"\n" + kPort + kWorkload), "10.0.1.5/24; ; 1400");
}

TEST(WorkloadDefaults, default_addresses_are_marked) {
  for (const std::string ip : {"", "ip = '10.0.1.5/25'"}) {
    const Loaded loaded = load_tables(std::string(kNode) + kRouter + kPort + kWorkload + ip);
    EXPECT_EQ(loaded.desired.value_or(Desired{}).workloads.at("vm").has_default_ips, ip.empty());
  }
}

TEST(WorkloadDefaults, written_keys_win) {
  const std::string routed = std::string(kRouter) + kPort + kWorkload;
  EXPECT_EQ(completed(routed + "ip = \"fd00:1::5/64\"\n"), "fd00:1::5/64; fd00:1::1; 1400");
  EXPECT_EQ(completed(routed + "ip = []\n"), "; ; 1400");
  EXPECT_EQ(completed("[switches.a]\nsubnet = \"10.0.1.0/25\"\nmtu = 1442\n" + routed + "mtu = 1000\n"),
            "10.0.1.5/25; 10.0.1.1; 1000");
}

TEST(WorkloadDefaults, a_ping_accepts_a_default_address) {
  EXPECT_EQ(findings(load_tables(std::string(kNode) + kRouter + kPort + kWorkload +
                                 "[switches.a.ports.b]\naddresses = [\"02:00:00:00:00:02 fd00:1::6\"]\n"
                                 "[workloads.b]\nnode = \"n1\"\nport = \"a/b\"\n"
                                 "[[checks]]\nping = { from = \"b\", to = \"vm\" }\n")),
            std::vector<std::string>());
}

TEST(WorkloadKeys, contradictions_are_refused) {
  const std::string guest = "[workloads.vm]\nnode = \"n1\"\n";
  const std::string own = std::string(kPort) + kWorkload;
  for (const auto& [tables, finding] : std::vector<std::pair<std::string, std::string>>{
           {guest, "missing-key: [workloads.vm] has no `port`"},
           {guest + "iface-id = \"x\"\n", "missing-key: [workloads.vm] has `iface-id` but no `mac`"},
           {kPort + guest + "iface-id = \"a-vm\"\nattach = \"tap0\"\n",
            "bad-value: `a-vm` is the name of a port in the configuration"},
           {own + "iface-id = \"x\"\n", "bad-value: a workload cannot have both `port` and `iface-id`"},
           {own + "attach = \"tap0\"\ndhcp = true\n",
            "bad-value: a workload cannot have both `attach` and `dhcp`"},
           {own + "ip = \"10.0.1.5/24\"\ndhcp = true\n",
            "bad-value: a workload cannot have both `dhcp` and `ip`"},
           {own + "ip = [\"10.0.1.5/24\", \"fd00:1::6/64\"]\n",
            "ip-not-on-port: workload `vm` has the address fd00:1::6, but its port `a/vm` lists 10.0.1.5, "
            "fd00:1::5"}})
    EXPECT_EQ(completed(tables), finding) << tables;
}

}  // namespace
}  // namespace kiln::config::workload_defaults_test

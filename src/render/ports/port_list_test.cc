#include "render/ports/port_list.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "config/load_for_test.h"
#include "model/run_input.h"
#include "render/golden_for_test.h"
#include "render/ports/port_inventories.h"
#include "render/style.h"
#include "survey/port_list.h"

namespace kiln::render::port_list_test {
namespace {

constexpr const char* kNetworks = R"(
[nodes.n1]
address = "192.0.2.11"

[routers.edge.nat.web1]
type = "dnat_and_snat"
external-ip = "203.0.113.11"
logical-ip = "10.0.1.11"

[security-groups.web-servers]

[switches.web]
subnet = ["10.0.1.0/24", "fd00:1::/64"]
router = "edge"
dns-servers = "192.0.2.53"
mtu = 1442
ports.web1 = { ip = "10.0.1.11", security-groups = "web-servers" }

[switches."=raw".ports]
"{{x}}".addresses = ["02:00:00:00:00:01 10.9.0.1"]
open.addresses = ["unknown"]
"a,\"b;+c".addresses = ["02:00:00:00:00:02"]

[workloads.vm]
node = "n1"
port = "web/web1"
)";

TEST(PortList, in_every_format) {
  const config::Loaded loaded = config::in_memory::load_tables(kNetworks);
  ASSERT_TRUE(loaded.desired.has_value()) << testing::PrintToString(config::in_memory::findings(loaded));
  const std::vector<survey::ListedPort> ports =
      survey::list_ports(RunInput(loaded.desired.value_or(Desired{})), nullptr);
  expect_golden("cli/ports/table", ports_table(ports, Style{}));
  expect_golden("cli/ports/csv", ports_csv(ports));
  expect_golden("cli/ports/json", ports_json("edge", ports));
  expect_golden("cli/ports/hosts", ports_hosts(ports));
  expect_golden("cli/ports/ansible", ports_ansible(ports));
  expect_golden("cli/ports/cloud-init", ports_cloud_init(ports, false));
  expect_golden("cli/ports/incus", ports_incus(ports));
}

}  // namespace
}  // namespace kiln::render::port_list_test

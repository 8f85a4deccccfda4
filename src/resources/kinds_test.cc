#include "resources/central/client_reset.h"
#include "resources/paths.h"
#include "resources/resources.h"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <iterator>

#include "base/source_path_for_test.h"
#include "health/probes.h"
#include "resources/context.h"
#include "resources/host/authority.h"
#include "resources/host/mark.h"
#include "resources/kind.h"
#include "resources/nb/roster.h"

#include "resources/resource_for_test.h"

namespace kiln::resources {
namespace {

/// n1 is the only central, n2 a chassis with a workload, both wired to ls1.
Bench deployment() {
  Bench bench(2);
  bench.desired.planning.fresh_id = "11111111-1111-4111-8111-111111111111";
  bench.placement.services["n2"] = {"chassis", "switch"};
  bench.placement.centrals = {"n1"};
  port_of(bench.desired, "ls1/vm1");
  bench.desired.workloads["vm1"] = {
      .name = "vm1", .node = "n2", .port = "ls1/vm1", .ip = "", .mtu = 1400, .places = {}};
  return bench;
}

TEST(Kinds, each_wanted_thing_is_one_resource) {
  Bench bench = deployment();
  std::string ids;
  Resources resources = make_resources(bench.desired, bench.placement, bench.facts);
  std::ranges::sort(resources, {}, [](const auto& resource) { return resource->id(); });
  for (const auto& resource : resources) ids += resource->host() + ' ' + resource->id().text() + '\n';
  EXPECT_EQ(
      ids,
      "controller authority/edge\n"
      "n1 bridge/n1/br-int\nn2 bridge/n2/br-int\n"
      "n1 certificate/n1/ovn-client\nn1 certificate/n1/ovn-controller\nn1 certificate/n1/ovn-northbound\n"
      "n1 certificate/n1/ovn-northd\nn1 certificate/n1/ovn-southbound\nn2 certificate/n2/ovn-controller\n"
      "n1 chassis/n1\nn2 chassis/n2\n"
      "n1 client/n1\n"
      "n1 database/n1/nb\nn1 database/n1/sb\n"
      "cluster deployment/edge\n"
      "cluster listener/nb\ncluster listener/sb\n"
      "cluster logical-switch/ls1\ncluster logical-switch-port/ls1/vm1\n"
      "n1 mark/n1\nn2 mark/n2\n"
      "cluster node/n1\ncluster node/n2\n"
      "n1 northd/n1\n"
      "n1 openvswitch/n1\nn2 openvswitch/n2\n"
      "n1 packages/n1\nn2 packages/n2\n"
      "n1 trust/n1\nn2 trust/n2\n"
      "n2 workload/vm1\n");
}

TEST(Kinds, nothing_known_is_unknown_for_all_and_absent_for_none) {
  Bench bench = deployment();
  for (const auto& resource : make_resources(bench.desired, bench.placement, Facts{})) {
    const Observation observation = resource->observe(Facts{});
    EXPECT_TRUE(std::holds_alternative<Unknown>(observation)) << resource->id().text();
  }
}

// Only what runs can tell who is central: what any of them would look at is looked at.
TEST(Kinds, all_probes_cover_every_placement_and_none_twice) {
  Bench bench = deployment();
  bench.desired.packages.ovn = "26.03";
  bench.desired.packages.ovs = "3.5";
  const std::vector<Probe> probes = health::all_probes(bench.desired);
  EXPECT_TRUE(std::ranges::is_sorted(probes));
  EXPECT_EQ(std::ranges::adjacent_find(probes), probes.end());
  for (const auto& resource : make_resources(bench.desired, bench.placement, bench.facts))
    for (const Probe& probe : resource->probes())
      EXPECT_TRUE(std::ranges::binary_search(probes, probe)) << probe.host << ' ' << describe(probe.look);
}

// They are found with each central alone. What apt-get would upgrade is another question where there is none.
TEST(Kinds, all_probes_cover_every_set_of_centrals) {
  Bench bench(4);
  bench.desired.packages.ovn = "25.03";
  const std::vector<Probe> probes = health::all_probes(bench.desired);
  for (unsigned centrals = 1; centrals < 16; ++centrals) {
    Placement placement;
    unsigned left = centrals;
    for (const auto& [name, node] : bench.desired.nodes) {
      placement.services[name] = {"chassis", "switch"};
      if (left & 1U) {
        placement.services[name].insert("central");
        placement.centrals.push_back(name);
      }
      left >>= 1U;
    }
    for (const auto& resource : make_resources(bench.desired, placement, Facts{}))
      for (const Probe& probe : resource->probes())
        EXPECT_TRUE(std::ranges::binary_search(probes, probe)) << probe.host << ' ' << describe(probe.look);
  }
}

TEST(Kinds, all_probes_find_what_the_file_no_longer_has) {
  RunInput desired = Bench().desired;
  const std::vector<Probe> probes = health::all_probes(desired);
  for (const char* table : {"Logical_Switch", "Logical_Switch_Port", "Port", "Bridge"})
    EXPECT_TRUE(std::ranges::any_of(probes, [&](const Probe& probe) {
      const auto* look = std::get_if<RowsLook>(&probe.look);
      return look && look->table == table;
    })) << table;
}

// It may have had services: their marks are looked for, and nobody asks for other rows of a cluster that
// there is not than those that name nodes.
TEST(Kinds, a_node_without_services_is_asked_for_what_it_may_have_had) {
  Bench bench;
  bench.desired.nodes["n1"].auto_services = false;
  const std::vector<Probe> probes = health::all_probes(bench.desired);
  for (const Probe& probe : probes) {
    if (probe.host == kCluster) {
      EXPECT_EQ(probe.look, Look{roster_look()}) << describe(probe.look);
    }
  }
  for (const char* mark : {"/etc/kiln/ovn-controller.env", "/etc/kiln/openvswitch",
                           "/etc/kiln/ovn-northd.env", "/etc/kiln/pki/ovn-controller/cert.pem"})
    EXPECT_TRUE(std::ranges::binary_search(probes, Probe{"n1", FileLook{mark}})) << mark;
}

TEST(Kinds, a_node_that_leaves_is_asked_whom_it_trusts_and_a_dead_one_only_whether_it_answers) {
  Bench bench(3);
  bench.desired.nodes["n2"].state = "absent";
  bench.desired.nodes["n3"].state = "dead";
  bench.desired.dead.insert(bench.desired.nodes.extract("n3"));
  const std::vector<Probe> probes = health::all_probes(bench.desired);
  EXPECT_TRUE(std::ranges::binary_search(probes, Probe{"n2", FileLook{kTrustPath}}));
  for (const Probe& probe : probes) {
    if (probe.host == "n3") {
      EXPECT_EQ(probe.look, Look{HostLook{}}) << describe(probe.look);
    }
  }
}

TEST(RowUuid, is_the_same_for_the_same_mark_and_another_for_another) {
  EXPECT_EQ(row_uuid("edge:logical-switch/ls1"), row_uuid("edge:logical-switch/ls1"));
  std::set<Uuid> uuids;
  for (int i = 0; i < 1000; ++i) uuids.insert(row_uuid("edge:logical-switch/ls" + std::to_string(i)));
  uuids.insert(row_uuid(""));
  EXPECT_EQ(uuids.size(), 1001U);
}

// It is in databases: another one would make every row a second time.
TEST(RowUuid, is_for_ever) {
  EXPECT_EQ(row_uuid("edge:logical-switch/ls1").text(), "3f3be9ff-10fe-88d8-83c1-ebaa21e2ef09");
}

TEST(RowUuid, has_the_form_of_version_8) {
  const std::string text = row_uuid("edge:workload/vm1").text();
  EXPECT_EQ(text[14], '8') << text;
  EXPECT_NE(std::string("89ab").find(text[19]), std::string::npos) << text;
}

TEST(Endpoints, are_of_every_central_in_the_order_of_the_file) {
  Bench bench(3);
  bench.desired.nodes["n1"].order = 9;
  bench.desired.nodes["n2"].address = "2001:db8::2";
  bench.placement.centrals = {"n1", "n3", "n2"};
  const auto endpoints = [&](Database database) {
    return Context(bench.desired, bench.placement, bench.facts).endpoints(database);
  };
  EXPECT_EQ(endpoints(Database::northbound),
            "ssl:[2001:db8::2]:6641,ssl:192.0.2.13:6641,ssl:192.0.2.11:6641");
  bench.placement.services.clear();
  EXPECT_EQ(endpoints(Database::southbound), "");
}

TEST(Kinds, their_page_is_the_one_in_the_repository) {
  const std::string path = source_directory() + "/docs/reference/kinds.md";
  if (std::getenv("KILN_ACCEPT")) {
    std::ofstream(path, std::ios::binary) << kinds_page();
    GTEST_SKIP() << "accepted";
  }
  std::ifstream file(path, std::ios::binary);
  EXPECT_EQ(kinds_page(), std::string(std::istreambuf_iterator<char>(file), {}))
      << "run with KILN_ACCEPT=1 to write it anew";
}

TEST(Kinds, each_makes_resources_of_its_name_and_says_what_they_are) {
  Bench bench = deployment();
  bench.desired.logging.nb.levels = {"raft:file:dbg"};
  bench.desired.central.rbac = true;
  bench.desired.global.options = {{"default_acl_drop", "true"}};
  bench.desired.nodes.at("n2").bgp.interfaces = {"eth2"};
  bench.desired.nodes.at("n2").bgp.vrf = 10;
  bench.desired.firewall.manage = "nftables";
  bench.desired.provider.nodes = {"centrals"};
  bench.desired.nodes.at("n2").podman.networks = {"ls1"};
  bench.see("n1", FileLook{"/etc/kiln/attach-hook"}, file(""));
  ClientSpec& incus = bench.desired.clients["incus"];
  incus.name = incus.type = "incus";
  incus.node = "n2";
  bench.placement.services["n2"].insert("relay");
  bench.desired.packages.ovs = "3.5";
  bench.desired.packages.brought = {{"ovn-common_25.03.0-1_amd64.deb", "/debs/a", std::string(64, 'a')}};
  // An election timer is of a cluster that is there.
  RaftSeen leader;
  leader.role = "leader";
  bench.see(bench.desired.nodes.begin()->first, RaftLook{Database::northbound}, leader);
  DatabaseSeen served;
  served.schema_version = "7.11.0";
  bench.see(bench.desired.nodes.begin()->first, DatabaseLook{Database::northbound}, served);
  // Of one central nobody tries the ports: a listener was left.
  bench.see(bench.desired.nodes.begin()->first, FileLook{unit_path(kReachUnit)}, file(""));
  bench.see(bench.desired.nodes.begin()->first, FileLook{kGuardPath}, file("armed\n"));
  bench.see("n1", FileLook{"/etc/firewalld/policies/kiln.xml"}, file(""));
  bench.see("n1", FileLook{kMarkPath}, file(file_header("edge", "mark/n1")));
  bench.see("n1", ModesLook{}, TextSeen{"777 root 22 root /etc/kiln"});
  // n1 loses a physical network of the provider.
  bench.desired.provider.physnets = {"public"};
  const TextMap mapped{{"ovn-bridge-mappings", "public:br-ex"}, {"kiln-bridge-mappings", "public:br-ex"}};
  bench.see_rows("n1", Database::open_vswitch, "Open_vSwitch",
                 {{Uuid{}, {{"external_ids", ovsdb::Value::strings(mapped)}}}});
  bench.desired.nodes.at("n2").controller_options["ovn-monitor-all"] = "true";
  // The southbound database is lost, and a chassis still runs.
  bench.lack(kCluster, northd_trace_look(Database::southbound));
  bench.see("n2", FileLook{controller_environment_path()}, file(file_header("edge", "chassis/n2")));
  bench.see_rows(
      "n2", Database::open_vswitch, "Open_vSwitch",
      {{Uuid{}, {{"external_ids", ovsdb::Value::string_map({{"ovn-remote", "ssl:10.0.0.1:6642"}})}}}});
  bench.see_rows("n2", Database::open_vswitch, "Interface",
                 {{Uuid{}, {{"external_ids", ovsdb::Value::string_map({{"ovn-installed", "true"}})}}}});
  UnitSeen running;
  running.active_state = "active";
  bench.see("n2", UnitLook{"ovn-controller.service"}, running);
  for (const RowKind* kind : catalog::row_kinds())
    bench.desired.row(*kind, kind->parent ? "of-a-test/of-a-test" : "of-a-test");
  for (const Kind& kind : kinds()) {
    Resources made;
    kind.make({bench.desired, bench.placement, bench.facts}, made);
    EXPECT_EQ(made.empty(), kind.name == "provider-objects") << kind.name;  // the planner adds that one
    for (const auto& resource : made) EXPECT_EQ(resource->id().kind, kind.name);
    for (const std::string& text : {kind.ids, kind.what, kind.from, kind.holds}) EXPECT_NE(text, "");
  }
}

}  // namespace
}  // namespace kiln::resources

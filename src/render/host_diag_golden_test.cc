#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>

#include "config/checks/identities.h"
#include "config/checks/remotes.h"
#include "config/load.h"
#include "health/host_checks.h"
#include "health/networks.h"
#include "model/slugs.h"
#include "render/diag.h"
#include "render/golden_for_test.h"
#include "resources/nb/roster.h"
#include "resources/nb/rows.h"
#include "resources/ovs/rows.h"
#include "resources/resources.h"

/// tests/golden/diag-hosts/<slug>: what is said about a file that does not fit its hosts.

namespace kiln::render::host_diag_golden_test {
namespace {

constexpr std::int64_t kTimeMs = 1767323045000;
constexpr const char* kFile =
    "[cluster]\nname = \"edge\"\n\n[ca]\npassphrase = { env = \"KILN_CA_PASSPHRASE\" }\n\n"
    "[nodes.n1]\naddress = \"192.0.2.11\"\nservices = [\"central\", \"chassis\", \"switch\"]\n"
    "encap = { ip = \"10.0.1.11\" }\n\n[nodes.n1.bridges.br-phys]\nport = \"eth2\"\n\n"
    "[nodes.n2]\naddress = \"192.0.2.12\"\nservices = [\"chassis\", \"switch\"]\n\n"
    "[nodes.n3]\naddress = \"192.0.2.13\"\nstate = \"dead\"\n\n"
    "[ssh]\nidentity-file = \"/keys/id\"\n";

class OneFile : public FileIo {
 public:
  OneFile(std::string text, bool has_key) : text_(std::move(text)), has_key_(has_key) {}
  Result<std::string> read(const std::string& path) const override {
    if (!path.starts_with("/keys/")) return text_;
    return has_key_ ? Result<std::string>("a key") : fail(ErrorCode::not_found, "No such file or directory");
  }
  Result<> write(const std::string&, const std::string&, unsigned) override { return {}; }

 private:
  std::string text_;
  bool has_key_;
};

/// n1 as the file has it; n2 does not answer.
struct Hosts {
  Facts facts;
  HostSeen n1;
  bool has_key = true;
  std::string file = kFile;
  ovsdb::Transaction planned;

  Hosts() {
    n1.time_ms = kTimeMs;
    n1.free_bytes = std::int64_t{4} << 30;
    n1.ssh_address = "192.0.2.11";
    n1.links = {{"eth0", "02:00:00:00:00:01", true, 1500, {"192.0.2.11/24"}},
                {"eth1", "02:00:00:00:00:02", true, 1500, {"10.0.1.11/24"}},
                {"eth2", "02:00:00:00:00:03", true, 1500, {}}};
    HostSeen controller;
    controller.time_ms = kTimeMs;
    facts.set({kController, HostLook{}}, controller);
    for (const Database database : {Database::northbound, Database::southbound})
      facts.set({"n1", DatabaseFileLook{database}}, Absent{});
  }
};

Uuid numbered(std::uint8_t number) {
  return {{number}};
}

ovsdb::Value mark(const std::string& text) {
  return ovsdb::Value::string_map({{kOwnerKey, text}});
}

const std::map<std::string, std::function<void(Hosts&)>> kCases = {
    {"address-not-on-node", [](Hosts& hosts) { hosts.n1.links[1].addresses = {"10.0.1.12/24"}; }},
    {"bgp-not-possible",
     [](Hosts& hosts) {
       hosts.file += "\n[nodes.n2.bgp]\ninterfaces = [\"eth2\"]\nvrf = 10\n";
       hosts.facts.set({"n2", VrfLook{10}}, TextSeen{"vrf blue 10\n"});
     }},
    {"bridge-of-host-setup",
     [](Hosts& hosts) {
       hosts.file += "\n[nodes.n1.bridges.br0]\nport = \"eth3\"\n";
       hosts.n1.links.push_back({"eth3", "", true, 1500, {}});
       hosts.n1.links.push_back(hosts.n1.links[0]);
       hosts.n1.links.back().name = "br0";
       hosts.n1.links[0].addresses = {};
       const auto see = [&](const Look& look, ovsdb::Row row, std::uint8_t number) {
         hosts.facts.set({"n1", look}, RowsSeen(ovsdb::Table{{numbered(number), std::move(row)}}));
       };
       see(resources::bridges_look(), {{"name", "br0"}, {"ports", numbered(2)}}, 1);
       see(resources::ports_look(), {{"name", "eth0"}, {"interfaces", numbered(3)}}, 2);
       see(resources::interfaces_look(), {{"name", "eth0"}}, 3);
       hosts.facts.set({"n1", FileLook{"/etc/systemd/system/kiln-bridge-br0.service"}}, Absent{});
     }},
    {"clock-off", [](Hosts& hosts) { hosts.n1.time_ms -= 90000; }},
    {"disk-almost-full",
     [](Hosts& hosts) {
       hosts.n1.free_bytes = std::int64_t{100} << 20;
       hosts.facts.set({"n1", DatabaseFileLook{Database::southbound}}, DatabaseFileSeen{});
     }},
    {"encap-default-ignored",
     [](Hosts& hosts) {
       hosts.file.insert(hosts.file.find("encap = { ") + 10, "ips = [\"10.0.1.11\", \"192.0.2.11\"], ");
       hosts.facts.set({"n1", PackageLook{"ovn-host"}}, PackageSeen{"24.03.2-1"});
     }},
    {"encap-outside-open-vswitch",
     [](Hosts& hosts) { hosts.file.insert(hosts.file.find("encap = "), "datapath = \"netdev\"\n"); }},
    {"heard-though-dead",
     [](Hosts& hosts) {
       RaftSeen raft;
       raft.role = "leader";
       raft.status = "cluster member";
       raft.election_timer_ms = 4000;
       RaftServerSeen& n3 = raft.servers.emplace_back();
       n3.address = "ssl:192.0.2.13:6643";
       n3.last_message_ms = 511;
       hosts.facts.set({"n1", RaftLook{Database::northbound}}, raft);
     }},
    {"host-of-another-deployment",
     [](Hosts& hosts) {
       FileSeen file;
       file.content = "# made by kiln for core:mark/n7; changes here are undone by the next apply\n";
       hosts.facts.set({"n1", FileLook{"/etc/kiln/deployment"}}, file);
     }},
    {"interface-carries-ssh",
     [](Hosts& hosts) { std::swap(hosts.n1.links[0].name, hosts.n1.links[2].name); }},
    {"interface-in-use", [](Hosts& hosts) { hosts.n1.links[2].master = "br0"; }},
    {"vlan-taken-by-host",
     [](Hosts& hosts) {
       hosts.file +=
           "\n[nodes.n1.bridges.br-ex]\nport = \"eth3\"\nphysnet = \"public\"\n\n[[routers.edge.uplink]]\n"
           "physnet = \"public\"\nvlan = 100\naddress = \"203.0.113.2/24\"\ngateway = \"203.0.113.1\"\n"
           "nodes = [\"n1\"]\n";
       hosts.n1.links.push_back({"eth3", "", true, 1500, {}});
       hosts.n1.links.push_back({.name = "eth3.100",
                                 .mac = "",
                                 .addresses = {},
                                 .lower = "eth3",
                                 .kind = LinkKind::vlan,
                                 .vlan = 100});
     }},
    {"machine-of-another-node",
     [](Hosts& hosts) {
       FileSeen file;
       file.content = "n2\n";
       hosts.facts.set({"n1", FileLook{"/etc/openvswitch/system-id.conf"}}, file);
     }},
    {"missing-identity", [](Hosts& hosts) { hosts.has_key = false; }},
    {"missing-interface", [](Hosts& hosts) { hosts.n1.links.pop_back(); }},
    {"moved-from-nothing",
     [](Hosts& hosts) {
       hosts.file += "\n[switches.ls2]\nmoved = \"sl1\"\n";
       ovsdb::Table rows;
       rows[Uuid{}] = {
           {"name", "ls1"},
           {"external_ids", ovsdb::Value::string_map({{"kiln-owner", "edge:logical-switch/ls1"}})}};
       hosts.facts.set({kCluster, resources::switches_look()}, RowsSeen(std::move(rows)));
       hosts.facts.set({kCluster, resources::switch_ports_look()}, RowsSeen(ovsdb::Table{}));
     }},
    {"mtu-above-host-link",
     [](Hosts& hosts) {
       hosts.file += "\n[nodes.n1.bridges.br-ex]\nport = \"eth0.100\"\nmtu = 9000\n";
       hosts.n1.links.push_back({.name = "eth0.100",
                                 .mac = "",
                                 .mtu = 1500,
                                 .addresses = {},
                                 .lower = "eth0",
                                 .kind = LinkKind::vlan,
                                 .vlan = 100});
     }},
    {"no-kernel-datapath", [](Hosts& hosts) { hosts.n1.kernel_datapath = "missing"; }},
    {"not-dead", [](Hosts& hosts) { hosts.facts.set({"n3", HostLook{}}, HostSeen{}); }},
    {"other-ovn",
     [](Hosts& hosts) {
       UnitSeen unit;
       unit.load_state = "loaded";
       unit.active_state = "active";
       hosts.facts.set({"n1", UnitLook{"snap.microovn.daemon.service"}}, unit);
     }},
    {"other-southbound",
     [](Hosts& hosts) {
       ovsdb::Table rows;
       rows[Uuid{}]["external_ids"] = ovsdb::Value::string_map({{"ovn-remote", "tcp:198.51.100.7:6642"}});
       hosts.facts.set({"n1", FileLook{"/etc/kiln/ovn-controller.env"}}, Absent{});
       hosts.facts.set({"n1", resources::open_vswitch_look()}, RowsSeen(std::move(rows)));
     }},
    {"unseen-at-new-address",
     [](Hosts& hosts) {
       hosts.file.insert(hosts.file.rfind("[\"chassis\"") + 1, "\"central\", ");
       ovsdb::Table rows;
       rows[Uuid{}]["external_ids"] = ovsdb::Value::string_map({{"kiln-node-n2", "192.0.2.22"}});
       hosts.facts.set({kCluster, resources::roster_look()}, RowsSeen(std::move(rows)));
     }},
    {"unusable-in-ovn",
     [](Hosts& hosts) {
       hosts.file +=
           "\n[port-groups.web.acls.offices]\ndirection = \"to-lport\"\npriority = 1000\n"
           "match = \"outport == @web && ip4.src == $ofices\"\naction = \"drop\"\n";
       hosts.facts.set({kCluster, resources::switches_look()}, RowsSeen(ovsdb::Table{}));
       hosts.facts.set({kCluster, resources::look_of(catalog::address_set())},
                       RowsSeen(ovsdb::Table{{Uuid{}, {{"name", "offices"}}}}));
       hosts.planned = {
           ovsdb::Insert{"Port_Group", {{"name", "web"}, {"acls", numbered(2)}}, numbered(1), {}},
           ovsdb::Insert{"ACL",
                         {{"match", "outport == @web && ip4.src == $ofices"},
                          {"external_ids", mark("edge:acl/web/offices")}},
                         numbered(2),
                         {}}};
     }},
    {"port-loses-gateway",
     [](Hosts& hosts) {
       hosts.file += "\n[switches.web]\nsubnet = \"10.0.2.0/24\"\nrouter = \"edge\"\n[routers.edge]\n";
       const auto see = [&](const RowKind& kind, ovsdb::Table rows) {
         hosts.facts.set({kCluster, resources::look_of(kind)}, RowsSeen(std::move(rows)));
       };
       see(catalog::logical_switch(), {{numbered(1),
                                        {{"ports", ovsdb::Value::set({numbered(2), numbered(3)})},
                                         {"external_ids", mark("edge:logical-switch/web")}}}});
       see(catalog::logical_switch_port(),
           {{numbered(2),
             {{"name", "guest"},
              {"addresses", "02:00:00:00:00:07 10.0.1.7"},
              {"external_ids", mark("@api:port/guest")}}},
            {numbered(3),
             {{"type", "router"}, {"options", ovsdb::Value::string_map({{"router-port", "edge-web"}})}}}});
       see(catalog::logical_router(), {{numbered(4), {{"ports", numbered(5)}}}});
       see(catalog::logical_router_port(),
           {{numbered(5), {{"name", "edge-web"}, {"networks", "10.0.1.1/24"}}}});
       hosts.planned = {
           ovsdb::Update{"Logical_Router_Port", ovsdb::by_uuid(numbered(5)), {{"networks", "10.0.2.1/24"}}}};
     }},
    {"no-nodes", [](Hosts& hosts) { hosts.file = "[cluster]\nname = \"edge\"\n"; }},
    {"too-little-disk", [](Hosts& hosts) { hosts.n1.free_bytes = std::int64_t{100} << 20; }},
    {"two-deployments",
     [](Hosts& hosts) {
       for (const char* node : {"n1", "n2"}) {
         FileSeen file;
         file.content = "# made by kiln for edge:mark/" + std::string(node) +
                        "; changes here are undone by the next apply\nKILN_DEPLOYMENT=0000000" + node[1] +
                        "-0000-4000-8000-000000000000\n";
         hosts.facts.set({node, FileLook{"/etc/kiln/deployment"}}, file);
       }
     }},
};

/// What is said of these hosts, as text, and that only.
std::string said(Hosts hosts, Diags& diags) {
  const OneFile files(hosts.file, hosts.has_key);
  const config::Loaded loaded = config::load("kiln.toml", files);
  EXPECT_TRUE(loaded.desired) << render_diags(loaded.diags, loaded.sources, false);
  if (!loaded.desired) return {};
  hosts.facts.set({"n1", HostLook{}}, hosts.n1);
  config::require_target(*loaded.desired, diags);
  config::check_identities(*loaded.desired, files, diags);
  const RunInput input(*loaded.desired);
  health::check_against_hosts(input, hosts.facts, diags);
  Plan plan;
  plan.steps.emplace_back().actions.emplace_back(Transact{Database::northbound, hosts.planned});
  health::check_planned_rows({input, resources::widest(input), hosts.facts}, plan, diags);
  return render_diags(diags, loaded.sources, false);
}

}  // namespace

TEST(HostDiagGoldens, hosts_that_fit_have_no_finding) {
  Diags diags;
  EXPECT_EQ(said(Hosts(), diags), "");
}

class HostDiagGolden : public testing::TestWithParam<std::string> {};

TEST_P(HostDiagGolden, says_what_is_expected) {
  Hosts hosts;
  kCases.at(GetParam())(hosts);
  Diags diags;
  const std::string text = said(std::move(hosts), diags);
  ASSERT_EQ(diags.size(), 1U) << text;
  EXPECT_EQ(diags.all().front().slug, GetParam());
  ASSERT_NE(find_slug(GetParam()), nullptr);
  EXPECT_EQ(diags.all().front().severity, find_slug(GetParam())->severity);
  expect_golden("diag-hosts/" + GetParam(), text);
}

INSTANTIATE_TEST_SUITE_P(Cases, HostDiagGolden, testing::ValuesIn([] {
                           std::vector<std::string> names;
                           for (const SlugPage& page : slug_pages())
                             if (page.origin == SlugOrigin::hosts) names.emplace_back(page.slug);
                           return names;
                         }()),
                         [](const auto& named) {
                           std::string name = named.param;
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

}  // namespace kiln::render::host_diag_golden_test

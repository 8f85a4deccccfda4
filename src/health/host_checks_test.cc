#include <gtest/gtest.h>

#include <algorithm>

#include "health/host_checks.h"
#include "health/probes.h"
#include "health/works.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"
#include "resources/resource_for_test.h"
#include "resources/resources.h"

namespace kiln::health {

using namespace resources;

namespace {

constexpr std::int64_t kTimeMs = 1767323045000;

/// n1 with eth0 at its address, which carries kiln's SSH, and eth1 and eth2 without an address.
Bench fine() {
  Bench bench;
  HostSeen host;
  host.time_ms = kTimeMs;
  host.free_bytes = std::int64_t{1} << 30;
  host.ssh_address = "192.0.2.11";
  host.links = {{"lo", "", true, 65536, {"127.0.0.1/8"}},
                {"eth0", "02:00:00:00:00:01", true, 1500, {"192.0.2.11/24"}},
                {"eth1", "02:00:00:00:00:02", true, 1500, {}},
                {"eth2", "02:00:00:00:00:03", false, 1500, {}},
                {"ovs-system", "02:00:00:00:00:04", false, 1500, {}}};
  bench.see("n1", HostLook{}, host);
  HostSeen controller;
  controller.time_ms = kTimeMs;
  bench.see(kController, HostLook{}, controller);
  for (const Database database : {Database::northbound, Database::southbound})
    bench.lack("n1", DatabaseFileLook{database});
  BridgeSpec& bridge = bench.desired.nodes["n1"].bridges["br-phys"];
  bridge.name = "br-phys";
  bridge.port = "eth2";
  bridge.places.keys["port"] = {"kiln.toml", 8, 8, 8, 13};
  return bench;
}
Diags diags_of(const Bench& bench) {
  Diags diags;
  check_against_hosts(bench.desired, bench.facts, diags);
  return diags;
}
/// "slug line: message (help)\n" of each.
std::string problems(const Bench& bench) {
  const Diags diags = diags_of(bench);
  std::string text;
  for (const Diag& diag : diags.all())
    text += diag.slug + ' ' + std::to_string(diag.span.line) + ": " + diag.message + " (" + diag.help + ")\n";
  return text;
}
HostSeen host_of(const Bench& bench) {
  return *bench.facts.seen<HostSeen>("n1", HostLook{});
}

TEST(HostChecks, a_host_as_the_file_has_it_is_fine) {
  EXPECT_EQ(problems(fine()), "");
}

TEST(HostChecks, a_default_endpoint_needs_ovn_24_09) {
  Bench bench = fine();
  HostSeen host = host_of(bench);
  host.links[1].addresses.emplace_back("10.0.2.11/24");
  bench.see("n1", HostLook{}, host);
  bench.desired.nodes["n1"].encap = {.ip = "10.0.2.11", .ips = {"192.0.2.11", "10.0.2.11"}};
  PackageSeen package;
  package.version = "23.03.1-1~deb12u2";
  bench.see("n1", PackageLook{"ovn-host"}, package);
  EXPECT_EQ(problems(bench),
            "encap-default-ignored 1: n1 has OVN 23.03.1, which cannot use `encap.ip` to choose the default "
            "among `encap.ips` "
            "(remove `encap.ip`, or upgrade to OVN 24.09 or later)\n");
  package.version = "24.09.0-1";
  bench.see("n1", PackageLook{"ovn-host"}, package);
  EXPECT_EQ(problems(bench), "");
}

TEST(HostChecks, a_kernel_without_the_module_makes_no_bridge) {
  Bench bench = fine();
  HostSeen host = host_of(bench);
  bench.desired.nodes["n1"].places.keys["datapath"] = {"kiln.toml", 5, 5, 5, 13};
  for (const char* state : {"", "loaded", "loadable"}) {
    host.kernel_datapath = state;
    bench.see("n1", HostLook{}, host);
    EXPECT_EQ(problems(bench), "");
  }
  host.kernel_datapath = "missing";
  bench.see("n1", HostLook{}, host);
  EXPECT_EQ(problems(bench),
            "no-kernel-datapath 5: n1 has no openvswitch kernel module, so it cannot create br-int, br-phys "
            "(install a kernel that has the module, or set `datapath = \"netdev\"` in [nodes.n1] and "
            "[nodes.n1.bridges.br-phys]; `encap` must then be the `address` of a bridge)\n");
  bench.desired.nodes["n1"].datapath = "netdev";
  bench.desired.nodes["n1"].bridges["br-phys"].datapath = "netdev";
  EXPECT_EQ(problems(bench), "");
}

TEST(HostChecks, the_advice_for_a_missing_module_names_only_what_is_not_set_yet) {
  Bench bench = fine();
  HostSeen host = host_of(bench);
  host.kernel_datapath = "missing";
  bench.see("n1", HostLook{}, host);
  NodeSpec& node = bench.desired.nodes["n1"];
  node.datapath = "netdev";
  node.places.keys["datapath"] = {"kiln.toml", 5, 5, 5, 13};
  BridgeSpec& bridge = node.bridges["br-phys"];
  bridge.places.self = {"kiln.toml", 7, 7, 1, 26};
  bridge.address = "10.0.1.11/24";
  node.encap.ip = "10.0.1.11";
  EXPECT_EQ(problems(bench),
            "no-kernel-datapath 7: n1 has no openvswitch kernel module, so it cannot create br-phys (install "
            "a kernel that has the module, or set `datapath = \"netdev\"` in [nodes.n1.bridges.br-phys] too; "
            "a bridge does not inherit the node's `datapath`)\n");
  node.datapath = "system";
  bridge.datapath = "netdev";
  EXPECT_EQ(problems(bench),
            "no-kernel-datapath 5: n1 has no openvswitch kernel module, so it cannot create br-int (install "
            "a kernel that has the module, or set `datapath = \"netdev\"` in [nodes.n1])\n");
}

TEST(HostChecks, the_advice_for_a_userspace_encap_builds_on_the_configured_bridge) {
  Bench bench = fine();
  NodeSpec& node = bench.desired.nodes["n1"];
  EXPECT_EQ(in_userspace_encap_is_on_a_bridge(node),
            "add an `address` to [nodes.n1.bridges.br-phys], and set `encap` to that address");
  node.bridges["br-phys"].address = "10.0.1.11/24";
  EXPECT_EQ(in_userspace_encap_is_on_a_bridge(node),
            "use only addresses of bridges in `encap`, such as 10.0.1.11 of br-phys");
  node.bridges.clear();
  EXPECT_EQ(in_userspace_encap_is_on_a_bridge(node),
            "add [nodes.n1.bridges.br-phys] with a `port` and an `address`, and set `encap` to that address");
}

TEST(HostChecks, the_advice_to_upgrade_does_not_ask_for_a_release_that_is_configured_already) {
  Bench bench = fine();
  bench.desired.central.tls.min_version = "1.3";
  bench.see("n1", PackageLook{"openvswitch-common"}, PackageSeen{"3.1.0-2"});
  for (const char* release : {"", "3.1"}) {
    bench.desired.packages.ovs = release;
    EXPECT_EQ(diags_of(bench).all().at(0).help,
              "upgrade Open vSwitch first: set `ovs` in [packages] to 3.5 or later, and apply without "
              "`min-version`");
  }
  bench.desired.packages.ovs = "3.5";
  EXPECT_EQ(
      diags_of(bench).all().at(0).help,
      "upgrade to Open vSwitch 3.5 first: apply the configuration without `min-version`, then add it again");
}

TEST(HostChecks, a_host_that_does_not_answer_is_not_judged) {
  Bench bench = fine();
  bench.desired.nodes["n1"].encap.ip = "10.9.9.9";
  bench.hide("n1", HostLook{});
  EXPECT_EQ(problems(bench), "");
}

TEST(HostChecks, the_machine_of_another_node) {
  Bench bench = fine();
  bench.desired.nodes["n2"] = bench.desired.nodes["n1"];
  bench.desired.nodes["n2"].name = "n2";
  bench.see("n1", FileLook{kSystemIdPath}, file("n2\n"));
  EXPECT_EQ(
      problems(bench),
      "machine-of-another-node 1: the machine at 192.0.2.11 is n2, not n1 (if the addresses are swapped, "
      "correct them; if the machine is a clone of n2, run `rm -rf /etc/kiln /etc/systemd/system/kiln-* "
      "/etc/systemd/system/*.wants/kiln-* /etc/openvswitch/system-id.conf /etc/openvswitch/conf.db "
      "/var/lib/openvswitch/conf.db` on "
      "the clone and reboot it)\n");
  bench.see("n1", FileLook{kSystemIdPath}, file("n1\n"));
  EXPECT_EQ(problems(bench), "");
  bench.see("n1", FileLook{kSystemIdPath}, file("08d5a4a3-3f5e-4c8c-8a0e-1d9a5a0c6e11\n"));
  EXPECT_EQ(problems(bench), "");
}

TEST(HostChecks, a_clone_is_recognised_by_its_bridge_and_reinstalled_if_it_has_a_database) {
  Bench bench = fine();
  bench.desired.nodes["n2"] = bench.desired.nodes["n1"];
  bench.desired.nodes["n2"].name = "n2";
  bench.see("n1", DatabaseFileLook{Database::northbound}, DatabaseFileSeen{});
  bench.see_rows(
      "n1", Database::open_vswitch, "Bridge",
      {{row(1), {{"name", "br-int"}, {"external_ids", ids({{kOwnerKey, "edge:bridge/n2/br-int"}})}}}});
  EXPECT_TRUE(problems(bench).contains("a clone of n2, reinstall it")) << problems(bench);
}

TEST(HostChecks, an_address_on_a_future_port_is_a_warning) {
  Bench bench = fine();
  HostSeen host = host_of(bench);
  host.links[3].addresses = {"10.7.0.11/24"};
  bench.see("n1", HostLook{}, host);
  EXPECT_FALSE(diags_of(bench).has_errors());
  EXPECT_TRUE(problems(bench).starts_with(
      "interface-in-use 8: `eth2` on n1 has 10.7.0.11/24, which will stop working"))
      << problems(bench);
  bench.see_rows("n1", Database::open_vswitch, "Interface", {{row(1), {{"name", "eth2"}}}});
  bench.see_rows("n1", Database::open_vswitch, "Port",
                 {{row(2), {{"name", "eth2"}, {"interfaces", row(1)}}}});
  bench.see_rows("n1", Database::open_vswitch, "Bridge",
                 {{row(3), {{"name", "br-phys"}, {"ports", row(2)}}}});
  EXPECT_EQ(problems(bench), "");
}

TEST(HostChecks, a_local_node_keeps_its_address_and_its_tunnel_endpoint) {
  Bench bench = fine();
  HostSeen host = host_of(bench);
  host.ssh_address.clear();
  host.links[3].addresses = {"10.7.0.11/24"};
  bench.see("n1", HostLook{}, host);
  NodeSpec& node = bench.desired.nodes["n1"];
  node.encap.ip = "10.7.0.11";
  EXPECT_TRUE(problems(bench).starts_with(
      "interface-in-use 8: `eth2` carries the tunnel endpoint of n1 (10.7.0.11)"));
  EXPECT_TRUE(diags_of(bench).has_errors());
  node.bridges["br-phys"].address = "10.7.0.11/24";
  EXPECT_FALSE(diags_of(bench).has_errors()) << "the bridge takes it over";
  node.bridges["br-phys"].port = "eth0";
  EXPECT_TRUE(
      problems(bench).starts_with("interface-in-use 8: `eth0` carries the address of n1 (192.0.2.11)"));
  EXPECT_TRUE(diags_of(bench).has_errors());
}

TEST(HostChecks, a_trunk_and_a_linux_bridge_can_be_shared_with_ssh) {
  Bench bench = fine();
  HostSeen host = host_of(bench);
  std::swap(host.links[1].addresses, host.links[2].addresses);
  host.links[2].kind = LinkKind::vlan;
  host.links[2].lower = "eth2";
  bench.see("n1", HostLook{}, host);
  EXPECT_EQ(problems(bench), "");
  host = host_of(fine());
  host.links[1].kind = LinkKind::bridge;
  host.links[2].master = "eth0";
  bench.see("n1", HostLook{}, host);
  bench.desired.nodes["n1"].bridges["br-phys"].port = "eth0";
  EXPECT_EQ(problems(bench), "");
}

TEST(HostChecks, the_interface_that_carries_ssh_is_not_taken) {
  Bench bench = fine();
  bench.desired.nodes["n1"].bridges["br-phys"].port = "eth0";
  EXPECT_EQ(problems(bench),
            "interface-carries-ssh 8: `eth0` carries kiln's SSH connection to n1 (192.0.2.11), so it cannot "
            "become a port of [nodes.n1.bridges.br-phys] (unused interfaces on n1: eth1, eth2)\n");
}

// A bridge or bond, and a VLAN on it, have the address, and the NIC below them has none.
TEST(HostChecks, what_carries_the_interface_that_carries_ssh_is_not_taken) {
  Bench bench = fine();
  HostSeen host = host_of(bench);
  host.links = {
      {"eth1", "", true, 1500, {}, "bond0", ""}, {"eth2", "", true, 1500, {}, "bond0", ""},
      {"eth3", "", true, 1500, {}, "", ""},      {"bond0", "", true, 1500, {}, "br0", ""},
      {"br0", "", true, 1500, {}, "", ""},       {"br0.5", "", true, 1500, {"192.0.2.11/24"}, "", "br0"}};
  bench.see("n1", HostLook{}, host);
  EXPECT_EQ(problems(bench),
            "interface-carries-ssh 8: `eth2` carries kiln's SSH connection to n1 (192.0.2.11 on `br0.5`), so "
            "it cannot become a port of [nodes.n1.bridges.br-phys] (unused interfaces on n1: eth3)\n");
  host.ssh_address.clear();  // kiln runs there
  bench.see("n1", HostLook{}, host);
  EXPECT_EQ(problems(bench),
            "interface-in-use 8: `eth2` on n1 is already a port of `bond0`, so it cannot become a port of "
            "[nodes.n1.bridges.br-phys] (remove it from `bond0` if nothing needs it there; unused interfaces "
            "on n1: eth3)\n");
}

/// eth2 is an interface of `port`, which is one of `bridge`.
void put_into_switch(Bench& bench, const std::string& port, const std::string& bridge,
                     const std::string& mark) {
  const auto table = [](int number, ovsdb::Row row_of_it) {
    return RowsSeen(ovsdb::Table{{row(number), std::move(row_of_it)}});
  };
  bench.see("n1", interfaces_look(), table(3, {{"name", "eth2"}}));
  bench.see("n1", ports_look(), table(2, {{"name", port}, {"interfaces", row(3)}}));
  bench.see("n1", bridges_look(),
            table(1, {{"name", bridge}, {"ports", row(2)}, {"external_ids", ids({{"kiln-owner", mark}})}}));
  HostSeen host = host_of(bench);
  host.links[3].master = "ovs-system";
  bench.see("n1", HostLook{}, host);
}

TEST(HostChecks, an_interface_of_a_bond_of_open_vswitch_is_in_use_in_whichever_bridge) {
  for (const char* bridge : {"br-theirs", "br-phys"}) {
    Bench bench = fine();
    put_into_switch(bench, "bond0", bridge, "");
    EXPECT_EQ(problems(bench),
              "interface-in-use 8: `eth2` on n1 is already a port of `bond0`, so it cannot become a port of "
              "[nodes.n1.bridges.br-phys] (remove it from `bond0` if nothing needs it there; unused "
              "interfaces on n1: eth1)\n");
  }
}

TEST(HostChecks, a_port_of_a_bridge_of_open_vswitch_is_taken_from_kilns_only) {
  Bench bench = fine();
  const auto in_bridge = [&](const std::string& name, const std::string& mark) {
    put_into_switch(bench, "eth2", name, mark);
    return problems(bench);
  };
  EXPECT_EQ(in_bridge("br-phys", ""), "");
  EXPECT_EQ(in_bridge("br-old", "edge:bridge/n1/br-old"), "");
  EXPECT_EQ(in_bridge("br-theirs", ""),
            "interface-in-use 8: `eth2` on n1 is already a port of `br-theirs`, so it cannot become a port "
            "of [nodes.n1.bridges.br-phys] (remove it from `br-theirs` if nothing needs it there; unused "
            "interfaces on n1: eth1)\n");
  HostSeen host = host_of(bench);
  std::swap(host.links[1].name, host.links[3].name);
  host.links[1].name = "br-old";  // kiln's own, with the address
  host.links[3].name = "eth2";
  bench.see("n1", HostLook{}, host);
  EXPECT_EQ(in_bridge("br-old", "edge:bridge/n1/br-old"),
            "interface-carries-ssh 8: `eth2` carries kiln's SSH connection to n1 (192.0.2.11 on `br-old`), "
            "so it cannot become a port of [nodes.n1.bridges.br-phys] (unused interfaces on n1: eth1)\n"
            "address-not-on-node 1: n1 would lose the encap address 192.0.2.11: it is on br-old, and the "
            "configuration no longer has that bridge (keep the address on the bridge, or set `encap` to a "
            "different address)\n");
}

TEST(HostChecks, a_missing_interface_is_said_with_those_that_are_there) {
  Bench bench = fine();
  bench.desired.nodes["n1"].bridges["br-phys"].port = "eth9";
  EXPECT_EQ(problems(bench),
            "missing-interface 8: n1 has no interface `eth9` (unused interfaces on n1: eth1, eth2)\n");
  HostSeen host = host_of(bench);
  host.links.resize(2);
  bench.see("n1", HostLook{}, host);
  EXPECT_EQ(problems(bench),
            "missing-interface 8: n1 has no interface `eth9` (n1 has no other unused interface)\n");
}

TEST(HostChecks, an_encap_address_must_not_go_with_an_edit_of_its_bridge) {
  Bench bench = fine();
  NodeSpec& node = bench.desired.nodes["n1"];
  node.encap.ip = "10.0.1.11";
  HostSeen host = host_of(bench);
  host.links.push_back({"br-phys", "", true, 1500, {"10.0.1.11/24"}});
  bench.see("n1", HostLook{}, host);
  EXPECT_EQ(problems(bench), "") << "somebody else's address";
  bench.see("n1", FileLook{unit_path(bridge_unit("br-phys"))},
            file("ExecStart=/usr/sbin/ip address replace 10.0.1.11/24 dev br-phys\n"));
  EXPECT_EQ(problems(bench),
            "address-not-on-node 1: n1 would lose the encap address 10.0.1.11: it is on br-phys, and the "
            "configuration no longer gives that bridge this address (keep the address on the bridge, or set "
            "`encap` to a different address)\n");
  bench.see_rows(
      "n1", Database::open_vswitch, "Bridge",
      {{row(3), {{"name", "br-phys"}, {"external_ids", ids({{kOwnerKey, "edge:bridge/n1/br-phys"}})}}}});
  node.bridges.clear();
  EXPECT_NE(problems(bench).find("it is on br-phys, and the configuration no longer has that bridge"),
            std::string::npos);
}

TEST(HostChecks, an_encap_address_must_be_on_the_node_or_come_with_a_bridge) {
  Bench bench = fine();
  NodeSpec& node = bench.desired.nodes["n1"];
  node.encap.ip = "10.0.1.11";
  EXPECT_EQ(
      problems(bench),
      "address-not-on-node 1: n1 does not have the encap address 10.0.1.11 (n1 has 192.0.2.11/24 (eth0))\n");
  node.bridges["br-phys"].address = "10.0.1.11/24";
  EXPECT_EQ(problems(bench), "");
  node.bridges["br-phys"].address = "10.0.1.111/24";
  EXPECT_NE(problems(bench), "");
  node.auto_services = false;
  node.services = {"central"};
  EXPECT_EQ(problems(bench), "");
}

TEST(HostChecks, a_clock_may_be_off_by_less_than_a_minute) {
  Bench bench = fine();
  HostSeen host = host_of(bench);
  for (const std::int64_t off : {59999, -59999}) {
    host.time_ms = kTimeMs + off;
    bench.see("n1", HostLook{}, host);
    EXPECT_EQ(problems(bench), "");
  }
  host.time_ms = kTimeMs - 90000;
  bench.see("n1", HostLook{}, host);
  EXPECT_EQ(problems(bench),
            "clock-off 1: the clock of n1 is 90 s behind the local machine (synchronise the clocks (chrony, "
            "systemd-timesyncd); certificates are not valid on a host with the wrong time)\n");
}

TEST(HostChecks, a_central_needs_room_for_its_databases) {
  Bench bench = fine();
  HostSeen host = host_of(bench);
  host.free_bytes = std::int64_t{512} << 20;
  bench.see("n1", HostLook{}, host);
  EXPECT_EQ(problems(bench), "");
  host.free_bytes = (std::int64_t{512} << 20) - 1;
  bench.see("n1", HostLook{}, host);
  EXPECT_EQ(problems(bench),
            "too-little-disk 1: n1 will hold the databases but has only 511 MiB free in /var/lib; at least "
            "512 MiB are needed (free disk space on n1)\n");
  EXPECT_TRUE(diags_of(bench).has_errors());
  // A node that holds one is not kept from being mended.
  bench.see("n1", DatabaseFileLook{Database::southbound}, DatabaseFileSeen{});
  EXPECT_EQ(problems(bench),
            "disk-almost-full 1: n1 holds the databases but has only 511 MiB free in /var/lib; at least 512 "
            "MiB are needed (free disk space on n1)\n");
  EXPECT_FALSE(diags_of(bench).has_errors());
  bench.hide("n1", DatabaseFileLook{Database::northbound});
  EXPECT_EQ(problems(bench), "") << "whether it holds one is not known";
  bench.lack("n1", DatabaseFileLook{Database::northbound});
  bench.desired.nodes["n1"].auto_services = false;
  bench.desired.nodes["n1"].services = {"chassis", "switch"};
  EXPECT_EQ(problems(bench), "");
}

TEST(HostChecks, microovn_is_looked_for_and_refused) {
  Bench bench = fine();
  const Probe probe{"n1", UnitLook{"snap.microovn.daemon.service"}};
  EXPECT_EQ(std::ranges::count(all_probes(bench.desired), probe), 1);
  UnitSeen unit;
  unit.load_state = "not-found";
  bench.see("n1", probe.look, unit);
  EXPECT_EQ(problems(bench), "");
  bench.see("n1", probe.look, running());
  EXPECT_EQ(problems(bench),
            "other-ovn 1: n1 has MicroOVN (snap.microovn.daemon.service is active), which conflicts with the "
            "distribution packages that kiln uses (removing the snap deletes its databases (all logical "
            "networks, bridges and ports) and its CA; follow docs/guides/import.md to keep them, or remove "
            "the node from the configuration)\n");
}

TEST(HostChecks, the_chassis_of_another_deployment_is_said) {
  Bench bench = fine();
  const auto remote = [&](const std::string& endpoints) {
    bench.see_rows("n1", Database::open_vswitch, "Open_vSwitch",
                   {{row(1), {{"external_ids", ids({{"ovn-remote", endpoints}})}}}});
    return problems(bench);
  };
  const FileLook options{"/etc/kiln/ovn-controller.env"};
  bench.lack("n1", options);
  EXPECT_EQ(
      remote("tcp:198.51.100.7:6642"),
      "other-southbound 1: n1 is a chassis of another deployment: its ovn-remote is `tcp:198.51.100.7:6642`, "
      "and kiln did not set it (if it is in use, remove it from that deployment first)\n");
  EXPECT_FALSE(diags_of(bench).has_errors());
  EXPECT_NE(remote("unix:/run/ovn/ovnsb_db.sock"), "");
  EXPECT_NE(remote("ssl:192.0.2.111:6642"), "");
  EXPECT_EQ(remote("ssl:198.51.100.7:6642,ssl:192.0.2.11:6642"), "") << "one of the file's nodes";
  EXPECT_EQ(remote(""), "");
  // Whatever is there, kiln has been here, or it is not known.
  bench.see("n1", options, file(""));
  EXPECT_EQ(remote("tcp:198.51.100.7:6642"), "");
  bench.hide("n1", options);
  EXPECT_EQ(remote("tcp:198.51.100.7:6642"), "");
}

TEST(HostChecks, findings_of_all_hosts_come_together) {
  Bench bench = fine();
  bench.desired.nodes["n2"] = bench.desired.nodes["n1"];
  bench.desired.nodes["n2"].name = "n2";
  HostSeen host = host_of(bench);
  host.time_ms = kTimeMs + 60000;
  for (const char* node : {"n1", "n2"}) bench.see(node, HostLook{}, host);
  EXPECT_EQ(diags_of(bench).size(), 2U) << problems(bench);
}

}  // namespace
}  // namespace kiln::health

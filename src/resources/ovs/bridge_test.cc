#include <algorithm>

#include "resources/paths.h"
#include "resources/resource_for_test.h"

// Kind `bridge/<node>/<name>` as the file asks for it: with a port of the host and an address.

namespace kiln::resources::bridge_test {
namespace {

const ResourceId kId{"bridge", "n1/br-phys"};
const std::string kMark = "edge:bridge/n1/br-phys";
const UnitLook kUnit{"kiln-bridge-br-phys.service"};
const FileLook kUnitFile{"/etc/systemd/system/kiln-bridge-br-phys.service"};

const FileLook kRule{"/etc/udev/rules.d/99-kiln-bridge-br-phys.rules"};
const std::string kWriteFiles = "  write " + kRule.path + "\n  write " + kUnitFile.path + '\n';

constexpr const char* kInsertPort =
    "    insert Interface as #new-interface: external_ids={kiln-owner=edge:bridge/n1/br-phys} name=eth2\n"
    "    insert Port as #new-port: external_ids={kiln-owner=edge:bridge/n1/br-phys} interfaces=#new-interface"
    " name=eth2\n";

constexpr const char* kAnnounceLine =
    "ExecStart=-/bin/sh -c 'echo 1 >/proc/sys/net/ipv4/conf/br-phys/arp_notify; "
    "ip link set dev br-phys address \"$$(cat /sys/class/net/br-phys/address)\"'\n";

HostSeen host_with(const std::vector<std::string>& addresses) {
  HostSeen host;
  host.links.push_back({"br-phys", "02:00:00:00:00:01", true, 1500, addresses});
  return host;
}

Bench nothing() {
  Bench bench;
  BridgeSpec& spec = bench.desired.nodes["n1"].bridges["br-phys"];
  spec.name = "br-phys";
  spec.datapath = "netdev";
  spec.port = "eth2";
  spec.address = "10.0.1.11/24";
  spec.places.keys = {{"datapath", {"kiln.toml", 7, 1, 0, 0}}, {"port", {"kiln.toml", 8, 1, 0, 0}}};
  for (const char* name : {"br-phys", "eth2"}) {
    const std::string suffix = name == std::string("eth2") ? "" : "-internal";
    bench.names[row_uuid(kMark + "#port/" + name)] = "new-port" + suffix;
    bench.names[row_uuid(kMark + "#interface/" + name)] = "new-interface" + suffix;
  }
  bench.names[row_uuid(kMark)] = "new";
  bench.lack_all(kId);
  bench.see("n1", HostLook{}, HostSeen{});
  return bench;
}
ovsdb::Row br_phys() {
  return {{"name", "br-phys"},
          {"datapath_type", "netdev"},
          {"external_ids", ids({{kOwnerKey, kMark}, {"bridge-id", "br-phys"}})},
          {"ports", ovsdb::Value::set({row(2), row(3)})}};
}
Bench as_wanted() {
  Bench bench = nothing();
  bench.see_rows("n1", Database::open_vswitch, "Bridge", {{row(1), br_phys()}});
  bench.put_files(kId);
  bench.see_rows(
      "n1", Database::open_vswitch, "Port",
      {{row(2), {{"name", "br-phys"}}}, {row(3), {{"name", "eth2"}}}, {row(4), {{"name", "eth9"}}}});
  bench.see("n1", HostLook{}, host_with({"10.0.1.11/24"}));
  bench.see("n1", kUnit, running());
  return bench;
}
/// Rows of Port that are kiln's, with what somebody has set on one of them.
Bench with_port(const std::string& column, const ovsdb::Value& value) {
  Bench bench = as_wanted();
  const ovsdb::Value mark = ids({{kOwnerKey, kMark}});
  bench.see_rows("n1", Database::open_vswitch, "Port",
                 {{row(2), {{"name", "br-phys"}, {"external_ids", mark}}},
                  {row(3), {{"name", "eth2"}, {"external_ids", mark}, {column, value}}}});
  bench.put_files(kId);
  return bench;
}
Bench with_bridge(const std::string& column, const ovsdb::Value& value) {
  Bench bench = as_wanted();
  ovsdb::Row bridge = br_phys();
  bridge[column] = value;
  bench.see_rows("n1", Database::open_vswitch, "Bridge", {{row(1), bridge}});
  return bench;
}

TEST(Bridge, is_inserted_with_the_hosts_port_and_gets_its_address) {
  Bench bench = nothing();
  EXPECT_EQ(bench.verdict(kId), "absent");
  EXPECT_EQ(
      bench.steps(kId),
      "bridge/n1/br-phys:rows\n"
      "  in Open_vSwitch\n"
      "    insert Interface as #new-interface-internal: external_ids={kiln-owner=edge:bridge/n1/br-phys}"
      " name=br-phys type=internal\n"
      "    insert Port as #new-port-internal: external_ids={kiln-owner=edge:bridge/n1/br-phys}"
      " interfaces=#new-interface-internal name=br-phys\n" +
          std::string(kInsertPort) +
          "    insert Bridge as #new: datapath_type=netdev external_ids={kiln-owner=edge:bridge/n1/br-phys}"
          " name=br-phys ports={#new-port, #new-port-internal}\n"
          "    mutate Open_vSwitch: bridges insert #new\n"
          "  until link br-phys present on n1\n"
          "bridge/n1/br-phys:address\n"
          "  write /etc/udev/rules.d/99-kiln-bridge-br-phys.rules\n"
          "  write /etc/systemd/system/kiln-bridge-br-phys.service\n"
          "  systemctl daemon-reload\n"
          "  enable kiln-bridge-br-phys.service\n"
          "  start kiln-bridge-br-phys.service\n"
          "  until kiln-bridge-br-phys.service active on n1\n");
}

TEST(Bridge, taking_an_interface_with_an_address_may_interrupt_traffic) {
  Bench bench = nothing();
  EXPECT_EQ(bench.planned(kId).front().risk, Risk::none);
  HostSeen host;
  host.links.push_back({"eth2", "02:00:00:00:00:02", true, 1500, {"10.7.0.11/24"}});
  bench.see("n1", HostLook{}, host);
  EXPECT_EQ(bench.planned(kId).front().risk, Risk::data_plane);
}

TEST(Bridge, its_unit_lives_and_dies_with_the_switch_daemon) {
  Bench bench = nothing();
  EXPECT_EQ(bench.written(kId, kUnitFile.path),
            "# made by kiln for edge:bridge/n1/br-phys; changes here are undone by the next apply\n"
            "[Unit]\nDescription=kiln: address of bridge br-phys\n"
            "After=ovs-vswitchd.service\nBindsTo=ovs-vswitchd.service\nStartLimitIntervalSec=0\n\n"
            "[Service]\nType=oneshot\nRemainAfterExit=yes\n"
            "ExecStart=-/bin/sh -c 'cd /proc/sys/net; echo 1 >ipv4/conf/eth2/arp_ignore'\n"
            "ExecStart=-/usr/sbin/ip link set dev eth2 up\n"
            "ExecStart=/usr/sbin/ip link set dev br-phys up\n"
            "ExecStart=/usr/sbin/ip address replace 10.0.1.11/24 dev br-phys\n" +
                std::string(kAnnounceLine) + '\n' + "[Install]\nWantedBy=ovs-vswitchd.service\n");
}

TEST(Bridge, as_wanted_is_no_change_with_more_addresses_too) {
  Bench bench = as_wanted();
  EXPECT_EQ(bench.verdict(kId), "as wanted");
  bench.see("n1", HostLook{}, host_with({"198.51.100.1/24", "10.0.1.11/24"}));
  EXPECT_EQ(bench.verdict(kId), "as wanted");
}

TEST(Bridge, a_drifted_datapath_changes_one_column) {
  Bench bench = with_bridge("datapath_type", "");
  EXPECT_EQ(bench.verdict(kId), "datapath_type: system -> netdev\n");
  EXPECT_TRUE(
      bench.steps(kId).starts_with("bridge/n1/br-phys:rows (risk data-plane)\n"
                                   "  in Open_vSwitch\n"
                                   "    update Bridge #1: datapath_type=netdev\n"
                                   "  until link br-phys present on n1\n"))
      << bench.steps(kId);
}

Bench with_marked_ports(const std::vector<std::string>& names) {
  Bench bench = as_wanted();
  ovsdb::Row bridge = br_phys();
  std::vector<ovsdb::Atom> uuids{row(2)};
  ovsdb::Table ports{{row(2), {{"name", "br-phys"}, {"external_ids", ids({{kOwnerKey, kMark}})}}},
                     {row(9), {{"name", "tap0"}, {"external_ids", ids({{"of", "somebody"}})}}}};
  uuids.emplace_back(row(9));
  int number = 3;
  for (const std::string& name : names) {
    ports[row(number)] = {{"name", name}, {"external_ids", ids({{kOwnerKey, kMark}})}};
    uuids.emplace_back(row(number++));
  }
  bridge["ports"] = ovsdb::Value::set(uuids);
  bench.see_rows("n1", Database::open_vswitch, "Bridge", {{row(1), bridge}});
  bench.see_rows("n1", Database::open_vswitch, "Port", ports);
  bench.put_files(kId);
  return bench;
}

TEST(Bridge, a_port_that_the_file_no_longer_has_goes_and_that_of_others_stays) {
  Bench bench = with_marked_ports({"eth1", "eth2"});
  EXPECT_EQ(bench.verdict(kId), "port: eth1, eth2 -> eth2\n");
  EXPECT_TRUE(
      bench.steps(kId).starts_with("bridge/n1/br-phys:rows (risk data-plane)\n"
                                   "  in Open_vSwitch\n"
                                   "    mutate Bridge #1: ports delete #3\n"
                                   "  until link br-phys present on n1\n"))
      << bench.steps(kId);
  bench = with_marked_ports({"eth1"});
  EXPECT_EQ(bench.verdict(kId), "port: eth1 -> eth2\n");
  EXPECT_TRUE(
      bench.steps(kId).starts_with("bridge/n1/br-phys:rows (risk data-plane)\n"
                                   "  in Open_vSwitch\n" +
                                   std::string(kInsertPort) +
                                   "    mutate Bridge #1: ports insert #new-port\n"
                                   "    mutate Bridge #1: ports delete #3\n"))
      << bench.steps(kId);
  bench.desired.nodes["n1"].bridges["br-phys"].port.clear();
  bench.put_files(kId);
  bench.lack("n1", kRule);
  EXPECT_EQ(bench.verdict(kId), "port: eth1 -> not wanted\n");
  EXPECT_TRUE(
      bench.steps(kId).starts_with("bridge/n1/br-phys:rows (risk data-plane)\n"
                                   "  in Open_vSwitch\n"
                                   "    mutate Bridge #1: ports delete #3\n"))
      << bench.steps(kId);
}

// ovs-vswitchd makes the bridge's link anew for another datapath, and its address goes with the old one.
TEST(Bridge, a_changed_datapath_gets_its_address_again) {
  Bench bench = with_bridge("datapath_type", "");
  EXPECT_NE(bench.steps(kId).find("  restart kiln-bridge-br-phys.service\n"), std::string::npos)
      << bench.steps(kId);
}

// kiln was killed after it wrote the rows: the address waits for the link that ovs-vswitchd is about to make.
TEST(Bridge, with_rows_but_no_link_waits_for_it_before_the_address) {
  Bench bench = as_wanted();
  bench.see("n1", HostLook{}, HostSeen{});
  EXPECT_TRUE(
      bench.steps(kId).starts_with("bridge/n1/br-phys:rows\n"
                                   "  until link br-phys present on n1\n"
                                   "bridge/n1/br-phys:address (risk data-plane)\n"
                                   "  restart kiln-bridge-br-phys.service\n"))
      << bench.steps(kId);
}

TEST(Bridge, a_lost_port_comes_back_beside_those_of_others) {
  Bench bench = with_bridge("ports", ovsdb::Value::set({row(2), row(4)}));
  bench.see_rows("n1", Database::open_vswitch, "Port",
                 {{row(2), {{"name", "br-phys"}}}, {row(4), {{"name", "eth9"}}}});
  EXPECT_EQ(bench.verdict(kId), "port: not there -> eth2\n");
  EXPECT_EQ(bench.steps(kId),
            "bridge/n1/br-phys:rows (risk data-plane)\n"
            "  in Open_vSwitch\n" +
                std::string(kInsertPort) +
                "    mutate Bridge #1: ports insert #new-port\n"
                "  until link br-phys present on n1\n"
                "bridge/n1/br-phys:address (risk data-plane)\n"
                "  restart kiln-bridge-br-phys.service\n"
                "  until kiln-bridge-br-phys.service active on n1\n");
}

TEST(Bridge, a_port_that_is_on_another_bridge_is_not_there) {
  EXPECT_EQ(with_bridge("ports", ovsdb::Value(row(2))).verdict(kId), "port: not there -> eth2\n");
}

TEST(Bridge, only_the_units_part_that_differs_is_done) {
  const std::string step = "bridge/n1/br-phys:address (risk data-plane)\n";
  const std::string gate = "  until kiln-bridge-br-phys.service active on n1\n";
  const std::string restart = "  restart kiln-bridge-br-phys.service\n";

  Bench bench = as_wanted();
  bench.see("n1", HostLook{}, host_with({"10.9.9.9/24"}));
  EXPECT_EQ(bench.verdict(kId), "address: 10.9.9.9/24 -> 10.0.1.11/24\n");
  EXPECT_EQ(bench.steps(kId), step + restart + gate);

  bench = as_wanted();
  bench.see("n1", kUnit, in_state(running(), "inactive"));
  EXPECT_EQ(bench.verdict(kId), "kiln-bridge-br-phys.service: inactive -> active\n");
  EXPECT_EQ(bench.steps(kId), step + restart + gate);

  bench = as_wanted();
  bench.see("n1", kUnit, at_boot(running(), "disabled"));
  EXPECT_EQ(bench.verdict(kId), "kiln-bridge-br-phys.service at boot: disabled -> enabled\n");
  EXPECT_EQ(bench.steps(kId), step + "  enable kiln-bridge-br-phys.service\n" + gate);

  bench = as_wanted();
  bench.see("n1", kUnitFile, file("[Service]\nExecStart=/bin/true\n"));
  EXPECT_EQ(bench.verdict(kId), kUnitFile.path + ": differs -> current\n");
  EXPECT_EQ(bench.steps(kId), step + kWriteFiles + "  systemctl daemon-reload\n" + restart + gate);
}

TEST(Bridge, an_address_of_another_prefix_length_or_none_differs) {
  Bench bench = as_wanted();
  bench.see("n1", HostLook{}, host_with({"10.0.1.11/32"}));
  EXPECT_EQ(bench.verdict(kId), "address: 10.0.1.11/32 -> 10.0.1.11/24\n");
  bench.see("n1", HostLook{}, host_with({}));
  EXPECT_EQ(bench.verdict(kId), "address: not there -> 10.0.1.11/24\n");
}

TEST(Bridge, somebody_elses_is_foreign) {
  const std::string why = "foreign: bridge br-phys on n1 already exists and is not managed by kiln";
  EXPECT_EQ(with_bridge("external_ids", ids({{"made-by", "alice"}})).verdict(kId),
            why + ": set `adopt = true` in [cluster] to adopt it");
  EXPECT_EQ(with_bridge("external_ids", ids({{kOwnerKey, "other:bridge/n1/br-phys"}})).verdict(kId), why);
  EXPECT_EQ(with_bridge("external_ids", ids({{kOwnerKey, ""}})).verdict(kId), why);
}

TEST(Bridge, one_that_is_nobodys_gets_the_mark_where_the_file_says_adopt) {
  Bench bench = with_bridge("external_ids", ids({{"made-by", "alice"}}));
  bench.desired.cluster.adopt = true;
  EXPECT_EQ(bench.verdict(kId), std::string(kOwnerKey) + ": not there -> edge:bridge/n1/br-phys\n");
  Bench other = with_bridge("external_ids", ids({{kOwnerKey, "other:bridge/n1/br-phys"}}));
  other.desired.cluster.adopt = true;
  EXPECT_EQ(other.verdict(kId), "foreign: bridge br-phys on n1 already exists and is not managed by kiln");
}

/// The host as the file of before made it, and another address, or neither that nor a port, in the file of
/// now.
Bench with_old_unit(const std::string& address) {
  Bench bench = as_wanted();
  BridgeSpec& spec = bench.desired.nodes["n1"].bridges["br-phys"];
  spec.address = address;
  if (address.empty()) spec.port = "";
  return bench;
}

TEST(Bridge, an_address_that_changes_takes_the_old_one_off_the_link_first) {
  Bench bench = with_old_unit("10.0.1.12/24");
  bench.see("n1", HostLook{}, host_with({"192.0.2.7/24", "10.0.1.11/24", "10.0.1.12/24"}));
  EXPECT_EQ(bench.verdict(kId),
            kUnitFile.path + ": differs -> current\naddress: 10.0.1.11/24 -> 10.0.1.12/24\n");
  EXPECT_EQ(bench.steps(kId),
            "bridge/n1/br-phys:address (risk data-plane)\n  remove 10.0.1.11/24 from br-phys\n" +
                kWriteFiles +
                "  systemctl daemon-reload\n  restart kiln-bridge-br-phys.service\n"
                "  until kiln-bridge-br-phys.service active on n1\n");
  // Killed behind its removal: the unit is still the old one.
  bench.see("n1", HostLook{}, host_with({"192.0.2.7/24"}));
  EXPECT_EQ(bench.verdict(kId),
            kUnitFile.path + ": differs -> current\naddress: 192.0.2.7/24 -> 10.0.1.12/24\n");
}

TEST(Bridge, an_address_that_leaves_the_file_leaves_the_link_and_takes_its_unit_with_it) {
  Bench bench = with_old_unit("");
  EXPECT_EQ(bench.verdict(kId), kUnitFile.path + ": differs -> not wanted\n" + kRule.path +
                                    ": differs -> not wanted\n"
                                    "address: 10.0.1.11/24 -> not wanted\n"
                                    "kiln-bridge-br-phys.service: active -> not wanted\n"
                                    "kiln-bridge-br-phys.service at boot: enabled -> not wanted\n");
  EXPECT_EQ(bench.steps(kId),
            "bridge/n1/br-phys:address (risk data-plane)\n  remove 10.0.1.11/24 from br-phys\n  remove " +
                kRule.path +
                "\n"
                "  disable kiln-bridge-br-phys.service\n  stop kiln-bridge-br-phys.service\n"
                "  remove " +
                kUnitFile.path + "\n  systemctl daemon-reload\n");
}

TEST(Bridge, addresses_and_units_of_others_stay) {
  Bench bench = with_old_unit("");
  bench.see("n1", HostLook{}, host_with({"192.0.2.7/24"}));
  bench.lack("n1", kRule);
  bench.see("n1", kUnitFile,
            file("[Service]\nExecStart=/usr/sbin/ip address replace 192.0.2.7/24 dev br-phys\n"));
  EXPECT_EQ(bench.verdict(kId), "as wanted");
}

TEST(Bridge, the_address_by_which_kiln_reaches_the_node_is_not_taken) {
  Bench bench = with_old_unit("10.0.1.12/24");
  HostSeen host = host_with({"10.0.1.11/24"});
  host.ssh_address = "10.0.1.11";
  bench.see("n1", HostLook{}, host);
  EXPECT_EQ(bench.steps(kId),
            "refused: 10.0.1.11/24 on br-phys is the address at which kiln reaches n1: give the node a "
            "different address first");
}

std::string isolation_of(const std::string& link) {
  return "ExecStart=-/bin/sh -c 'cd /proc/sys/net; echo 1 >ipv4/conf/" + link +
         "/arp_ignore; echo 2 >ipv4/conf/" + link + "/rp_filter; echo 1 >ipv6/conf/" + link +
         "/disable_ipv6'\n";
}

// Nobody else brings the port up, after a reboot neither.
TEST(Bridge, with_a_port_and_no_address_has_a_unit_that_brings_the_port_up) {
  Bench bench = nothing();
  bench.desired.nodes["n1"].bridges["br-phys"].address = "";
  EXPECT_EQ(bench.written(kId, kUnitFile.path),
            "# made by kiln for edge:bridge/n1/br-phys; changes here are undone by the next apply\n"
            "[Unit]\nDescription=kiln: port of bridge br-phys\n"
            "After=ovs-vswitchd.service\nBindsTo=ovs-vswitchd.service\nStartLimitIntervalSec=0\n\n"
            "[Service]\nType=oneshot\nRemainAfterExit=yes\n" +
                isolation_of("br-phys") + isolation_of("eth2") +
                "ExecStart=-/usr/sbin/ip link set dev eth2 up\n"
                "ExecStart=/usr/sbin/ip link set dev br-phys up\n\n"
                "[Install]\nWantedBy=ovs-vswitchd.service\n");
  bench = as_wanted();
  bench.desired.nodes["n1"].bridges["br-phys"].address = "";
  EXPECT_EQ(bench.steps(kId),
            "bridge/n1/br-phys:address (risk data-plane)\n  remove 10.0.1.11/24 from br-phys\n" +
                kWriteFiles +
                "  systemctl daemon-reload\n  restart kiln-bridge-br-phys.service\n"
                "  until kiln-bridge-br-phys.service active on n1\n");
  bench.put_files(kId);
  bench.see("n1", HostLook{}, host_with({"192.0.2.7/24"}));
  EXPECT_EQ(bench.verdict(kId), "as wanted") << "an address on it is somebody's";
  bench.lack("n1", kUnitFile);
  bench.lack("n1", kUnit);
  EXPECT_EQ(bench.planned(kId).back().title, "bring up eth2 on br-phys");
}

// Its MAC may be another than that of the bridge which had the address before.
TEST(Bridge, tells_the_neighbours_of_its_address) {
  Bench bench = nothing();
  EXPECT_NE(bench.written(kId, kUnitFile.path).find(kAnnounceLine), std::string::npos);
  bench.desired.nodes["n1"].bridges["br-phys"].address = "2001:db8::11/64";
  EXPECT_NE(bench.written(kId, kUnitFile.path).find("/ipv6/conf/br-phys/ndisc_notify; "), std::string::npos);
}

TEST(Bridge, a_unit_of_an_earlier_release_is_updated_without_a_restart) {
  for (const char* announcement : {"", kAnnounceLine}) {
    Bench bench = as_wanted();
    bench.lack("n1", kRule);
    bench.see("n1", kUnitFile,
              file("# made by kiln for edge:bridge/n1/br-phys; changes here are undone by the next apply\n"
                   "[Unit]\nDescription=kiln: address of bridge br-phys\n"
                   "After=ovs-vswitchd.service\nBindsTo=ovs-vswitchd.service\n\n"
                   "[Service]\nType=oneshot\nRemainAfterExit=yes\n"
                   "ExecStart=/usr/sbin/ip link set dev eth2 up\n"
                   "ExecStart=/usr/sbin/ip link set dev br-phys up\n"
                   "ExecStart=/usr/sbin/ip address replace 10.0.1.11/24 dev br-phys\n" +
                   std::string(announcement) + "\n[Install]\nWantedBy=ovs-vswitchd.service\n"));
    EXPECT_EQ(bench.steps(kId),
              "bridge/n1/br-phys:files\n" + kWriteFiles +
                  "  systemctl daemon-reload\n  remove /run/kiln-bridge-br-phys.service.outdated\n");
    bench.desired.defaults_version = 2;  // as for the watcher, or for a plan of that release
    EXPECT_EQ(bench.verdict(kId), "as wanted");
  }
}

/// An adopted bridge with kiln's SSH address, and the port eth2.
Bench below_ssh() {
  Bench bench = as_wanted();
  bench.desired.nodes["n1"].bridges["br-phys"].address = "";
  bench.see_rows("n1", Database::open_vswitch, "Interface", {{row(8), {{"name", "eth2"}}}});
  bench.see_rows("n1", Database::open_vswitch, "Port",
                 {{row(2), {{"name", "br-phys"}}}, {row(3), {{"name", "eth2"}, {"interfaces", row(8)}}}});
  HostSeen host = host_with({"192.0.2.11/24"});
  host.ssh_address = "192.0.2.11";
  bench.see("n1", HostLook{}, host);
  bench.see("n1", UnitLook{"ovs-vswitchd.service"}, running());
  bench.put_files(kId);
  return bench;
}

TEST(Bridge, each_change_below_the_ssh_address_is_one_guarded_step) {
  for (const auto edit :
       {+[](BridgeSpec& spec) { spec.mtu = 9000; }, +[](BridgeSpec& spec) { spec.datapath = "system"; },
        +[](BridgeSpec& spec) { spec.port = "eth3"; },
        +[](BridgeSpec& spec) {
          spec.port = "";
          spec.bond.interfaces = {"eth2", "eth3"};
        }}) {
    Bench bench = below_ssh();
    edit(bench.desired.nodes["n1"].bridges["br-phys"]);
    const std::vector<Step> steps = bench.planned(kId);
    ASSERT_EQ(steps.size(), 1U) << bench.steps(kId);
    ASSERT_TRUE(steps[0].armed()) << bench.steps(kId);
    EXPECT_EQ(std::ranges::count(steps[0].armed()->links, "eth2"), 1);
    EXPECT_EQ(std::get<GuardRows>(steps[0].actions.at(1)).bridges, std::vector<std::string>{"br-phys"});
    EXPECT_EQ(steps[0].actions.at(3), Action(AwaitSwitch{}));
    EXPECT_EQ(steps[0].risk, Risk::data_plane);
  }
}

TEST(Bridge, an_adopted_one_with_the_ssh_address_keeps_its_settings_and_outlives_the_configuration) {
  Bench bench = below_ssh();
  EXPECT_FALSE(bench.facts.seen<FileSeen>("n1", kUnitFile)->content.contains("disable_ipv6"));
  bench.desired.nodes["n1"].bridges["br-phys"].port = "";
  EXPECT_TRUE(bench.planned(kId).back().title.starts_with("remove kiln-bridge-br-phys.service"));
  bench.desired.nodes["n1"].bridges.clear();
  EXPECT_TRUE(bench.steps(kId).ends_with("mutate Bridge #1: external_ids delete kiln-owner\n"))
      << bench.steps(kId);
  bench.placement.services["n1"] = {"central"};
  bench.see("n1", FileLook{kSwitchMarkPath}, file(""));
  for (const char* unit : {"openvswitch-switch.service", "ovsdb-server.service"})
    bench.see("n1", UnitLook{unit}, running());
  const std::vector<Step> steps = bench.planned({"openvswitch", "n1"});
  ASSERT_EQ(steps.size(), 1U);
  EXPECT_EQ(steps[0].actions, (std::vector<Action>{RemoveFile{kSystemIdPath}, RemoveFile{kSwitchMarkPath}}));
}

/// The file has called br-phys br-old until now; the host has it still.
Bench renamed() {
  Bench bench = nothing();
  const ovsdb::Value mark = ids({{kOwnerKey, "edge:bridge/n1/br-old"}});
  const Uuid old = row_uuid("edge:bridge/n1/br-old");
  bench.names[old] = "5";
  bench.see_rows("n1", Database::open_vswitch, "Interface", {{row(8), {{"name", "eth2"}}}});
  bench.see_rows("n1", Database::open_vswitch, "Port",
                 {{row(6), {{"name", "br-old"}, {"external_ids", mark}}},
                  {row(7), {{"name", "eth2"}, {"external_ids", mark}, {"interfaces", row(8)}}}});
  bench.see_rows("n1", Database::open_vswitch, "Bridge",
                 {{old,
                   {{"name", "br-old"},
                    {"datapath_type", "netdev"},
                    {"external_ids", mark},
                    {"ports", ovsdb::Value::set({row(6), row(7)})}}}});
  HostSeen host = host_with({"10.0.1.11/24"});
  host.links.front().name = "br-old";
  bench.see("n1", HostLook{}, host);
  bench.see("n1", UnitLook{"ovs-vswitchd.service"}, running());
  return bench;
}

// An interface has one row in the whole database: in two transactions the second bridge would be refused.
TEST(Bridge, takes_port_and_address_over_from_the_one_that_it_was) {
  Bench bench = renamed();
  const ResourceId old{"bridge", "n1/br-old"};
  const std::string steps = bench.steps(kId);
  EXPECT_TRUE(steps.starts_with("bridge/n1/br-phys:rows (risk data-plane, pool guard/n1)\n")) << steps;
  EXPECT_NE(steps.find("    mutate Bridge #5: ports delete #7\n" + std::string(kInsertPort)),
            std::string::npos)
      << steps;
  EXPECT_NE(steps.find("  remove 10.0.1.11/24 from br-old\n" + kWriteFiles), std::string::npos) << steps;
  EXPECT_EQ(bench.planned(kId).front().title,
            "move eth2 from br-old to bridge br-phys (rolled back if the host becomes unreachable)");
  EXPECT_EQ(bench.planned(kId).size(), 1U) << "a kill between two steps would cut the tunnels";
  EXPECT_EQ(bench.needs(kId), "openvswitch/n1\nbridge/n1/br-old\n");
  EXPECT_EQ(bench.needs(old), "chassis/n1\nchassis-options/n1\nbridge/n1/br-phys\n");
}

TEST(Bridge, of_a_node_that_is_to_have_no_switch_hands_nothing_over) {
  Bench bench = renamed();
  bench.placement.services["n1"] = {"central"};
  EXPECT_EQ(bench.needs({"bridge", "n1/br-old"}), "chassis/n1\nchassis-options/n1\n");
}

TEST(Bridge, is_not_renamed_while_kiln_comes_by_its_address) {
  Bench bench = renamed();
  HostSeen host = *bench.facts.seen<HostSeen>("n1", HostLook{});
  host.ssh_address = "10.0.1.11";
  bench.see("n1", HostLook{}, host);
  EXPECT_EQ(
      bench.steps({"bridge", "n1/br-old"}),
      "refused: 10.0.1.11/24 on br-old is the address at which kiln reaches n1: give the node a different "
      "address first");
}

TEST(Bridge, without_address_and_port_needs_no_unit) {
  Bench bench = nothing();
  BridgeSpec& spec = bench.desired.nodes["n1"].bridges["br-phys"];
  spec.address = spec.port = "";
  bench.see_rows("n1", Database::open_vswitch, "Bridge", {{row(1), br_phys()}});
  bench.see_rows("n1", Database::open_vswitch, "Port", {});
  EXPECT_EQ(bench.verdict(kId), "as wanted");
}

TEST(Bridge, an_adopted_one_gets_a_unit_that_restores_its_mark_at_boot) {
  Bench bench = nothing();
  BridgeSpec& spec = bench.desired.nodes["n1"].bridges["br-phys"];
  spec.address = spec.port = "";
  bench.desired.cluster.adopt = true;
  bench.see_rows("n1", Database::open_vswitch, "Bridge", {{row(1), br_phys()}});
  bench.see_rows("n1", Database::open_vswitch, "Port", {});
  EXPECT_EQ(bench.verdict(kId), "as wanted");  // it has neither a NIC nor an address
  bench.see("n1", HostLook{}, host_with({"192.0.2.11/24"}));
  EXPECT_EQ(bench.planned(kId).at(0).risk, Risk::none);
  const std::string text = bench.written(kId, kUnitFile.path);
  EXPECT_TRUE(text.contains("br-set-external-id br-phys kiln-owner " + kMark));
  EXPECT_FALSE(text.contains("ip link"));
  bench.desired.options.keeps_leftover_flows = true;  // as the watcher does
  EXPECT_EQ(bench.verdict(kId), "as wanted");
}

TEST(Bridge, an_earlier_saved_plan_adopts_one_without_a_unit) {
  Bench bench = nothing();
  BridgeSpec& spec = bench.desired.nodes["n1"].bridges["br-phys"];
  spec.address = spec.port = "";
  bench.desired.cluster.adopt = true;
  ovsdb::Row unmarked = br_phys();
  unmarked.erase("external_ids");
  bench.see_rows("n1", Database::open_vswitch, "Bridge", {{row(1), unmarked}});
  bench.see_rows("n1", Database::open_vswitch, "Port", {});
  bench.see("n1", HostLook{}, host_with({"192.0.2.11/24"}));
  EXPECT_EQ(bench.planned(kId).size(), 2U);
  bench.desired.defaults_version = 2;
  EXPECT_EQ(bench.planned(kId).size(), 1U);
}

TEST(Bridge, is_unknown_while_any_fact_is) {
  Bench bench = as_wanted();
  bench.expect_unknown_for_each_probe(kId);
}

TEST(Bridge, an_attribute_points_at_its_line) {
  Bench bench = nothing();
  EXPECT_EQ(bench.made(kId).span_of("datapath_type").line, 7);
  EXPECT_EQ(bench.made(kId).span_of("port").line, 8);
}

// A VLAN of somebody's keeps packets from the port.
TEST(Bridge, what_is_set_on_its_ports_is_put_back) {
  Bench bench = with_port("tag", std::int64_t{42});
  EXPECT_EQ(bench.verdict(kId), "eth2 tag: 42 -> not wanted\n");
  EXPECT_NE(bench.steps(kId).find("update Port #3: tag={}\n"), std::string::npos) << bench.steps(kId);
  EXPECT_EQ(with_port("vlan_mode", "access").verdict(kId), "eth2 vlan_mode: access -> not wanted\n");
  bench = with_port("trunks", ovsdb::Value::set({std::int64_t{1}, std::int64_t{2}}));
  EXPECT_EQ(bench.verdict(kId), "eth2 trunks: 1, 2 -> not wanted\n");
  // On a port that was there before kiln it is its owner's.
  bench.see_rows("n1", Database::open_vswitch, "Port",
                 {{row(2), {{"name", "br-phys"}}}, {row(3), {{"name", "eth2"}, {"tag", std::int64_t{42}}}}});
  bench.put_files(kId);
  EXPECT_EQ(bench.verdict(kId), "as wanted");
}

TEST(Bridge, of_the_file_has_no_fail_mode) {
  Bench bench = with_bridge("fail_mode", "secure");
  EXPECT_EQ(bench.verdict(kId), "fail_mode: secure -> not wanted\n");
  EXPECT_NE(bench.steps(kId).find("update Bridge #1: datapath_type=netdev fail_mode={}\n"), std::string::npos)
      << bench.steps(kId);
}

}  // namespace
}  // namespace kiln::resources::bridge_test

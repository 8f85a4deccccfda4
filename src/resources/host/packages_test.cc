#include "resources/resource_for_test.h"

namespace kiln::resources::packages_test {
namespace {

const ResourceId kId{"packages", "n1"};
const std::vector<std::string> kPackages = {"iproute2", "openssl", "openvswitch-switch", "ovn-central",
                                            "ovn-host"};
const FileLook kCondition{"/etc/systemd/system/ovn-ovsdb-server-nb.service.d/40-kiln-condition.conf"};

const UpgradeLook kUpgrade{{"ovn-central=25.03.*", "ovn-common=25.03.*", "ovn-host=25.03.*"}};

Bench nothing() {
  Bench bench;
  bench.lack_all(kId);
  return bench;
}
Bench as_wanted() {
  Bench bench = nothing();
  bench.put_files(kId);
  for (const std::string& package : kPackages)
    bench.see("n1", PackageLook{package}, PackageSeen{"25.03.0-1"});
  return bench;
}
/// The packages of the steps' only installation.
std::vector<std::string> installed(Bench& bench) {
  std::vector<std::string> packages;
  for (const Step& step : bench.planned(kId))
    for (const Action& action : step.actions)
      if (const auto* install = std::get_if<InstallPackages>(&action))
        packages.insert(packages.end(), install->packages.begin(), install->packages.end());
  return packages;
}

TEST(Packages, all_are_installed_with_every_daemon_held_where_there_is_nothing) {
  Bench bench = nothing();
  EXPECT_EQ(bench.verdict(kId), "absent");
  EXPECT_EQ(installed(bench), kPackages);
  const std::vector<Step> steps = bench.planned(kId);
  const auto* install = std::get_if<InstallPackages>(&steps.back().actions.back());
  ASSERT_NE(install, nullptr);
  const std::vector<std::string> held = {
      "openvswitch-switch.service",  "ovsdb-server.service", "ovs-vswitchd.service",
      "ovn-central.service",         "ovn-northd.service",   "ovn-ovsdb-server-nb.service",
      "ovn-ovsdb-server-sb.service", "ovn-host.service",     "ovn-controller.service"};
  EXPECT_EQ(install->hold, held);
}

TEST(Packages, database_servers_are_kept_from_making_a_database_before_their_package_comes) {
  Bench bench = nothing();
  EXPECT_EQ(bench.written(kId, kCondition.path),
            "# made by kiln for edge:packages/n1; changes here are undone by the next apply\n"
            "[Unit]\nConditionPathExists=/var/lib/ovn/ovnnb_db.db\n");
  bench.placement.services["n1"] = {"chassis", "switch"};
  EXPECT_EQ(bench.written(kId, kCondition.path), "");
}

TEST(Packages, as_wanted_is_no_change) {
  EXPECT_EQ(as_wanted().verdict(kId), "as wanted");
}

TEST(Packages, a_missing_package_is_installed_alone) {
  for (const std::string& package : kPackages) {
    Bench bench = as_wanted();
    bench.lack("n1", PackageLook{package});
    EXPECT_EQ(bench.verdict(kId), "package " + package + ": not there -> installed\n");
    EXPECT_EQ(installed(bench), std::vector<std::string>{package});
  }
}

TEST(Packages, each_service_brings_its_own) {
  Bench bench;
  const std::vector<std::pair<std::set<std::string>, std::vector<std::string>>> services = {
      {{}, {"iproute2", "openssl"}},
      {{"switch"}, {"iproute2", "openssl", "openvswitch-switch"}},
      {{"central"}, {"iproute2", "openssl", "ovn-central"}},
      {{"chassis"}, {"iproute2", "openssl", "ovn-host"}}};
  for (const auto& [runs, packages] : services) {
    bench.placement.services["n1"] = runs;
    bench.lack_all(kId);
    EXPECT_EQ(installed(bench), packages);
  }
}

TEST(Packages, clients_and_userspace_workloads_bring_theirs) {
  Bench bench(2);
  bench.placement.services["n1"] = {};
  bench.desired.nodes["n1"].client = "root";
  bench.desired.nodes["n1"].datapath = "netdev";
  port_of(bench.desired, "ls1/vm1");
  WorkloadSpec& workload = bench.desired.workloads["vm1"];
  workload = {.name = "vm1", .node = "n2", .port = "ls1/vm1", .ip = "", .mtu = 1400, .places = {}};
  bench.lack_all(kId);
  EXPECT_EQ(installed(bench), (std::vector<std::string>{"iproute2", "openssl", "ovn-common"}));
  workload.node = "n1";
  bench.lack_all(kId);
  EXPECT_EQ(installed(bench), (std::vector<std::string>{"ethtool", "iproute2", "openssl", "ovn-common"}));
}

TEST(Packages, any_version_of_the_release_is_the_release) {
  Bench bench = as_wanted();
  bench.desired.packages.ovn = "25.03";
  for (const char* version : {"25.03.0-1", "25.03-1", "1:25.03.2-1~bpo12+1", "25.03.1", "25.03.0+dfsg-2"}) {
    for (const char* package : {"ovn-central", "ovn-host"})
      bench.see("n1", PackageLook{package}, PackageSeen{version});
    EXPECT_EQ(bench.verdict(kId), "as wanted") << version;
  }
}

TEST(Packages, another_release_comes_and_open_vswitch_stays) {
  Bench bench = as_wanted();
  bench.desired.packages.ovn = "25.03";
  bench.see("n1", PackageLook{"openvswitch-switch"}, PackageSeen{"3.1.0-2"});
  for (const char* version : {"24.09.1-1", "25.030.0-1", "2:5.03-1"}) {
    for (const char* package : {"ovn-common", "ovn-host"})
      bench.see("n1", PackageLook{package}, PackageSeen{version});
    bench.see("n1", kUpgrade, TextSeen{"Inst ovn-host [1] (25.03.0-1 lab [amd64])\n"});
    EXPECT_TRUE(bench.verdict(kId).starts_with("package ovn-common: ")) << version;
    EXPECT_EQ(installed(bench), (std::vector<std::string>{"ovn-host=25.03.*", "ovn-common=25.03.*"}));
  }
}

TEST(Packages, an_upgrade_changes_packages_of_others_only_if_it_may) {
  Bench bench = as_wanted();
  bench.desired.packages.ovn = "25.03";
  bench.see("n1", PackageLook{"ovn-host"}, PackageSeen{"24.09.1-1"});
  bench.see("n1", kUpgrade,
            TextSeen{"Reading…\nInst libc6 [2.36] (2.41 x)\nRemv libssl3 [3.0]\nInst ovn-host [24.09.1-1] "
                     "(25.03.0-1 x)\n"});
  EXPECT_EQ(bench.steps(kId),
            "refused: the upgrade would also change 2 other packages: libc6, libssl3; set "
            "`allow-dependencies = true` in [packages] to allow this");
  bench.desired.packages.allow_dependencies = true;
  EXPECT_EQ(installed(bench), (std::vector<std::string>{"ovn-host=25.03.*", "ovn-common=25.03.*"}));
  const Step step = bench.planned(kId).front();
  EXPECT_TRUE(step.title.ends_with(", and 2 other packages")) << step.title;
  EXPECT_EQ(step.why.back(), "the upgrade also changes libc6, libssl3");
}

TEST(Packages, why_apt_refuses_is_told_without_what_it_says_on_the_way) {
  Bench bench = as_wanted();
  bench.desired.packages.ovn = "25.03";
  bench.see("n1", PackageLook{"ovn-host"}, PackageSeen{"24.09.1-1"});
  const std::string begin = "Reading package lists...\nBuilding dependency tree...\n";
  bench.see("n1", kUpgrade,
            TextSeen{begin + "E: Version '25.03.*' for 'ovn-host' was not found\n"
                             "E: Version '25.03.*' for 'ovn-common' was not found\n"});
  EXPECT_EQ(bench.steps(kId),
            "refused: apt-get on that node cannot find OVN 25.03: add an apt source that has it, and run "
            "`apt-get update` (Version '25.03.*' for 'ovn-host' was not found)");
  bench.see("n1", kUpgrade,
            TextSeen{begin + "The following packages have unmet dependencies:\n"
                             " ovn-host : Depends: libc6 (>= 2.38) but 2.36-9 is to be installed\n"
                             "E: Unable to correct problems, you have held broken packages.\n"});
  EXPECT_EQ(bench.steps(kId),
            "refused: apt-get on that node cannot install OVN 25.03: ovn-host : Depends: libc6 (>= 2.38) but "
            "2.36-9 is to be installed; Unable to correct problems, you have held broken packages.");
}

TEST(Packages, a_newer_version_of_the_release_comes_if_the_file_lets_it) {
  Bench bench = as_wanted();
  bench.desired.packages.ovn = "25.03";
  bench.see("n1", PackageLook{"ovn-common"}, PackageSeen{"25.03.0-1"});
  UpgradeLook newest = kUpgrade;
  newest.newest = true;
  bench.see("n1", newest,
            TextSeen{"Inst ovn-host [25.03.0-1] (25.03.0-1+deb13u1 Debian:13.2/stable [amd64])\n"});
  EXPECT_EQ(bench.verdict(kId), "as wanted");
  bench.desired.packages.updates = "security";
  EXPECT_EQ(bench.verdict(kId), "as wanted");
  bench.desired.packages.updates = "latest";
  EXPECT_EQ(bench.verdict(kId), "package ovn-host: 25.03.0-1 -> 25.03.0-1+deb13u1\n");
  EXPECT_EQ(installed(bench), std::vector<std::string>{"ovn-host=25.03.*"});
  EXPECT_EQ(bench.planned(kId).front().title, "update OVN to 25.03.0-1+deb13u1");

  bench.desired.packages.updates = "security";
  bench.see("n1", newest,
            TextSeen{"Inst ovn-host [25.03.0-1] (25.03.0-1+deb13u1 Debian-Security:13/stable-security "
                     "[amd64])\n"});
  EXPECT_EQ(bench.verdict(kId), "package ovn-host: 25.03.0-1 -> 25.03.0-1+deb13u1\n");
}

TEST(Packages, installs_the_security_update_when_a_newer_version_is_not_one) {
  Bench bench = as_wanted();
  bench.desired.packages.ovn = "25.03";
  bench.desired.packages.updates = "security";
  bench.see("n1", PackageLook{"ovn-common"}, PackageSeen{"25.03.0-1"});
  bench.see("n1", UpgradeLook{kUpgrade.packages, true},
            TextSeen{"Inst libc6 [2.41-12] (2.41-13 Debian:13/stable-updates [amd64])\n"
                     "Inst ovn-host [25.03.0-1] (25.03.1-1 Debian:13/stable-updates [amd64])\n"
                     "Security Inst ovn-host [25.03.0-1] (25.03.0-1+deb13u1 "
                     "Debian-Security:13/stable-security [amd64])\n"});
  EXPECT_EQ(bench.verdict(kId), "package ovn-host: 25.03.0-1 -> 25.03.0-1+deb13u1\n");
  EXPECT_EQ(installed(bench), std::vector<std::string>{"ovn-host=25.03.0-1+deb13u1"});
  bench.desired.packages.updates = "latest";
  EXPECT_EQ(bench.verdict(kId), "package ovn-host: 25.03.0-1 -> 25.03.1-1\n");
}

TEST(Packages, a_missing_one_is_an_error_where_kiln_does_not_install) {
  Bench bench = as_wanted();
  bench.desired.packages.source = "none";
  EXPECT_EQ(bench.verdict(kId), "as wanted");
  bench.lack("n1", PackageLook{"ovn-host"});
  EXPECT_EQ(bench.steps(kId),
            "refused: n1 lacks ovn-host, and `[packages] source` is none: install the required package on "
            "that node yourself");
}

TEST(Packages, units_that_a_killed_installation_holds_are_let_go) {
  Bench bench = as_wanted();
  for (const char* unit : {"ovn-host.service", "ovsdb-server.service"})
    bench.see("n1", UnitLook{unit}, at_boot(running(), "masked-runtime"));
  bench.see("n1", UnitLook{"ovn-northd.service"}, at_boot(running(), "masked"));
  EXPECT_EQ(bench.verdict(kId),
            "units held by an installation: {ovn-host.service, ovsdb-server.service} -> {}\n");
  EXPECT_EQ(bench.steps(kId),
            "packages/n1:install\n"
            "  unmask ovsdb-server.service\n"
            "  unmask ovn-host.service\n");
}

TEST(Packages, a_condition_that_is_gone_is_written_and_read) {
  Bench bench = as_wanted();
  bench.lack("n1", kCondition);
  EXPECT_EQ(bench.verdict(kId), kCondition.path + ": not there -> current\n");
  EXPECT_EQ(bench.steps(kId),
            "packages/n1:install\n  write " + kCondition.path + "\n  systemctl daemon-reload\n");
}

TEST(Packages, are_unknown_while_any_fact_is) {
  Bench bench = as_wanted();
  bench.expect_unknown_for_each_probe(kId);
}

TEST(Packages, are_on_every_node) {
  Bench bench(2);
  bench.placement.services["n2"] = {};
  EXPECT_EQ(bench.all_of("packages"), "{n1, n2}");
}

}  // namespace
}  // namespace kiln::resources::packages_test

#include "resources/resource_for_test.h"

namespace kiln::resources::openvswitch_package_test {
namespace {

const ResourceId kId{"openvswitch-package", "n1"};
const UpgradeLook kUpgrade{{"openvswitch-common=3.5.*", "openvswitch-switch=3.5.*"}};

/// n1 is a chassis with Open vSwitch 3.5.0, as wanted.
Bench as_wanted() {
  Bench bench;
  bench.desired.packages.ovs = "3.5";
  bench.placement.services["n1"] = {"chassis", "switch"};
  bench.placement.centrals.clear();
  bench.lack_all(kId);
  for (const char* package : {"openvswitch-common", "openvswitch-switch"})
    bench.see("n1", PackageLook{package}, PackageSeen{"3.5.0-1+b1"});
  bench.see("n1", ReleaseLook{}, ReleaseSeen{});
  bench.see("n1", UnitLook{"openvswitch-switch.service"}, running());
  return bench;
}

Bench with(const std::string& version) {
  Bench bench = as_wanted();
  bench.see("n1", PackageLook{"openvswitch-common"}, PackageSeen{version});
  bench.see("n1", kUpgrade, TextSeen{"Inst openvswitch-common [" + version + "] (3.5.0-1+b1 lab [amd64])\n"});
  return bench;
}

TEST(OpenVswitchPackage, is_left_alone_unless_the_file_names_a_release) {
  Bench bench = as_wanted();
  EXPECT_EQ(bench.verdict(kId), "as wanted");
  bench.desired.packages.ovs = "";
  EXPECT_EQ(bench.find(kId), nullptr);
}

TEST(OpenVswitchPackage, comes_with_ovn_where_there_is_none) {
  Bench bench = as_wanted();
  bench.lack("n1", PackageLook{"openvswitch-common"});
  EXPECT_EQ(bench.find(kId), nullptr);
  bench.lack_all({"packages", "n1"});
  bench.see("n1", PackageLook{"iproute2"}, PackageSeen{"6.15.0-1"});
  EXPECT_NE(bench.steps({"packages", "n1"}).find("openvswitch-common=3.5.* openvswitch-switch=3.5.*"),
            std::string::npos)
      << bench.steps({"packages", "n1"});
}

TEST(OpenVswitchPackage, is_upgraded_and_then_run_with_its_flows) {
  Bench bench = with("3.1.0-2+deb12u1");
  EXPECT_EQ(bench.verdict(kId), "package openvswitch-common: 3.1.0 -> 3.5\n");
  EXPECT_EQ(bench.steps(kId),
            "openvswitch-package/n1:upgrade (pool rollout)\n"
            "  only if the dpkg lock is free\n"
            "  install openvswitch-common=3.5.* openvswitch-switch=3.5.*\n"
            "openvswitch-package/n1:reload (risk data-plane, pool rollout)\n"
            "  reload openvswitch-switch.service\n"
            "  until Open_vSwitch connected and caught up on n1\n"
            "  until ovs-vswitchd.service active on n1\n");
}

TEST(OpenVswitchPackage, a_daemon_of_before_is_started_anew) {
  Bench bench = as_wanted();
  ReleaseSeen release;
  release.older = {"ovs-vswitchd.service"};
  bench.see("n1", ReleaseLook{}, release);
  EXPECT_EQ(bench.verdict(kId), "units that run what was installed before: {ovs-vswitchd.service} -> {}\n");
  ASSERT_EQ(bench.planned(kId).size(), 1u);
  EXPECT_EQ(bench.planned(kId).front().id, "openvswitch-package/n1:reload");
}

TEST(OpenVswitchPackage, does_not_go_back) {
  EXPECT_EQ(with("4.0.0-2").steps(kId),
            "refused: Open vSwitch 4.0.0 cannot be downgraded to 3.5: an older ovsdb-server may be unable to "
            "read its database files");
}

TEST(OpenVswitchPackage, is_for_others_to_install_where_kiln_does_not) {
  Bench bench = with("3.1.0-2");
  bench.desired.packages.source = "none";
  EXPECT_EQ(bench.steps(kId),
            "refused: n1 has Open vSwitch 3.1.0, and `[packages] source` is none: install the configured "
            "release on that node yourself");
}

TEST(OpenVswitchPackage, is_unknown_while_any_fact_is) {
  as_wanted().expect_unknown_for_each_probe(kId, {kUpgrade});
}

}  // namespace
}  // namespace kiln::resources::openvswitch_package_test

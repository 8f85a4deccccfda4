#include <gtest/gtest.h>

#include <string>

#include "doctor/doctor.h"
#include "doctor/doctor_for_test.h"
#include "model/fact.h"
#include "model/look.h"
#include "model/spec.h"
#include "resources/central/admitted.h"
#include "resources/central/firewall.h"

namespace kiln::doctor::other_software_test {
namespace {

std::string findings(const Ward& ward) {
  for (const Examination& check : ward.all().checks)
    if (check.check == "other-software") return ward.check(check.check);
  return "";
}

TEST(DoctorOtherSoftware, names_the_units_that_needrestart_restarts) {
  Ward ward;
  ward.see("n2", OtherSoftwareLook{}, TextSeen{"needrestart ovs-vswitchd.service\n"});
  EXPECT_TRUE(findings(ward).starts_with("WARN n2: needrestart restarts ovs-vswitchd.service after"));
}

TEST(DoctorOtherSoftware, settings_that_cannot_be_read_are_unknown) {
  Ward ward;
  ward.facts.set({"n2", OtherSoftwareLook{}}, Unknown{"syntax error"});
  EXPECT_EQ(findings(ward), "UNKNOWN n2: the settings of other software: syntax error\n");
}

TEST(DoctorOtherSoftware, networkd_matters_only_to_frr) {
  Ward ward;
  ward.see("n2", OtherSoftwareLook{}, TextSeen{"networkd next-hops\n"});
  BgpSpec& bgp = ward.desired.nodes.at("n2").bgp;
  bgp.interfaces = {"eth2", "eth3"};
  bgp.vrf = 10;
  EXPECT_EQ(findings(ward), "");
  bgp.daemon = "frr";
  EXPECT_TRUE(findings(ward).starts_with("WARN n2: systemd-networkd deletes FRR's next-hop groups"));
}

TEST(DoctorOtherSoftware, names_the_ports_that_another_chain_drops) {
  Ward ward;
  FileSeen rules;
  rules.content = resources::firewall_rules(
      {{6641, {"192.0.2.11"}}, {6643, {"192.0.2.12"}}, {9696, {"0.0.0.0/0"}}, {16642, {"192.0.2.11"}}});
  ward.see("n2", FileLook{resources::kRulesPath}, rules);
  ward.see("n2", OtherSoftwareLook{},
           TextSeen{"nft table ip filter {\nnft chain INPUT {\nnft type filter hook input priority filter; "
                    "policy drop;\nnft tcp dport 6641 accept\nnft }\nnft }\n"});
  EXPECT_EQ(findings(ward),
            "WARN n2: the nftables chain `ip filter INPUT` drops new connections to tcp/9696, although "
            "kiln's table accepts them\n");
}

}  // namespace
}  // namespace kiln::doctor::other_software_test

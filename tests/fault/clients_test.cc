#include <gmock/gmock.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "fault/story.h"
#include "pki/certificate.h"
#include "resources/paths.h"
#include "support/fake_clients.h"

namespace kiln::test::clients_test {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr const char* kIncus = "incus.service";
const std::vector<std::string> kMembers = {"n1", "n4"};

RunInput with_incus(const std::vector<std::string>& centrals) {
  RunInput desired = deployment(4);
  set_centrals(desired, centrals);
  desired.clients["vms"] = {.name = "vms",
                            .node = "",
                            .common_name = "",
                            .lifetime_days = {},
                            .places = {},
                            .nodes = kMembers,
                            .type = "incus"};
  return desired;
}

Lab deployed_with_incus() {
  Lab lab(with_incus({"n2"}));
  for (const std::string& node : kMembers) install_incus(lab.cluster.host(node));
  EXPECT_THAT(run_again(lab), IsEmpty());
  lab.cluster.settle();
  return lab;
}

void expect_current(Lab& lab, const std::string& central) {
  for (const std::string& node : kMembers) {
    const FakeHost& host = lab.cluster.host(node);
    EXPECT_EQ(host.units.at(kIncus).certificate, host.content(resources::certificate_path("client-vms")));
    EXPECT_EQ(host.content(kIncusDatabase), "ssl:" + lab.desired.nodes.at(central).address + ":6641");
  }
}

void request_renewal(Lab& lab) {
  lab.cluster.time().sleep(std::chrono::days(1));  // the fake CA issues one certificate a day
  const std::string pem = lab.cluster.host("n4").content(resources::certificate_path("client-vms"));
  lab.desired.options.reissued = {pki::read_certificate(pem).value().fingerprint};
}

/// The position of a step in the plan, which lists each step after those that it needs.
std::ptrdiff_t position_of(const Plan& plan, const std::string& prefix) {
  const auto found =
      std::ranges::find_if(plan.steps, [&](const Step& step) { return step.id.starts_with(prefix); });
  EXPECT_NE(found, plan.steps.end()) << prefix;
  return found - plan.steps.begin();
}

TEST(Clients, OnlyTheNodeWithARenewedCertificateRestarts) {
  Lab lab = deployed_with_incus();
  expect_current(lab, "n2");
  request_renewal(lab);
  lab.desired.options.scope.renewals = true;
  lab.apply();
  expect_current(lab, "n2");
  EXPECT_EQ(lab.cluster.host("n1").units.at(kIncus).starts, 1);
  EXPECT_EQ(lab.cluster.host("n4").units.at(kIncus).starts, 2);
}

TEST(Clients, ARenewalThatWasKilledBeforeTheRestartIsStillARenewal) {
  Lab lab = deployed_with_incus();
  request_renewal(lab);
  Plan plan = lab.plan().plan;
  std::erase_if(plan.steps, [](const Step& step) { return step.id.starts_with("client-service/"); });
  lab.execute(plan);
  lab.desired.options.scope.renewals = true;
  EXPECT_THAT(lab.remaining(), Contains(HasSubstr("client-service/n4/vms")));
  lab.apply();
  expect_current(lab, "n2");
}

TEST(Clients, ARenewalDoesNotPointIncusAtFutureMembers) {
  const Lab before = deployed_with_incus();
  Lab lab(with_incus({"n3"}), before.cluster);
  request_renewal(lab);
  lab.desired.options.scope.renewals = true;
  lab.apply();
  EXPECT_THAT(lab.cluster.host("n4").content(kIncusDatabase), HasSubstr(lab.desired.nodes.at("n2").address));
  expect_current(lab, "n2");
  lab.desired.options = {};
  EXPECT_THAT(run_again(lab), IsEmpty());
  expect_current(lab, "n3");
}

TEST(Clients, TheOldCaStaysTrustedUntilAllHaveRestarted) {
  Lab lab = deployed_with_incus();
  lab.cluster.replace_authority(1);
  lab.desired.options.new_authority = true;
  lab.desired.clients.at("vms").restart = {"misspelt"};
  const auto trusted = [&] {
    return resources::certificates_in(lab.cluster.host("n2").content(resources::kTrustPath)).size();
  };
  for (int round = 0; round < 3; ++round) lab.apply();
  EXPECT_EQ(trusted(), 2U);
  lab.desired.clients.at("vms").restart.clear();
  for (int round = 0; round < 2; ++round) lab.apply();
  EXPECT_EQ(trusted(), 1U);
  expect_current(lab, "n2");
}

TEST(Clients, RenewalsGoOnWhileAnotherClientHoldsARotationBack) {
  Lab lab = deployed_with_incus();
  lab.desired.clients["cms"] = {.name = "cms",
                                .node = "n3",
                                .common_name = "",
                                .lifetime_days = {},
                                .places = {},
                                .restart = {"misspelt"}};
  lab.apply();
  lab.cluster.replace_authority(1);
  lab.desired.options.new_authority = true;
  for (int round = 0; round < 3; ++round) lab.apply();
  EXPECT_EQ(resources::certificates_in(lab.cluster.host("n2").content(resources::kTrustPath)).size(), 2U);
  const int starts = lab.cluster.host("n4").units.at(kIncus).starts;
  lab.desired.options = {};
  request_renewal(lab);
  lab.desired.options.scope.renewals = true;
  lab.apply();
  EXPECT_EQ(lab.cluster.host("n4").units.at(kIncus).starts, starts + 1);
  expect_current(lab, "n2");
}

TEST(Clients, RestartAfterTheServersHaveCertificatesOfTheNewCa) {
  Lab lab = deployed_with_incus();
  lab.cluster.replace_authority(1);
  lab.desired.options.new_authority = true;
  const Plan plan = lab.plan().plan;
  EXPECT_LT(position_of(plan, "certificate/n2/ovn-northbound"), position_of(plan, "client-service/n1/vms"));
  EXPECT_LT(position_of(plan, "client-service/n1/vms"), position_of(plan, "client-service/n4/vms"));
  EXPECT_THAT(apply_in_rounds(lab), IsEmpty());
  expect_current(lab, "n2");
}

TEST(Clients, KnowTheNewMemberBeforeTheOldOneLeaves) {
  const Lab before = deployed_with_incus();
  Lab lab(with_incus({"n3"}), before.cluster);
  const Plan plan = lab.plan().plan;
  EXPECT_LT(position_of(plan, "database/n3/nb"), position_of(plan, "client-service/n1/vms"));
  EXPECT_LT(position_of(plan, "client-service/n4/vms"), position_of(plan, "database/n2/nb:leave"));
  EXPECT_THAT(run_again(lab), IsEmpty());
  expect_current(lab, "n3");
}

TEST(Clients, AStoppedIncusStaysStoppedAndHoldsNoMemberBack) {
  Lab before = deployed_with_incus();
  before.cluster.host("n4").units.at(kIncus).active = "inactive";
  Lab lab(with_incus({"n3"}), before.cluster);
  apply_in_rounds(lab);
  EXPECT_THAT(lab.remaining(), ::testing::ElementsAre(HasSubstr("Incus is stopped on n4")));
  EXPECT_FALSE(lab.cluster.host("n4").running(kIncus));
}

TEST(Clients, AMissingUnitDefersOnlyItsRestart) {
  RunInput desired = deployment(3);
  desired.clients["cms"] = {
      .name = "cms", .node = "n2", .common_name = "", .lifetime_days = {}, .places = {}, .restart = {"cms"}};
  Lab lab(desired);
  apply_in_rounds(lab);
  EXPECT_THAT(lab.remaining(), ::testing::ElementsAre(HasSubstr("n2 has no unit cms.service")));
  install_client_unit(lab.cluster.host("n2"), "cms.service");
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_EQ(lab.cluster.host("n2").units.at("cms.service").starts, 1);
}

TEST(Clients, LinksThatAUserMadeStayWithoutTheType) {
  RunInput desired = with_incus({"n2"});
  desired.clients.at("vms").type = "generic";
  Lab lab(desired);
  lab.cluster.host("n1").files["/etc/ovn/key_host"] = {resources::key_path("client-vms"), kLinkMode};
  EXPECT_THAT(run_again(lab), IsEmpty());
  EXPECT_TRUE(lab.cluster.host("n1").exists("/etc/ovn/key_host"));
}

TEST(Clients, LeaveNothingBehind) {
  for (const bool keeps_client : {true, false}) {
    Lab lab = deployed_with_incus();
    lab.desired.clients.at("vms").type = "generic";
    if (!keeps_client) lab.desired.clients.clear();
    EXPECT_THAT(run_again(lab), IsEmpty());
    for (const char* path : {"/etc/ovn/key_host", "/etc/kiln/incus", "/etc/kiln/pki/client-vms/loaded"})
      EXPECT_FALSE(lab.cluster.host("n1").exists(path)) << path;
  }
}

}  // namespace
}  // namespace kiln::test::clients_test

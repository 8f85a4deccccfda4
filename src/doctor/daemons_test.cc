#include <gmock/gmock.h>

#include <string>

#include "doctor/doctor_for_test.h"
#include "model/relay.h"
#include "model/service.h"
#include "resources/provider/provider.h"

namespace kiln::doctor::doctor_daemons_test {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

void start_on_n1(Ward& ward, const char* daemon) {
  UnitSeen unit;
  unit.active_state = "active";
  ward.see("n1", UnitLook{find_daemon(daemon)->unit}, unit);
}

void add_provider_and_relay(Ward& ward) {
  NodeSpec& node = ward.desired.nodes.at("n1");
  node.auto_services = false;
  node.services = {"central", "chassis", kRelayService, "switch"};
  ward.desired.provider.nodes = {"n1"};
  for (const char* daemon : {kProviderService, kRelayService}) start_on_n1(ward, daemon);
}

TEST(DoctorDaemons, reports_a_provider_or_relay_that_is_no_longer_configured) {
  for (const char* service : {kProviderService, kRelayService}) {
    Ward ward;
    start_on_n1(ward, service);
    EXPECT_THAT(ward.check("units"), StartsWith("PASS"));
    ward.see("n1", FileLook{service_kind(service).mark}, FileSeen{});
    EXPECT_THAT(ward.check("units"), HasSubstr(std::string("does not give this node the ") + service));
  }
}

TEST(DoctorDaemons, reports_a_provider_or_relay_that_presents_no_certificate) {
  for (const int port : {9696, kRelayPort}) {
    Ward ward;
    add_provider_and_relay(ward);
    const Fact served = ward.facts.at({"n1", ServedCertificateLook{"192.0.2.11", 6641}});
    for (const int each : {9696, kRelayPort})
      ward.facts.set({"n1", ServedCertificateLook{"192.0.2.11", each}}, served);
    EXPECT_THAT(ward.check("certificates"), StartsWith("PASS"));
    ward.facts.set({"n1", ServedCertificateLook{"192.0.2.11", port}}, Absent{});
    EXPECT_THAT(ward.check("certificates"), StartsWith("FAIL n1: ssl:192.0.2.11:" + std::to_string(port)));
  }
}

TEST(DoctorDaemons, reports_a_provider_or_relay_that_runs_an_older_program) {
  Ward ward;
  add_provider_and_relay(ward);
  const ProviderLook provider = resources::provider_look(ward.desired.provider, ward.desired.nodes.at("n1"));
  const AppctlLook relay{kRelayControlPath, "version"};
  ward.facts.set({"n1", PackageLook{"openvswitch-switch"}}, Absent{});
  ward.see("n1", provider, TextSeen{"loaded\nstatus 200"});
  ward.see("n1", relay, TextSeen{"ovsdb-server (Open vSwitch) 3.5.0"});
  EXPECT_THAT(ward.check("versions"), StartsWith("PASS"));
  ward.see("n1", provider, TextSeen{"status 200"});
  ward.see("n1", relay, TextSeen{"ovsdb-server (Open vSwitch) 3.1.0"});
  EXPECT_THAT(ward.check("versions"), HasSubstr("the provider's program or settings have changed"));
  EXPECT_THAT(ward.check("versions"), HasSubstr("kiln-relay.service is running version 3.1.0"));
}

}  // namespace
}  // namespace kiln::doctor::doctor_daemons_test

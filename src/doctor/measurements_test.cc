#include "doctor/measurements.h"

#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "doctor/doctor.h"
#include "doctor/doctor_for_test.h"
#include "health/works.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/id.h"
#include "model/look.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "resources/daemon_status.h"

namespace kiln::doctor::measurements_test {
namespace {

constexpr const char* kNorthbound = "OVN_Northbound";

Measurements measured(const Ward& ward) {
  return ward.all().measurements;
}

std::map<std::string, Health> unlisted_verdicts(const Ward& ward) {
  std::map<std::string, Health> verdicts;
  for (const Examination& check : ward.all().unlisted) verdicts[check.check] = check.verdict();
  return verdicts;
}

TEST(Measurements, a_healthy_deployment) {
  const Measurements all = measured(Ward());
  const NodeMeasurements& node = all.nodes.at("n2");
  EXPECT_TRUE(node.reachable);
  EXPECT_EQ(node.services_up,
            (std::map<std::string, bool>{{"central", true}, {"chassis", true}, {"switch", true}}));
  EXPECT_EQ(node.northd_up, true);
  EXPECT_EQ(node.northd_active, false);
  EXPECT_EQ(all.nodes.at("n1").northd_active, true);
  EXPECT_EQ(node.controller_connected, true);
  EXPECT_EQ(node.controller_lag, 0);
  const DatabaseMeasurements& database = all.databases.at(kNorthbound);
  EXPECT_TRUE(database.has_leader);
  EXPECT_EQ(database.members.at("n1").leader, true);
  EXPECT_EQ(database.members.at("n2").leader, false);
  EXPECT_TRUE(database.members.at("n2").up);
}

TEST(Measurements, a_stopped_member_is_down_in_its_database_only) {
  Ward ward;
  ward.lack("n2", RaftLook{Database::northbound});
  const Measurements all = measured(ward);
  const MemberMeasurements& member = all.databases.at(kNorthbound).members.at("n2");
  EXPECT_FALSE(member.up);
  EXPECT_EQ(member.lag, std::nullopt);
  EXPECT_TRUE(all.databases.at("OVN_Southbound").members.at("n2").up);
}

TEST(Measurements, nothing_of_an_unreachable_node_looks_healthy) {
  Ward ward;
  ward.hide("n1");
  const Measurements all = measured(ward);
  const NodeMeasurements& node = all.nodes.at("n1");
  EXPECT_FALSE(node.reachable);
  EXPECT_TRUE(node.services_up.empty());
  EXPECT_EQ(node.northd_active, std::nullopt);
  EXPECT_EQ(node.controller_lag, std::nullopt);
  EXPECT_FALSE(all.databases.at(kNorthbound).members.at("n1").up);
  EXPECT_TRUE(all.databases.at(kNorthbound).has_leader) << "n2 and n3 still follow n1";
  for (const auto& [key, expiry] : all.certificate_expiry) EXPECT_NE(key.node, "n1");
}

TEST(Measurements, a_minority_has_no_leader) {
  Ward ward;
  ward.hide("n1");
  ward.hide("n2");
  ward.edit<RaftSeen>("n3", RaftLook{Database::northbound}, [](RaftSeen& raft) {
    raft.role = "candidate";
    raft.leader = "unknown";
  });
  EXPECT_FALSE(measured(ward).databases.at(kNorthbound).has_leader);
  ward.hide("n3");
  EXPECT_TRUE(measured(ward).databases.empty());
}

TEST(Measurements, daemons_that_run_but_do_not_work) {
  Ward ward;
  ward.see("n1", resources::northd_status_look(), TextSeen{"Status: paused"});
  ward.see("n2", resources::connection_status_look(), TextSeen{"not connected"});
  ward.see_rows(kCluster, Database::southbound, "SB_Global", {{numbered(1), {{"nb_cfg", 3}}}});
  ward.see_rows(kCluster, Database::northbound, "NB_Global",
                {{numbered(1),
                  {{"nb_cfg", 5},
                   {"sb_cfg", 3},
                   {"options", ovsdb::Value::string_map({{"northd_internal_version", "25.03"}})}}}});
  const Measurements all = measured(ward);
  EXPECT_EQ(all.nodes.at("n1").northd_up, false);
  EXPECT_EQ(all.nodes.at("n2").controller_connected, false);
  EXPECT_EQ(all.nodes.at("n2").controller_lag, 3);
  EXPECT_EQ(all.northd_lag, 2);
}

TEST(Measurements, a_served_certificate_may_expire_before_its_file) {
  Ward ward;
  ward.see("n2", ServedCertificateLook{"192.0.2.12", client_port(Database::northbound)},
           CertificateSeen{certificate_for("old", 2, ward.now)});
  const Measurements all = measured(ward);
  EXPECT_EQ(all.certificate_expiry.at({"n2", "ovn-northbound", true}), ward.now + std::chrono::days(2));
  EXPECT_EQ(all.certificate_expiry.at({"n2", "ovn-northbound", false}), ward.now + std::chrono::days(365));
}

TEST(Measurements, a_bgp_session_keeps_its_labels_when_it_goes_down) {
  using Sessions = std::map<std::pair<std::string, std::string>, bool>;
  Ward ward;
  NodeSpec& node = ward.desired.nodes.at("n1");
  node.bgp.interfaces = {"eth2"};
  node.bgp.vrf = 10;
  ward.see("n1", VrfLook{10},
           TextSeen{"route default via inet6 fe80::91 dev veth2-bgp proto 12 metric 32\n"});
  ward.see("n1", BgpLook{"bird"},
           TextSeen{"says kiln_eth2 BGP --- up 10:00:00\nsays   BGP state: Established\n"
                    "says     Neighbor address: fe80::91%veth2-bgp\nexports 203.0.113.2/32\n"});
  const NodeMeasurements up = measured(ward).nodes.at("n1");
  EXPECT_EQ(up.bgp_sessions_up, (Sessions{{{"eth2", ""}, true}}));
  EXPECT_EQ(up.advertised_routes, 1);
  EXPECT_EQ(up.learned_routes, 1);
  ward.lack("n1", BgpLook{"bird"});
  EXPECT_EQ(measured(ward).nodes.at("n1").bgp_sessions_up, (Sessions{{{"eth2", ""}, false}}));
  node.bgp.daemon = "none";
  EXPECT_EQ(measured(ward).nodes.at("n1").bgp_sessions_up, Sessions{});
}

TEST(UnlistedChecks, pass_only_if_they_could_read_their_facts) {
  Ward ward;
  EXPECT_EQ(unlisted_verdicts(ward),
            (std::map<std::string, Health>{{"other-software", Health::pass}, {"overrides", Health::pass}}));
  ward.facts.set({.host = kCluster, .look = health::northbound_sequence_look()}, Unknown{"no leader"});
  EXPECT_EQ(unlisted_verdicts(ward).at("overrides"), Health::unknown);
}

}  // namespace
}  // namespace kiln::doctor::measurements_test

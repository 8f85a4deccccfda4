#include "doctor/checks.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

#include "base/text.h"
#include "doctor/doctor_for_test.h"
#include "model/relay.h"
#include "resources/ovs/unwanted_chassis.h"

namespace kiln::doctor::doctor_scale_test {
namespace {

void register_chassis(Ward& ward, int count) {
  ovsdb::Table rows;
  for (int number = 1; number <= count; ++number) {
    Uuid uuid = numbered(number % 256);
    uuid.bytes[0] = static_cast<std::uint8_t>(number / 256);
    rows[uuid] = {{"name", "c" + std::to_string(number)}};
  }
  ward.see_rows(kCluster, Database::southbound, "Chassis", rows);
}

/// The notes of the check `scale`, one a line, or "no check".
std::string advice(const Ward& ward) {
  for (const Examination& check : ward.all().checks)
    if (check.check == "scale") {
      EXPECT_EQ(check.verdict(), Health::pass);
      return join(check.notes, "\n");
    }
  return "no check";
}

void add_relay(Ward& ward, const HostName& name) {
  NodeSpec& node = ward.desired.nodes.at(name);
  node.auto_services = false;
  node.services = {"central", "chassis", kRelayService, "switch"};
}

TEST(DoctorScale, gives_advice_from_a_hundred_chassis) {
  Ward ward;
  register_chassis(ward, 99);
  EXPECT_EQ(advice(ward), "no check");
  register_chassis(ward, 100);
  ward.desired.central.election_timer_ms = 1000;
  ward.desired.central.inactivity_probe_ms = 5000;
  const std::string notes = advice(ward);
  for (const char* setting : {"2 relays", "inactivity-probe-ms = 60000", "election-timer-ms = 16000",
                              "northd-threads = 4", "ovn-monitor-all", "[rollout]"})
    EXPECT_TRUE(notes.contains(setting)) << setting << " is not in:\n" << notes;
}

TEST(DoctorScale, asks_for_more_only_when_the_fleet_grows) {
  Ward ward;
  register_chassis(ward, 200);
  for (const char* name : {"n1", "n2"}) add_relay(ward, name);
  ward.desired.central.election_timer_ms = 16000;
  ward.desired.central.northd_threads = 2;
  ward.desired.nodes.at("n1").controller_options["ovn-monitor-all"] = "false";
  ward.desired.rollout.places.self.line = 1;
  EXPECT_EQ(advice(ward), "");
  register_chassis(ward, 500);
  EXPECT_EQ(advice(ward),
            "add `relay` to the `services` of 3 more nodes, so that 5 relays serve the chassis\n"
            "set `inactivity-probe-ms = 180000` in [central], so that busy daemons keep their connections");
}

TEST(DoctorRelays, reports_a_broken_relay_and_a_closed_port) {
  Ward ward;
  add_relay(ward, "n1");
  const RelayLook look{"192.0.2.11"};
  const PortsLook port{"192.0.2.11", {kRelayPort}};
  ward.see("n1", look, TextSeen{"serving taken"});
  for (const char* name : {"n2", "n3"}) ward.see(name, port, TextSeen{""});
  EXPECT_EQ(ward.check("relays"),
            "PASS: 1 relay serves the southbound database, and every chassis reaches its relays");
  ward.see("n3", port, TextSeen{"port 16643: no answer in 3 s"});
  EXPECT_TRUE(ward.check("relays").starts_with("WARN n1: n3 cannot connect to 192.0.2.11 port 16643"))
      << ward.check("relays");
  ward.see("n1", look, TextSeen{"disconnected"});
  EXPECT_TRUE(ward.check("relays").starts_with("FAIL n1: the relay is not connected to the database"))
      << ward.check("relays");
}

}  // namespace
}  // namespace kiln::doctor::doctor_scale_test

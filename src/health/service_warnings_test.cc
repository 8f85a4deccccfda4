#include "health/service_warnings.h"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "base/seams.h"
#include "base/uuid.h"
#include "catalog/catalog.h"
#include "health/chassis_doubts.h"
#include "health/live_vips.h"
#include "health/network_for_test.h"
#include "health/works.h"
#include "model/database.h"
#include "model/fact.h"
#include "model/finding.h"
#include "model/id.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "ovsdb/value.h"
#include "resources/daemon_status.h"
#include "resources/ovs/unwanted_chassis.h"

// What needs nodes. tests/sandbox/backends.bats tests the rest with real daemons.

namespace kiln::health::service_warnings_test {
namespace {

using Texts = std::vector<std::string>;

/// A VIP without a health check, with one backend on each node.
class ServiceWarningsTest : public testing::Test, public LiveDeployment {
 protected:
  void SetUp() override {
    const Uuid balancer =
        manage(catalog::load_balancer(), "web", {{"vips", TextMap{{"10.0.9.1", "10.0.1.1,10.0.1.2"}}}}, {});
    manage(catalog::logical_switch(), "a", {}, {{"load_balancer", balancer}});
    for (const std::string number : {"1", "2"}) {
      manage(catalog::logical_switch_port(), "a/vm" + number,
             {{"addresses", Texts{"02:00:00:00:00:01 10.0.1." + number}}}, {{"up", true}});
      bind("a-vm" + number, 'n' + number);
      overrides.set({'n' + number, resources::connection_status_look()}, TextSeen{"connected\n"});
    }
  }

  Texts warnings(int now_s = 0) {
    Texts texts;
    for (const Finding& one : vip_warnings(live_vips(context(), TimePoint(std::chrono::seconds(now_s)))))
      texts.push_back(one.evidence);
    return texts;
  }

  void see(const RowsLook& look, const ovsdb::Row& row) {
    overrides.set({kCluster, look}, RowsSeen(ovsdb::Table{{Uuid{}, row}}));
  }

  static Texts about_n2(const std::string& cause) {
    return {"VIP 10.0.9.1 still sends connections to 10.0.1.2, although " + cause};
  }
};

TEST_F(ServiceWarningsTest, a_backend_is_doubted_if_its_node_does_not_work) {
  EXPECT_EQ(warnings(), Texts{});
  overrides.set({"n2", resources::connection_status_look()}, TextSeen{"not connected\n"});
  EXPECT_EQ(warnings(), about_n2("ovn-controller on n2 is not connected"));
  overrides.set({"n2", UnitLook{resources::kControllerUnit}}, UnitSeen{});
  EXPECT_EQ(warnings(), about_n2("ovn-controller.service is not running on n2"));
  overrides.set({"n2", HostLook{}}, Unknown{"no route to host"});
  EXPECT_EQ(warnings(), about_n2("n2 is unreachable"));
  overrides.set({"n1", HostLook{}}, Unknown{"no route to host"});
  EXPECT_EQ(warnings().at(0), "VIP 10.0.9.1 has no live backend: 2 on a host that may be dead");
}

TEST_F(ServiceWarningsTest, a_chassis_has_a_moment_to_process_a_change) {
  see(chassis_sequence_look(), {{"name", "n2"}, {"nb_cfg", std::int64_t{6}}});
  see(southbound_sequence_look(), {{"nb_cfg", std::int64_t{7}}});
  see(sequence_time_look(), {{"sb_cfg_timestamp", std::int64_t{100'000}}});
  EXPECT_EQ(warnings(109), Texts{});
  EXPECT_EQ(warnings(110), about_n2("chassis n2 has stopped processing changes (nb_cfg 6 of 7)"));
  see(southbound_sequence_look(), {{"nb_cfg", std::int64_t{10}}});
  EXPECT_EQ(warnings(100), about_n2("chassis n2 has stopped processing changes (nb_cfg 6 of 10)"));
}

TEST_F(ServiceWarningsTest, a_stopped_guest_is_down_although_its_port_is_bound) {
  WorkloadSpec& guest = desired.workloads["vm2"];
  guest.name = "vm2";
  guest.node = "n2";
  guest.port = "a/vm2";
  guest.attach = "tap0";
  HostSeen host;
  host.links.push_back({.name = "tap0", .mac = {}, .up = true, .addresses = {}, .carrier = false});
  overrides.set({"n2", HostLook{}}, host);
  EXPECT_EQ(warnings(), about_n2("the port is down"));
  EXPECT_EQ(guest_warnings(context()).at(0).evidence,
            "workload vm2 is down: interface tap0 has no carrier on n2");
  overrides.set({"n2", HostLook{}}, Unknown{"no route to host"});
  EXPECT_TRUE(guest_warnings(context()).empty());
}

}  // namespace
}  // namespace kiln::health::service_warnings_test

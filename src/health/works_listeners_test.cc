#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "health/works_parts.h"
#include "resources/central/central.h"
#include "resources/resource_for_test.h"

namespace kiln::health::works_listeners_test {

using namespace resources;

namespace {

/// The findings for one central node whose northbound server is a working member.
std::string findings(const ListenersSeen& listeners) {
  Bench bench;
  RaftSeen raft;
  raft.status = "cluster member";
  raft.leader = "self";
  bench.see("n1", RaftLook{Database::northbound}, raft);
  bench.see_rows(kCluster, Database::northbound, "Connection",
                 {{row(1), {{"external_ids", ids({{kOwnerKey, "edge:listener/nb"}})}}}});
  bench.see("n1", ListenersLook{}, listeners);
  std::vector<Finding> troubles;
  add_listener_troubles(Context(bench.desired, bench.placement, bench.facts), troubles);
  return lines_of(troubles);
}

const ListenerSeen kClients{"nb", "*", 6641};
const ListenerSeen kRaft{"nb", "192.0.2.11", 6643};

TEST(ServerPorts, a_process_on_the_raft_or_client_port_is_named) {
  EXPECT_EQ(findings({{kClients, kRaft}, {}}), "");
  EXPECT_EQ(findings({{kClients}, {}, {}, {{77, "socat", "0.0.0.0", 6643}}}),
            "listener/nb on n1: OVN_Northbound cannot listen on port 6643: socat (pid 77) uses it\n");
  EXPECT_EQ(findings({{kRaft}, {}, {}, {{77, "nginx", "127.0.0.1", 6641}}}),
            "listener/nb on n1: OVN_Northbound cannot listen on port 6641: nginx (pid 77) uses it\n");
}

TEST(ServerPorts, a_process_is_named_before_the_server_has_started) {
  EXPECT_EQ(findings({{kClients, kRaft}, {}, {}, {{77, "socat", "192.0.2.11", 6644}}}),
            "listener/sb on n1: OVN_Southbound cannot listen on port 6644: socat (pid 77) uses it\n");
}

TEST(ServerPorts, a_process_on_another_address_does_not_block_the_raft_port) {
  EXPECT_EQ(findings({{kClients, kRaft}, {}, {}, {{77, "socat", "127.0.0.1", 6644}}}), "");
}

TEST(ServerPorts, a_missing_socket_is_reported_without_a_known_cause_too) {
  EXPECT_EQ(findings({{kRaft}, {}}), "listener/nb on n1: OVN_Northbound does not listen on port 6641\n");
}

}  // namespace
}  // namespace kiln::health::works_listeners_test

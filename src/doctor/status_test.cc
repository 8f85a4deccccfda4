#include "survey/status.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "doctor/checks.h"
#include "doctor/doctor_for_test.h"
#include "engine/fakes_for_test.h"
#include "resources/nb/roster.h"

namespace kiln::doctor {
namespace {

using survey::Status;

const std::vector<std::string> kUnits = {"ovn-ovsdb-server-nb.service", "ovn-ovsdb-server-sb.service",
                                         "ovn-northd.service",          "ovn-controller.service",
                                         "ovsdb-server.service",        "ovs-vswitchd.service"};

/// One node on which everything runs.
void fill(engine::Bench& bench, const HostName& host, bool leads) {
  auto& answers = bench.transport.answers;
  answers[{host, HostLook{}}] = Seen{HostSeen{}};
  answers[{host, PackageLook{"ovn-common"}}] = Seen{PackageSeen{"1:25.03.0-1"}};
  UnitSeen unit;
  unit.active_state = "active";
  for (const std::string& name : kUnits) answers[{host, UnitLook{name}}] = Seen{unit};
  for (const Database database : {Database::northbound, Database::southbound}) {
    RaftSeen raft;
    raft.server_id = "5d1a";
    raft.role = leads ? "leader" : "follower";
    raft.status = "cluster member";
    raft.log_next = leads ? 120 : 100;
    raft.servers = {{raft.server_id, "ssl:" + host + ":6643", true, {}, {}}};
    answers[{host, RaftLook{database}}] = Seen{raft};
    answers[{host, DatabaseLook{database}}] = engine::server(true, leads);
  }
  ReleaseSeen release;
  release.schemas = {{Database::northbound, "7.11.0"}, {Database::southbound, "20.41.0"}};
  answers[{host, ReleaseLook{}}] = Seen{release};
}

TEST(Status, shows_services_members_and_lag) {
  engine::Bench bench;
  bench.transport.otherwise = Absent{};
  fill(bench, "n1", false);
  fill(bench, "n2", true);
  UnitSeen failed;
  failed.active_state = "failed";
  bench.transport.answers[{"n1", UnitLook{"ovn-northd.service"}}] = Seen{failed};
  const Status status = read_status(engine::centrals(2), bench.seams, bench.limits);
  ASSERT_EQ(status.nodes.size(), 2U);
  EXPECT_TRUE(status.nodes[0].reachable);
  EXPECT_EQ(status.nodes[0].ovn_version, "25.03.0");
  EXPECT_EQ(status.nodes[0].services[0].state, "degraded (ovn-northd failed)");
  EXPECT_EQ(status.nodes[1].services[0].state, "running");
  ASSERT_EQ(status.databases.size(), 2U);
  EXPECT_EQ(status.databases[0].name, "OVN_Northbound");
  EXPECT_EQ(status.databases[0].leader, "n2");
  EXPECT_EQ(status.databases[0].members[0].lag, 20);
  EXPECT_EQ(status.databases[0].members[0].expected_schema_version, "7.11.0");
  EXPECT_EQ(status.certificates[0].name, "authority");
  EXPECT_EQ(status.certificates[1].problem, "/etc/kiln/pki/ovn-northbound/cert.pem does not exist");
  EXPECT_FALSE(status.healthy());
}

TEST(Status, says_what_a_conversion_waits_for_and_what_to_do) {
  engine::Bench bench;
  bench.transport.otherwise = Absent{};
  fill(bench, "n1", true);
  fill(bench, "n2", false);
  auto& answers = bench.transport.answers;
  ReleaseSeen release;
  release.schemas = {{Database::northbound, "7.18.0"}};
  answers[{"n1", ReleaseLook{}}] = Seen{release};
  answers[{"n1", PackageLook{"ovn-common"}}] = Seen{PackageSeen{"26.03.1-1"}};
  auto served = std::get<DatabaseSeen>(std::get<Seen>(engine::server(true, true)));
  served.schema_version = "7.11.0";
  for (const char* node : {"n1", "n2"}) answers[{node, DatabaseLook{Database::northbound}}] = Seen{served};
  RunInput desired = engine::centrals(2);
  const auto next = [&] { return read_status(desired, bench.seams, bench.limits).databases[0].next_schema; };
  const std::string why = "not every node supports schema 7.18.0 yet: n2 expects 7.11.0";
  EXPECT_EQ(next(), why);
  desired.packages.ovn = "26.03";
  EXPECT_EQ(next(), why + "; `kiln apply` installs OVN 26.03 on n2");
}

TEST(Status, a_member_that_the_leader_does_not_hear_is_told_though_its_row_is_well) {
  engine::Bench bench;
  bench.transport.otherwise = Absent{};
  fill(bench, "n1", false);
  fill(bench, "n2", true);
  RaftSeen leader;
  leader.server_id = "ef01";
  leader.role = "leader";
  leader.leader = "self";
  leader.status = "cluster member";
  leader.election_timer_ms = 4000;
  leader.log_next = 120;
  leader.address = "ssl:n2:6643";
  leader.servers = {{"ef01", "ssl:n2:6643", true, {}, {}},
                    {"0d1a", "ssl:n1:6643", false, 7, 90'000},  // its old self
                    {"5d1a", "ssl:n1:6643", false, 99, 63'388}};
  RaftSeen follower = leader;
  follower.server_id = "5d1a";
  follower.role = "follower";
  follower.leader = "ef01";
  follower.address = "ssl:n1:6643";
  for (const auto& [host, raft] : {std::pair{"n1", follower}, {"n2", leader}}) {
    DatabaseFileSeen file;
    file.clustered = true;
    file.server_id = raft.server_id;
    file.local_address = raft.address;
    bench.transport.answers[{host, DatabaseFileLook{Database::northbound}}] = Seen{file};
    bench.transport.answers[{host, RaftLook{Database::northbound}}] = Seen{raft};
  }
  const Status status = read_status(engine::centrals(2), bench.seams, bench.limits);
  EXPECT_EQ(status.databases[0].members[0].lag, 20) << "what it has confirmed, whatever it says of itself";
  EXPECT_TRUE(std::ranges::any_of(status.findings, [](const Finding& trouble) {
    return trouble.evidence ==
           "OVN_Northbound: the leader on n2 has had no reply from this member for 63 s, so it does not "
           "count towards the "
           "quorum";
  }));
}

TEST(Status, of_files_of_two_clusters_says_so) {
  engine::Bench bench;
  bench.transport.otherwise = Absent{};
  fill(bench, "n1", false);
  fill(bench, "n2", true);
  for (const auto& [host, cluster] : {std::pair{"n1", "1111"}, {"n2", "2222"}}) {
    DatabaseFileSeen file;
    file.clustered = true;
    file.cluster_id = cluster;
    bench.transport.answers[{host, DatabaseFileLook{Database::northbound}}] = Seen{file};
  }
  const Status status = read_status(engine::centrals(2), bench.seams, bench.limits);
  EXPECT_EQ(status.databases[0].problem, "the members belong to 2 separate clusters: 1111 on n1; 2222 on n2");
  EXPECT_FALSE(status.healthy());
}

TEST(Status, what_maintenance_has_stopped_is_well) {
  engine::Bench bench;
  bench.transport.otherwise = Absent{};
  fill(bench, "n1", false);
  fill(bench, "n2", true);
  UnitSeen stopped;
  stopped.active_state = "inactive";
  for (const char* unit : {"ovn-northd.service", "ovn-controller.service"})
    bench.transport.answers[{"n1", UnitLook{unit}}] = Seen{stopped};
  RunInput desired = engine::centrals(2);
  desired.nodes.at("n1").state = "maintenance";
  Status status = read_status(desired, bench.seams, bench.limits);
  EXPECT_TRUE(status.nodes[0].maintenance);
  EXPECT_FALSE(status.nodes[1].maintenance);
  EXPECT_EQ(status.nodes[0].services[0].state, "maintenance");
  EXPECT_EQ(status.nodes[0].services[1].state, "maintenance");
  EXPECT_EQ(status.nodes[0].services[2].state, "running");
  UnitSeen active;
  active.active_state = "active";
  bench.transport.answers[{"n1", UnitLook{"ovn-northd.service"}}] = Seen{active};
  status = read_status(desired, bench.seams, bench.limits);
  EXPECT_EQ(status.nodes[0].services[0].state, "degraded (ovn-northd running)");
}

TEST(Status, shows_the_nodes_that_the_file_no_longer_has) {
  engine::Bench bench;
  bench.transport.otherwise = Absent{};
  for (const char* node : {"n1", "n2"}) fill(bench, node, node == std::string("n1"));
  ovsdb::Table rows;
  rows[Uuid{}] = {{"external_ids", ovsdb::Value::string_map(
                                       {{"kiln-node-n1", "192.0.2.11"}, {"kiln-node-n2", "192.0.2.12"}})}};
  bench.transport.answers[{"n1", resources::roster_look()}] = Seen{RowsSeen(rows)};
  RunInput desired = engine::centrals(1);
  bench.seams.history.way_to_former = [](const std::string&, const std::string&) {
    return std::optional(SshSpec{});
  };
  const Status status = read_status(desired, bench.seams, bench.limits);
  ASSERT_EQ(status.nodes.size(), 2U);
  EXPECT_FALSE(status.nodes[0].former);
  EXPECT_TRUE(status.nodes[1].former);
  EXPECT_EQ(status.nodes[1].services[0].state, "running") << "and that is what is not wanted";
  EXPECT_FALSE(status.nodes[1].services[0].wanted);
  EXPECT_FALSE(status.healthy());
}

TEST(Status, a_member_at_no_node_is_told_of_its_database) {
  engine::Bench bench;
  bench.transport.otherwise = Absent{};
  fill(bench, "n1", true);
  RaftSeen leader;
  leader.server_id = "5d1a";
  leader.address = "ssl:192.0.2.11:6643";
  leader.role = "leader";
  leader.leader = "self";
  leader.status = "cluster member";
  leader.servers = {{"5d1a", "ssl:192.0.2.11:6643", true, {}, {}},
                    {"ffff", "ssl:192.0.2.99:6643", false, 7, 100}};
  bench.transport.answers[{"n1", RaftLook{Database::northbound}}] = Seen{leader};
  const Status status = read_status(engine::centrals(1), bench.seams, bench.limits);
  EXPECT_EQ(status.databases[0].problem,
            "1 other member matches no node in the configuration: ssl:192.0.2.99:6643");
  EXPECT_EQ(status.databases[1].problem, "");
}

TEST(Status, a_node_that_does_not_answer_is_said_to_be_unknown) {
  engine::Bench bench;
  const Status status = read_status(engine::centrals(1), bench.seams, bench.limits);
  EXPECT_FALSE(status.nodes[0].reachable);
  EXPECT_EQ(status.nodes[0].problem, "does not answer");
  EXPECT_EQ(status.databases[0].members[0].role, "unknown");
  EXPECT_EQ(status.databases[0].problem, "no member reports that it is the leader");
  EXPECT_EQ(status.certificates[1].problem, "could not be read: does not answer");
  EXPECT_FALSE(status.healthy());
}

TEST(Pending, is_the_last_word_of_doctor) {
  EXPECT_EQ(judge_plan({}).verdict(), Health::pass);
  EXPECT_EQ(judge_plan({.changes = {"a"}, .unknown = {}, .errors = {}}).verdict(), Health::warn);
  EXPECT_EQ(judge_plan({.changes = {"a"}, .unknown = {"b: why"}, .errors = {}}).verdict(), Health::unknown);
  const Examination found = judge_plan({.changes = {"a"}, .unknown = {"b: why"}, .errors = {"no"}});
  EXPECT_EQ(found.verdict(), Health::fail);
  EXPECT_EQ(found.findings.size(), 3U);
  EXPECT_EQ(found.findings.back().fix, "run `kiln plan` to see why each change is deferred");
  engine::Bench bench;
  bench.transport.otherwise = Absent{};
  EXPECT_EQ(examine(engine::centrals(1), bench.seams, bench.limits).checks.back().check, "plan");
  const auto is_healthy = [](Status status) {
    add_own_findings(status);
    return status.healthy();
  };
  Status status;
  EXPECT_TRUE(is_healthy(status));
  status.pending.changes = {"a"};
  EXPECT_FALSE(is_healthy(status));
  status.pending.changes.clear();
  status.chassis = {{.name = "n1", .node = "n1", .hostname = {}, .encaps = {}, .ports = 0}};
  EXPECT_TRUE(is_healthy(status));
  status.chassis[0].node = "";  // a stranger's, to which every other keeps a tunnel
  EXPECT_FALSE(is_healthy(status));
}

/// The subjects and evidence of the findings of that severity, when the hosts are as in the ward.
std::set<std::string> in_status(const Ward& ward, Health severity) {
  engine::Bench bench;
  bench.transport.otherwise = Absent{};
  for (const auto& [probe, fact] : ward.facts.all()) bench.transport.answers[probe] = fact;
  std::set<std::string> texts;
  for (const Finding& finding : read_status(ward.desired, bench.seams, bench.limits).findings)
    if (finding.severity == severity) texts.insert(finding.subject + ": " + finding.evidence);
  EXPECT_TRUE(bench.transport.acted.empty());
  return texts;
}

TEST(Status, fails_where_doctor_fails_and_only_warns_where_doctor_warns) {
  const std::string twice =
      "port p-n1: it is the iface-id of w-n1 on n1 and tap0 on n2: they compete for the port";
  Ward ward;
  const std::set<std::string> before = in_status(ward, Health::fail);
  ward.edit_rows("n2", Database::open_vswitch, "Interface", [](ovsdb::Table& rows) {
    rows[numbered(3)] = {{"name", "tap0"},
                         {"external_ids", ovsdb::Value::string_map({{"iface-id", "p-n1"}})}};
  });
  std::set<std::string> expected = before;
  EXPECT_TRUE(expected.insert(twice).second);
  EXPECT_EQ(in_status(ward, Health::fail), expected);

  ward = Ward();
  ward.see("n2", FileLook{"/etc/default/openvswitch-switch"},
           FileSeen{.content = "OVS_CTL_OPTS=--delete-bridges\n", .owner = {}, .group = {}});
  EXPECT_EQ(in_status(ward, Health::fail), before);
  EXPECT_TRUE(std::ranges::any_of(in_status(ward, Health::warn), [](const std::string& text) {
    return text.contains("has --delete-bridges");
  }));
}

}  // namespace
}  // namespace kiln::doctor

#include "doctor/doctor.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "doctor/doctor_for_test.h"
#include "engine/fakes_for_test.h"
#include "health/works.h"
#include "resources/daemon_status.h"
#include "resources/host/authority.h"
#include "resources/host/mark.h"
#include "resources/nb/roster.h"
#include "resources/paths.h"

namespace kiln::doctor::doctor_test {
namespace {

using Slugs = std::vector<std::string>;
constexpr Database kNb = Database::northbound;
constexpr Database kSb = Database::southbound;
constexpr Database kOvs = Database::open_vswitch;

constexpr std::size_t kChecksOfWard = 21;  ///< the others do not apply to it

TEST(Doctor, all_is_well) {
  const Ward ward;
  EXPECT_EQ(ward.not_passed(), Slugs{});
  EXPECT_EQ(ward.all().checks.size(), kChecksOfWard);
  EXPECT_EQ(ward.check("quorum"),
            "PASS: OVN_Northbound: 3 members, leader n1; OVN_Southbound: 3 members, leader n1");
  EXPECT_EQ(ward.check("stale-chassis"), "PASS: 3 chassis, all in the configuration");
  EXPECT_EQ(ward.check("versions"),
            "PASS: OVN 25.03.0, Open vSwitch 3.5.0 installed and running on all nodes");
  EXPECT_EQ(ward.check("mtu"), "PASS: tunnels carry packets of up to 1442 bytes; workloads send up to 1400");
  EXPECT_EQ(ward.check("certificates"), "PASS: the next certificate expires in 365 days");
  EXPECT_EQ(ward.check("disk"), "PASS: at least 10240 MiB are free for each database");
}

TEST(Doctor, a_host_that_does_not_answer_is_unknown_once_and_the_others_are_judged) {
  Ward ward;
  ward.hide("n3");
  EXPECT_EQ(ward.not_passed(), Slugs{"hosts"});
  EXPECT_EQ(ward.check("hosts"), "UNKNOWN n3: n3 does not answer\n");
  EXPECT_EQ(ward.all().verdict(), Health::unknown);
  Slugs not_of_hosts;  // checks of the southbound's rows alone
  for (const Examination& check : ward.all().checks)
    if (check.unseen != std::vector<HostName>{"n3"}) not_of_hosts.push_back(check.check);
  EXPECT_EQ(not_of_hosts, (Slugs{"hosts", "stale-chassis", "duplicate-chassis"}));
  ward.lack("n2", UnitLook{"ovn-northd.service"});
  EXPECT_EQ(ward.check("units"), "FAIL n2: ovn-northd.service is not installed\n");
}

// Who has judged nobody has found nobody well.
TEST(Doctor, a_check_that_saw_no_host_is_unknown) {
  Ward ward;
  for (const char* node : {"n2", "n3"}) ward.desired.nodes.at(node).services = {"chassis", "switch"};
  ward.hide("n1");
  EXPECT_EQ(ward.check("disk"), "UNKNOWN n1: n1 does not answer\n");
  EXPECT_EQ(ward.check("mtu").substr(0, 5), "PASS:");
}

TEST(DoctorMembers, one_whose_host_does_not_answer_is_what_the_leader_says_of_it) {
  Ward ward;
  ward.hide("n3");
  ward.edit<RaftSeen>("n1", RaftLook{kNb}, [](RaftSeen& raft) { raft.servers[2].last_message_ms = 63'388; });
  EXPECT_EQ(
      ward.check("quorum"),
      "WARN n3: the other members cannot reach it either; members in contact: OVN_Northbound has 2 of 3\n");
}

// With n3 off and the server on n2 frozen the database is lost, whatever those two do not say.
TEST(DoctorMembers, the_last_that_answers_knows_that_the_majority_is_gone) {
  Ward ward;
  ward.hide("n3");
  ward.facts.set({"n2", RaftLook{kNb}}, Unknown{"no answer within 5 s"});
  ward.edit<RaftSeen>("n1", RaftLook{kNb}, [](RaftSeen& raft) {
    raft.status = "disconnected from the cluster (election timeout)";
    raft.role = "candidate";
    raft.leader = "unknown";
  });
  const std::string found = ward.check("quorum");
  EXPECT_TRUE(found.starts_with("FAIL n1: this member sees no leader of OVN_Northbound (role: candidate)\n"))
      << found;
  EXPECT_NE(found.find("FAIL n2: OVN_Northbound: the database server does not respond"), std::string::npos)
      << found;
  EXPECT_EQ(found.find("UNKNOWN"), std::string::npos) << found;
}

TEST(Doctor, one_look_that_fails_is_named) {
  Ward ward;
  ward.facts.set({"n3", HostLook{}}, Unknown{"ip: command not found"});
  EXPECT_EQ(ward.check("hosts"), "UNKNOWN n3: host: ip: command not found\n");
  ward = Ward();
  const ServedCertificateLook look{"192.0.2.12", 6641};
  ward.facts.set({"n2", look}, Unknown{"no response in time"});
  EXPECT_EQ(ward.check("certificates"),
            "UNKNOWN n2: certificate served at 192.0.2.12:6641: no response in time\n");
}

TEST(Doctor, databases_that_cannot_be_read_are_named) {
  Ward ward;
  ward.hide(kCluster);
  EXPECT_EQ(ward.not_passed(), (Slugs{"stale-chassis", "duplicate-chassis", "inactivity-probes"}));
  EXPECT_EQ(ward.check("stale-chassis"), "UNKNOWN OVN_Southbound: cluster does not answer\n");
}

TEST(Doctor, what_is_stopped_tells_nothing) {
  Ward ward;
  const Facts before = ward.facts;
  for (const auto& [probe, fact] : before.all())
    if (probe.host == "n2" && std::holds_alternative<RowsLook>(probe.look)) ward.lack("n2", probe.look);
  EXPECT_EQ(ward.not_passed(), (Slugs{"endpoints", "inactivity-probes", "iface-ids"}));
  for (const std::string& slug : ward.not_passed())
    EXPECT_EQ(ward.check(slug), "UNKNOWN n2: its Open vSwitch database is not running\n") << slug;
  ward = Ward();
  for (const char* node : {"n1", "n2", "n3"})
    ward.edit<RaftSeen>(node, RaftLook{kNb}, [](RaftSeen& raft) { raft.leader = "unknown"; });
  EXPECT_EQ(ward.not_passed(), (Slugs{"quorum", "stranger-members", "member-addresses"}));
  EXPECT_EQ(ward.check("stranger-members"),
            "UNKNOWN OVN_Northbound: no connected member reports the list of members\n");
}

TEST(Doctor, no_check_passes_where_nothing_is_known) {
  Ward ward;
  for (const char* host : {"n1", "n2", "n3", kCluster, kController}) ward.hide(host);
  EXPECT_EQ(ward.not_passed().size(), kChecksOfWard);
  for (const std::string& slug : ward.not_passed())
    EXPECT_EQ(ward.check(slug).find("FAIL"), std::string::npos) << ward.check(slug);
}

TEST(Doctor, where_nothing_was_ever_applied_nothing_works) {
  engine::Bench bench;
  bench.transport.otherwise = Absent{};
  const Checkup checkup = examine(engine::centrals(3), bench.seams, bench.limits);
  EXPECT_EQ(checkup.verdict(), Health::fail);
  EXPECT_EQ(checkup.checks[2].findings.front(),
            (Finding{.evidence = "no node is running a member of this database",
                     .fix = kApply,
                     .subject = "OVN_Northbound",
                     .slug = "quorum"}));
  EXPECT_EQ(bench.transport.acted, Slugs{});
}

TEST(Doctor, fails_if_only_the_journal_knows_the_members) {
  engine::Bench bench;
  bench.transport.otherwise = Absent{};
  bench.seams.history.members = [] {
    return std::map<Database, std::set<std::string>>{{Database::northbound, {"n9"}}};
  };
  const Checkup checkup = examine(engine::centrals(3), bench.seams, bench.limits);
  ASSERT_EQ(checkup.checks.front().findings.size(), 1U);
  EXPECT_TRUE(checkup.checks.front().findings.front().evidence.contains("the local journal records n9"));
}

// `kiln apply` would refuse the file, and whoever was sent there come back.
TEST(Doctor, where_the_file_does_not_fit_the_hosts_that_comes_before_an_apply) {
  engine::Bench bench;
  bench.transport.otherwise = Absent{};
  HostSeen host;
  host.kernel_datapath = "missing";
  bench.transport.answers[{"n1", HostLook{}}] = Seen{host};
  const Checkup checkup = examine(engine::centrals(1), bench.seams, bench.limits);
  EXPECT_EQ(checkup.checks.back().verdict(), Health::fail);
  EXPECT_EQ(checkup.checks[2].findings.front(),
            (Finding{.evidence = "no node is running a member of this database",
                     .fix = "first fix the findings of the `plan` check, then run `kiln apply`",
                     .subject = "OVN_Northbound",
                     .slug = "quorum"}));
}

TEST(Doctor, a_fix_that_is_a_sentence_about_apply_also_comes_after_the_plan_check) {
  engine::Bench bench;
  bench.transport.otherwise = Absent{};
  HostSeen host;
  host.kernel_datapath = "missing";
  bench.transport.answers[{"n1", HostLook{}}] = Seen{host};
  RaftSeen raft;
  raft.status = "cluster member";
  raft.role = "leader";
  raft.leader = "self";
  raft.servers.push_back({"dead", "ssl:192.0.2.99:6644", false, {}, {}});
  bench.transport.answers[{"n1", RaftLook{kSb}}] = Seen{raft};
  const Checkup checkup = examine(engine::centrals(1), bench.seams, bench.limits);
  const auto check = std::ranges::find(checkup.checks, "stranger-members", &Examination::check);
  ASSERT_NE(check, checkup.checks.end());
  ASSERT_FALSE(check->findings.empty());
  const std::string& fix = check->findings.back().fix;
  EXPECT_TRUE(
      fix.starts_with("first fix the findings of the `plan` check, then run `kiln apply` to remove it"))
      << fix;
}

TEST(DoctorPorts, a_central_that_others_cannot_connect_to) {
  Ward ward;
  for (const char* host : {"n1", "n3"})
    ward.see(host, PortsLook{"192.0.2.12", {6641, 6642, 6643, 6644}},
             TextSeen{"port 6643: connection refused"});
  EXPECT_EQ(ward.not_passed(), Slugs{"ports"});
  EXPECT_EQ(ward.check("ports"),
            "WARN n2: n1 and n3 cannot connect to 192.0.2.12 port 6643: connection refused\n");
  ward.lack("n2", RaftLook{kSb});  // a server that does not run keeps nobody out
  EXPECT_EQ(ward.check("ports").substr(0, 4), "PASS");
}

TEST(Doctor, with_centrals_of_others_only_the_nodes_are_judged) {
  Ward ward;
  ward.desired.cluster.central_ips = {"192.0.2.11", "192.0.2.12", "192.0.2.13"};
  for (auto& [name, node] : ward.desired.nodes) node.services = {"chassis", "switch"};
  for (const Probe& probe : doctor_probes(ward.desired)) EXPECT_NE(probe.host, kCluster);
  std::vector<std::string> slugs;
  for (const Examination& check : ward.all().checks) slugs.push_back(check.check);
  EXPECT_EQ(slugs, (Slugs{"deployment", "hosts", "units", "endpoints", "inactivity-probes", "versions",
                          "iface-ids", "mtu", "certificates", "tls", "works"}));
}

TEST(DoctorMembers, a_member_without_a_leader) {
  Ward ward;
  ward.edit<RaftSeen>("n2", RaftLook{kNb}, [](RaftSeen& raft) { raft.leader = "unknown"; });
  EXPECT_EQ(ward.check("quorum"), "FAIL n2: this member sees no leader of OVN_Northbound (role: follower)\n");
  ward.edit<RaftSeen>("n2", RaftLook{kNb}, [](RaftSeen& raft) {
    raft.status = "disconnected from the cluster (election timeout)";
  });
  EXPECT_EQ(ward.check("quorum"), "FAIL n2: this member sees no leader of OVN_Northbound (role: follower)\n");
}

TEST(DoctorMembers, a_member_that_the_leader_does_not_hear) {
  Ward ward;
  ward.edit<RaftSeen>("n1", RaftLook{kNb}, [](RaftSeen& raft) {
    for (RaftServerSeen& server : raft.servers)
      if (server.address.find(".13:") != std::string::npos) server.last_message_ms = 63'388;
  });
  EXPECT_EQ(ward.check("quorum"),
            "FAIL n3: OVN_Northbound: the leader on n1 has had no reply from this member for 63 s, so it "
            "does not count towards the quorum\n");
  EXPECT_EQ(ward.not_passed(), Slugs{"quorum"});
}

TEST(DoctorMembers, a_server_that_hangs) {
  Ward ward;
  ward.facts.set({"n2", RaftLook{kNb}}, Unknown{"no answer within 5 s"});
  EXPECT_EQ(ward.check("quorum").find("FAIL n2: OVN_Northbound: the database server does not respond"), 0U)
      << ward.check("quorum");
}

TEST(DoctorMembers, two_clusters) {
  Ward ward;
  ward.edit<DatabaseFileSeen>("n2", DatabaseFileLook{kSb},
                              [](DatabaseFileSeen& file) { file.cluster_id = "c2"; });
  EXPECT_EQ(ward.check("quorum"), "FAIL OVN_Southbound: the nodes hold 2 different clusters: c1, c2\n");
}

// What else is seen there, a cluster of its own among it, follows from the address.
TEST(Doctor, a_host_of_another_deployment_is_told_first_and_alone) {
  Ward ward;
  ward.see(
      "n2", FileLook{resources::kMarkPath},
      FileSeen{"# made by kiln for other:mark/n9\nKILN_DEPLOYMENT=00000000-0000-4000-8000-000000000009\n",
               0644,
               {},
               {},
               0});
  for (const Database database : {kNb, kSb})
    ward.edit<DatabaseFileSeen>("n2", DatabaseFileLook{database},
                                [](DatabaseFileSeen& file) { file.cluster_id = "c2"; });
  ward.lack("n2", UnitLook{"ovn-northd.service"});
  EXPECT_EQ(ward.not_passed(), Slugs{"deployment"});
  EXPECT_EQ(ward.check("deployment"),
            "FAIL deployment: the host at 192.0.2.12 belongs to the deployment `other`, not to `edge`; this "
            "is recorded in /etc/kiln/deployment on the host\n");
}

TEST(Doctor, databases_on_no_node_of_the_file_are_told_first) {
  Ward ward;
  EXPECT_EQ(ward.check("deployment").find("FAIL"), std::string::npos);
  for (const char* node : {"n1", "n2", "n3"}) {
    for (const Database database : {kNb, kSb}) ward.lack(node, DatabaseFileLook{database});
    ward.see(node, FileLook{resources::controller_environment_path()},
             FileSeen{resources::file_header("edge", "chassis/n1"), 0644, {}, {}, 0});
  }
  const std::string told = ward.check("deployment");
  EXPECT_EQ(told.find("FAIL deployment: no node in the configuration holds OVN_Northbound or OVN_Southbound, "
                      "but this deployment had databases before: n1 is a chassis of the databases at "
                      "ssl:192.0.2.11:6642"),
            0U)
      << told;
  EXPECT_EQ(ward.all().checks.size(), 1U);
  ward.desired.cluster.name = "other";  // whose chassis it is not
  EXPECT_EQ(ward.check("deployment").find("holds OVN_"), std::string::npos);
}

TEST(DoctorMembers, a_member_at_no_node_of_the_file) {
  Ward ward;
  ward.edit<RaftSeen>("n1", RaftLook{kSb}, [](RaftSeen& raft) {
    raft.servers.push_back({"dead", "ssl:192.0.2.99:6644", false, {}, {}});
  });
  EXPECT_EQ(ward.not_passed(), Slugs{"stranger-members"});
  EXPECT_EQ(ward.check("stranger-members"),
            "FAIL OVN_Southbound: server dead at ssl:192.0.2.99:6644 is a member, but matches no node in the "
            "configuration; it counts towards the quorum\n");
  EXPECT_EQ(ward.all().checks[3].findings[0].fix,
            "run `kiln apply` to remove it if the cluster has a majority; if the majority is permanently "
            "lost, run `kiln recover --db sb --forget dead`. If its node was deleted from the configuration "
            "by mistake, add it back first");
}

TEST(DoctorMembers, servers_of_no_node_that_went_away_with_the_majority) {
  Ward ward;
  for (const char* node : {"n1", "n2", "n3"})
    ward.edit<RaftSeen>(node, RaftLook{kSb}, [](RaftSeen& raft) {
      raft.status = "disconnected from the cluster (election timeout)";
      raft.role = "candidate";
      raft.leader = "unknown";
      raft.servers.push_back({"dead", "ssl:192.0.2.99:6644", false, {}, {}});
    });
  EXPECT_EQ(ward.check("stranger-members"),
            "FAIL OVN_Southbound: server dead at ssl:192.0.2.99:6644 is a member, but matches no node in the "
            "configuration; it counts towards the quorum\n");
}

TEST(DoctorMembers, a_node_that_is_dead_and_still_a_member) {
  Ward ward;
  ward.desired.dead["n9"].name = "n9";
  ward.desired.dead["n9"].address = "192.0.2.19";
  ward.edit<RaftSeen>("n1", RaftLook{kNb}, [](RaftSeen& raft) {
    raft.servers.push_back({"dead", "ssl:192.0.2.19:6643", false, {}, {}});
  });
  EXPECT_EQ(ward.check("stranger-members"),
            "WARN n9: it is marked as dead, but is still a member of OVN_Northbound\n");
}

TEST(DoctorMembers, a_member_that_joins_is_stuck_after_a_minute) {
  Ward ward;
  ward.edit<RaftSeen>("n3", RaftLook{kNb}, [](RaftSeen& raft) { raft.status = "joining cluster"; });
  EXPECT_EQ(
      ward.check("joining-members"),
      "FAIL n3: its member of OVN_Northbound is joining cluster; its server has been running for 900 s\n");
  EXPECT_EQ(ward.not_passed(), Slugs{"joining-members"});
  ward.edit<UnitSeen>("n3", UnitLook{"ovn-ovsdb-server-nb.service"},
                      [](UnitSeen& unit) { unit.active_since_us = 990'000'000; });
  EXPECT_EQ(
      ward.check("joining-members"),
      "WARN n3: its member of OVN_Northbound is joining cluster; its server has been running for 10 s\n");
  ward.lack("n3", FileLook{"/proc/uptime"});
  EXPECT_EQ(ward.check("joining-members"), "WARN n3: its member of OVN_Northbound is joining cluster\n");
}

TEST(DoctorMembers, two_members_with_one_address) {
  Ward ward;
  ward.edit<RaftSeen>("n1", RaftLook{kNb}, [](RaftSeen& raft) {
    raft.servers.push_back({"bb03", "ssl:192.0.2.13:6643", false, {}, {}});
  });
  EXPECT_EQ(ward.not_passed(), Slugs{"member-addresses"});
  EXPECT_EQ(ward.check("member-addresses"),
            "FAIL OVN_Northbound: servers aa03, bb03 are all listed at ssl:192.0.2.13:6643: only one can run "
            "there, but all count towards the quorum\n");
  EXPECT_EQ(ward.all().checks[5].findings[0].fix,
            "on n1: `ovn-appctl -t /run/ovn/ovnnb_db.ctl cluster/kick OVN_Northbound bb03`");
}

TEST(DoctorMembers, a_file_of_a_server_that_was_let_go) {
  Ward ward;
  ward.edit<DatabaseFileSeen>("n3", DatabaseFileLook{kNb},
                              [](DatabaseFileSeen& file) { file.server_id = "ffff-0000"; });
  EXPECT_TRUE(ward.check("member-addresses")
                  .starts_with("FAIL n3: its database file for OVN_Northbound belongs to a server"))
      << ward.check("member-addresses");
}

TEST(DoctorMembers, a_file_that_its_server_refuses) {
  Ward ward;
  ward.lack("n3", RaftLook{kNb});
  ward.edit<DatabaseFileSeen>("n3", DatabaseFileLook{kNb},
                              [](DatabaseFileSeen& file) { file.refused = "record 41"; });
  EXPECT_TRUE(ward.check("quorum").starts_with(
      "FAIL n3: ovsdb-server rejects its database file for OVN_Northbound: record 41"))
      << ward.check("quorum");
  EXPECT_EQ(ward.check("member-addresses").find("n3"), std::string::npos) << ward.check("member-addresses");
}

void add_chassis(Ward& ward, const char* host, const char* ip) {
  ovsdb::Table chassis = ward.rows_of(kCluster, kSb, "Chassis")->rows();
  chassis[numbered(9)] = {{"name", "old"}, {"hostname", host}, {"encaps", numbered(19)}};
  ward.see_rows(kCluster, kSb, "Chassis", chassis);
  ovsdb::Table encaps = ward.rows_of(kCluster, kSb, "Encap")->rows();
  encaps[numbered(19)] = {{"chassis_name", "old"}, {"ip", ip}, {"type", "geneve"}};
  ward.see_rows(kCluster, kSb, "Encap", encaps);
}

TEST(DoctorChassis, one_that_matches_no_node) {
  Ward ward;
  add_chassis(ward, "old-host", "192.0.2.99");
  EXPECT_EQ(ward.not_passed(), Slugs{"stale-chassis"});
  EXPECT_EQ(ward.check("stale-chassis"),
            "WARN chassis old: its row in OVN_Southbound matches no node in the configuration (host name "
            "old-host); every other chassis keeps a tunnel to it\n");
}

TEST(DoctorChassis, one_of_a_node_that_has_yet_to_leave) {
  Ward ward;
  add_chassis(ward, "old-host", "192.0.2.99");
  ward.edit<RowsSeen>(kCluster, resources::roster_look(), [](RowsSeen& seen) {
    ovsdb::Table rows = seen.rows();
    rows.begin()->second["external_ids"] = ovsdb::Value::string_map({{"kiln-node-old", "192.0.2.99"}});
    seen = RowsSeen(rows);
  });
  EXPECT_EQ(ward.check("stale-chassis"),
            "WARN chassis old: its node is no longer in the configuration, but is still deployed\n");
}

TEST(DoctorChassis, one_that_has_a_nodes_address_or_host_name) {
  Ward ward;
  add_chassis(ward, "n2", "192.0.2.99");
  EXPECT_EQ(ward.check("stale-chassis"),
            "FAIL chassis old: its row in OVN_Southbound matches no node in the configuration (host name "
            "n2), and it uses n2's host name\n");
  EXPECT_TRUE(
      ward.check("duplicate-chassis").starts_with("WARN chassis n2, old: they share the host name n2"))
      << ward.check("duplicate-chassis");
  Ward same_address;
  add_chassis(same_address, "old-host", "192.0.2.12");
  EXPECT_EQ(same_address.check("duplicate-chassis"),
            "FAIL chassis n2, old: they share the encap address 192.0.2.12: tunnels to it reach only one of "
            "them\n");
}

TEST(DoctorChassis, one_that_is_not_registered_and_one_that_should_no_longer_be) {
  Ward ward;
  ward.edit_rows(kCluster, kSb, "Chassis", [](ovsdb::Table& rows) { rows.erase(numbered(2)); });
  EXPECT_EQ(ward.check("stale-chassis"),
            "FAIL n2: it is not registered as a chassis in OVN_Southbound\n"
            "WARN chassis n2: its Chassis_Private row has no matching Chassis row\n");
  Ward no_longer;
  no_longer.desired.nodes.at("n3").services = {"central", "switch"};
  EXPECT_EQ(no_longer.check("stale-chassis"),
            "WARN chassis n3: this node is no longer a chassis in the configuration, but its Chassis row "
            "still exists\n");
}

TEST(DoctorChassis, one_that_has_not_followed_for_a_minute) {
  Ward ward;
  ward.edit_rows(kCluster, kSb, "SB_Global", [](ovsdb::Table& rows) { rows[numbered(1)]["nb_cfg"] = 7; });
  ward.edit_rows(kCluster, kSb, "Chassis_Private", [](ovsdb::Table& rows) {
    rows[numbered(21)]["nb_cfg"] = 7;
    rows[numbered(22)]["nb_cfg"] = 7;
    rows[numbered(23)]["nb_cfg"] = 5;
  });
  ward.edit_rows(kCluster, kNb, "NB_Global", [](ovsdb::Table& rows) {
    rows[numbered(1)]["sb_cfg_timestamp"] = std::int64_t{1767323045000 - 90000};
  });
  EXPECT_EQ(ward.check("stale-chassis"),
            "WARN chassis n3: it has processed nb_cfg 5, but nb_cfg 7 was requested 90 s ago: its flows may "
            "be out of date\n");
  ward.edit_rows(kCluster, kNb, "NB_Global", [](ovsdb::Table& rows) {
    rows[numbered(1)]["sb_cfg_timestamp"] = std::int64_t{1767323045000 - 1000};
  });
  EXPECT_EQ(ward.check("stale-chassis"), "PASS: 3 chassis, all in the configuration");
}

TEST(DoctorUnits, stopped_failed_masked_and_gone) {
  Ward ward;
  const UnitLook northd{"ovn-northd.service"};
  ward.see("n2", resources::northd_status_look(), TextSeen{"Status: active"});
  ward.edit<UnitSeen>("n1", northd, [](UnitSeen& unit) {
    unit.active_state = "failed";
    unit.sub_state = "failed";
  });
  EXPECT_EQ(ward.not_passed(), Slugs{"units"});
  EXPECT_EQ(ward.check("units"), "FAIL n1: ovn-northd.service is failed\n");
  ward.edit<UnitSeen>("n1", northd, [](UnitSeen& unit) { unit.load_state = "masked"; });
  EXPECT_EQ(ward.check("units"), "FAIL n1: ovn-northd.service is masked\n");
  ward.lack("n1", northd);
  EXPECT_EQ(ward.check("units"), "FAIL n1: ovn-northd.service is not installed\n");
}

TEST(DoctorUnits, a_northd_that_waits_for_the_databases_is_no_failure) {
  Ward ward;
  ward.see("n2", resources::northd_status_look(), TextSeen{"Status: active"});
  ward.edit<UnitSeen>("n1", UnitLook{"ovn-northd.service"}, [](UnitSeen& unit) {
    unit.active_state = "inactive";
    unit.load_state = "masked";
  });
  DatabaseSeen served;
  served.schema_version = "7.11.0";
  ward.see("n1", DatabaseLook{Database::northbound}, served);
  ReleaseSeen release;
  release.schemas = {{Database::northbound, "7.18.0"}};
  ward.see("n1", ReleaseLook{}, release);
  EXPECT_EQ(ward.check("units"),
            "WARN n1: ovn-northd.service starts after the databases are converted; until then other nodes "
            "write to them\n");
}

TEST(DoctorUnits, options_that_undo_what_kiln_made) {
  Ward ward;
  const auto with = [&](const std::string& content) {
    ward.see("n2", FileLook{"/etc/default/openvswitch-switch"},
             FileSeen{.content = content, .owner = {}, .group = {}});
    return ward.check("units");
  };
  const std::string well = Ward().check("units");
  EXPECT_EQ(with("# OVS_CTL_OPTS=\"--delete-bridges\"\nOVS_CTL_OPTS='--ovs-user=root --system-id=n2'\n"),
            well);
  EXPECT_EQ(with("OVS_CTL_OPTS=\"--ovs-user=root --delete-bridges\"\n"),
            "WARN n2: /etc/default/openvswitch-switch has --delete-bridges: each start of Open vSwitch "
            "deletes all bridges, with their ports and workloads\n");
  EXPECT_EQ(with("OVS_CTL_OPTS=--system-id=random"),
            "WARN n2: /etc/default/openvswitch-switch has --system-id=random: each start of Open vSwitch "
            "overwrites the system-id, which renames the chassis\n");
}

TEST(DoctorUnits, a_workloads_unit_counts_too) {
  Ward ward;
  ward.edit<UnitSeen>("n1", UnitLook{"kiln-workload-vm1.service"},
                      [](UnitSeen& unit) { unit.active_state = "inactive"; });
  EXPECT_EQ(ward.check("units"), "FAIL n1: kiln-workload-vm1.service is inactive (running)\n");
}

TEST(DoctorUnits, what_runs_and_is_not_wanted) {
  Ward ward;
  ward.desired.nodes.at("n3").services = {"central"};
  EXPECT_EQ(ward.check("units"),
            "WARN n3: ovn-controller.service is running, but the configuration does not give this node the "
            "chassis service\n");
  ward.see("n3", FileLook{resources::kSwitchMarkPath}, FileSeen{});
  EXPECT_NE(ward.check("units").find("WARN n3: ovs-vswitchd.service is running, but the configuration does "
                                     "not give this node the switch service\n"),
            std::string::npos);
}

TEST(DoctorEndpoints, of_a_running_northd) {
  Ward ward;
  const UnitLook northd{"ovn-northd.service"};
  ward.edit<UnitSeen>("n2", northd, [](UnitSeen& unit) {
    unit.command_line[1] = "--ovnnb-db=ssl:192.0.2.13:6641,ssl:192.0.2.12:6641,ssl:192.0.2.11:6641";
  });
  EXPECT_EQ(ward.not_passed(), Slugs{});  // in another order
  ward.edit<UnitSeen>("n2", northd,
                      [](UnitSeen& unit) { unit.command_line[1] = "--ovnnb-db=ssl:192.0.2.11:6641"; });
  EXPECT_EQ(ward.not_passed(), Slugs{"endpoints"});
  EXPECT_EQ(ward.check("endpoints"),
            "WARN n2: --ovnnb-db of the running ovn-northd is ssl:192.0.2.11:6641; the deployment has "
            "ssl:192.0.2.11:6641,ssl:192.0.2.12:6641,ssl:192.0.2.13:6641\n");
  ward.edit<UnitSeen>("n2", northd,
                      [](UnitSeen& unit) { unit.command_line[1] = "--ovnnb-db=ssl:192.0.2.99:6641"; });
  EXPECT_TRUE(ward.check("endpoints").starts_with("FAIL n2: ")) << ward.check("endpoints");
}

TEST(DoctorEndpoints, of_a_controller) {
  Ward ward;
  ward.edit_rows("n1", kOvs, "Open_vSwitch", [](ovsdb::Table& rows) { rows[numbered(1)] = {}; });
  EXPECT_EQ(ward.check("endpoints"),
            "FAIL n1: ovn-remote of ovn-controller is empty; the deployment has "
            "ssl:192.0.2.11:6642,ssl:192.0.2.12:6642,ssl:192.0.2.13:6642\n");
}

TEST(DoctorProbes, of_zero_in_each_of_three_places) {
  Ward connection;
  connection.edit_rows(kCluster, kSb, "Connection",
                       [](ovsdb::Table& rows) { rows[numbered(1)]["inactivity_probe"] = 0; });
  EXPECT_EQ(connection.check("inactivity-probes"),
            "WARN OVN_Southbound: inactivity_probe of connection pssl:6642:[::] is 0, so dead connections "
            "are never closed\n");
  Ward northd;
  northd.edit_rows(kCluster, kNb, "NB_Global", [](ovsdb::Table& rows) {
    rows[numbered(1)]["options"] = ovsdb::Value::string_map({{"northd_probe_interval", "0"}});
  });
  EXPECT_TRUE(northd.check("inactivity-probes")
                  .starts_with("WARN OVN_Northbound: NB_Global options:northd_probe_interval is 0"));
  Ward controller;
  controller.edit_rows("n2", kOvs, "Open_vSwitch", [](ovsdb::Table& rows) {
    auto ids = column(rows[numbered(1)], "external_ids").as_string_map();
    ids["ovn-remote-probe-interval"] = "0";
    rows[numbered(1)]["external_ids"] = ovsdb::Value::string_map(ids);
  });
  EXPECT_TRUE(controller.check("inactivity-probes")
                  .starts_with("WARN n2: external_ids:ovn-remote-probe-interval is 0"));
  EXPECT_EQ(controller.not_passed(), Slugs{"inactivity-probes"});
}

TEST(DoctorVersions, mixed_and_older_than_what_is_installed) {
  Ward mixed;
  mixed.see("n3", PackageLook{"openvswitch-switch"}, PackageSeen{"3.5.1-2"});
  EXPECT_TRUE(mixed.check("versions").starts_with("WARN Open vSwitch: 3.5.0 on n1, n2; 3.5.1 on n3\n"))
      << mixed.check("versions");
  Ward older;
  older.see("n1", AppctlLook{"ovn-northd", "version"},
            TextSeen{"ovn-northd 24.09.1\nOpen vSwitch Library 3.5.0"});
  EXPECT_EQ(older.check("versions"),
            "WARN n1: ovn-northd.service is running version 24.09.1, but 25.03.0 is installed\n");
  older.see("n1", AppctlLook{"ovn-northd", "version"}, TextSeen{"?"});
  EXPECT_EQ(older.check("versions"), "UNKNOWN n1: ovn-northd.service does not report its version\n");
}

TEST(DoctorVersions, no_held_northd_is_to_be_started_anew_before_the_databases_are_converted) {
  Ward ward;
  const auto mend = [&] {
    for (const Examination& check : ward.all().checks)
      if (check.check == "versions" && !check.findings.empty()) return check.findings.front().fix;
    return std::string();
  };
  ward.see("n1", AppctlLook{"ovn-northd", "version"}, TextSeen{"ovn-northd 24.09.1"});
  EXPECT_EQ(mend(), "`kiln apply`");
  ward.edit<UnitSeen>("n1", UnitLook{"ovn-northd.service"},
                      [](UnitSeen& unit) { unit.file_state = "masked"; });
  EXPECT_TRUE(mend().starts_with("leave it running")) << mend();
}

TEST(DoctorVersions, an_untested_system_is_a_note_and_an_old_netavark_a_warning) {
  Ward ward;
  ward.edit<HostSeen>("n2", HostLook{}, [](HostSeen& host) {
    host.os_id = "ubuntu";
    host.os_codename = "resolute";
  });
  EXPECT_EQ(ward.not_passed(), Slugs{});
  const Checkup checkup = ward.all();
  const auto versions = std::ranges::find(checkup.checks, "versions", &Examination::check);
  ASSERT_EQ(versions->notes.size(), 1U);
  EXPECT_TRUE(versions->notes.front().contains("Ubuntu resolute (on n2)"));
  ward.desired.nodes.at("n2").podman.networks = {"web"};
  ward.see("n2", PackageLook{"netavark"}, PackageSeen{"1.4.0-3"});
  EXPECT_TRUE(ward.check("versions").starts_with("WARN n2: n2 has netavark 1.4.0, but containers need 1.6"));
}

TEST(DoctorVersions, tells_who_lets_apt_upgrade_by_itself) {
  Ward ward;
  ward.see("n2", UnattendedLook{}, TextSeen{"openvswitch-common ovn-common\n"});
  EXPECT_EQ(ward.check("versions"),
            "WARN n2: unattended-upgrades may upgrade openvswitch-common ovn-common at any time, which "
            "causes packet loss during the installation\n");
}

TEST(DoctorIfaceIds, of_two_hosts_and_of_two_interfaces) {
  Ward ward;
  const auto take = [](ovsdb::Table& rows) {
    rows[numbered(3)] = {{"name", "tap0"},
                         {"external_ids", ovsdb::Value::string_map({{"iface-id", "p-n1"}})}};
  };
  ward.edit_rows("n2", kOvs, "Interface", take);
  EXPECT_EQ(ward.not_passed(), Slugs{"iface-ids"});
  EXPECT_EQ(ward.check("iface-ids"),
            "FAIL port p-n1: it is the iface-id of w-n1 on n1 and tap0 on n2: they compete for the port\n");
  ward.edit_rows(kCluster, kNb, "Logical_Switch_Port", [](ovsdb::Table& rows) {
    rows[numbered(1)]["options"] = ovsdb::Value::string_map({{"requested-chassis", "n1,n2"}});
  });
  EXPECT_TRUE(ward.check("iface-ids").starts_with("WARN port p-n1: ")) << ward.check("iface-ids");
  Ward one_host;
  one_host.edit_rows("n1", kOvs, "Interface", take);
  EXPECT_TRUE(
      one_host.check("iface-ids").starts_with("FAIL port p-n1: it is the iface-id of tap0 on n1 and w-n1"))
      << one_host.check("iface-ids");
}

TEST(DoctorIfaceIds, one_that_names_no_port_is_a_warning) {
  Ward ward;
  ward.edit_rows(kCluster, kNb, "Logical_Switch_Port",
                 [](ovsdb::Table& rows) { rows[numbered(1)]["name"] = "renamed"; });
  EXPECT_EQ(
      ward.check("iface-ids"),
      "WARN port p-n1: it is the iface-id of w-n1 on n1, but no logical switch port has this name, so the "
      "interface has no network\n");
}

TEST(DoctorMtu, does_not_limit_the_workloads_of_a_single_chassis) {
  Ward ward;
  ward.desired.workloads.begin()->second.mtu = 8000;
  EXPECT_TRUE(ward.check("mtu").starts_with("FAIL"));
  for (const char* name : {"n2", "n3"}) ward.desired.nodes.erase(name);
  EXPECT_TRUE(ward.check("mtu").starts_with("PASS")) << ward.check("mtu");
}

TEST(DoctorMtu, of_the_underlay_below_what_tunnels_need) {
  Ward ward;
  const auto set_mtu = [&](int mtu) {
    ward.edit<HostSeen>("n2", HostLook{}, [mtu](HostSeen& host) { host.links[0].mtu = mtu; });
  };
  set_mtu(1458);
  EXPECT_EQ(ward.check("mtu"), "PASS: tunnels carry packets of up to 1400 bytes; workloads send up to 1400");
  set_mtu(1457);
  EXPECT_EQ(ward.not_passed(), (Slugs{"mtu", "works"}));
  EXPECT_EQ(ward.check("mtu"),
            "FAIL n2: eth0 has an MTU of 1457 and the tunnel overhead is 58 bytes, which leaves 1399; "
            "workload vm1 sends up to 1400, so large packets are lost\n");
}

TEST(DoctorMtu, a_bridge_carries_no_more_than_its_port_and_ipv6_takes_more) {
  Ward ward;
  NodeSpec& node = ward.desired.nodes.at("n2");
  node.encap.ip = "fd00::12";
  node.bridges["br-phys"].name = "br-phys";
  node.bridges["br-phys"].port = "eth1";
  ward.edit<HostSeen>("n2", HostLook{}, [](HostSeen& host) {
    host.links.push_back({"br-phys", "", true, 1500, {"fd00::12/64"}});
    host.links.push_back({"eth1", "", true, 1477, {}});
  });
  EXPECT_TRUE(ward.check("mtu").starts_with(
      "FAIL n2: eth1 has an MTU of 1477 and the tunnel overhead is 78 bytes, which leaves 1399;"))
      << ward.check("mtu");
  ward.desired.nodes.at("n2").encap.types = {"vxlan"};
  EXPECT_TRUE(ward.check("mtu").starts_with("PASS: tunnels carry packets of up to 1407 bytes"));
  ward.desired.nodes.at("n2").encap.ip = "192.0.2.77";
  EXPECT_EQ(ward.check("mtu"), "FAIL n2: no link has the encap address 192.0.2.77\n");
}

TEST(DoctorMtu, of_a_link_that_is_down_tells_nothing) {
  Ward ward;
  NodeSpec& node = ward.desired.nodes.at("n2");
  node.bridges["br-phys"].name = "br-phys";
  node.bridges["br-phys"].port = "eth1";
  ward.edit<HostSeen>("n2", HostLook{}, [&](HostSeen& host) {
    host.links = {{"br-phys", "", true, 1500, {node.address + "/24"}}, {"eth1", "", false, 9000, {}}};
  });
  EXPECT_EQ(ward.check("mtu"), "UNKNOWN n2: eth1 is down, so its MTU cannot be checked\n");
  ward.edit<HostSeen>("n2", HostLook{}, [](HostSeen& host) { host.links[0].up = false; });
  EXPECT_EQ(ward.check("mtu"), "UNKNOWN n2: br-phys is down, so its MTU cannot be checked\n");
}

TEST(DoctorMtu, other_links_of_a_namespace_do_not_count) {
  Ward ward;
  ward.see("n1", NamespaceLook{"vm1"},
           NamespaceSeen{{{"docker0", "", true, 1500, {}}, {"eth0", "", true, 1400, {}}}});
  EXPECT_TRUE(ward.check("mtu").starts_with("PASS")) << ward.check("mtu");
}

TEST(DoctorMtu, what_a_namespace_has_counts_more_than_the_file) {
  Ward ward;
  ward.see("n1", NamespaceLook{"vm1"},
           NamespaceSeen{{{"lo", "", true, 65536, {}}, {"eth0", "", true, 1500, {}}}});
  EXPECT_NE(ward.check("mtu").find("workload vm1 sends up to 1500"), std::string::npos) << ward.check("mtu");
}

TEST(DoctorCertificates, due_and_expired) {
  Ward ward;
  ward.now += std::chrono::days(300);
  EXPECT_TRUE(
      ward.check("certificates")
          .starts_with(
              "WARN n1: the certificate of ovn-northbound expires in 65 days and is due for renewal\n"))
      << ward.check("certificates");
  EXPECT_EQ(ward.not_passed(), Slugs{"certificates"});
  ward.now += std::chrono::days(70);
  EXPECT_TRUE(
      ward.check("certificates").starts_with("FAIL n1: the certificate of ovn-northbound expired 5 days"))
      << ward.check("certificates");
}

TEST(DoctorCertificates, served_is_not_what_is_in_the_file) {
  Ward ward;
  const std::string old = certificate_for("old", 30, ward.now - std::chrono::days(25));
  ward.see("n2", ServedCertificateLook{"192.0.2.12", 6642}, CertificateSeen{old});
  const std::string found = ward.check("certificates");
  EXPECT_TRUE(found.starts_with("WARN n2: the certificate served at ssl:192.0.2.12:6642 expires in 5 days"))
      << found;
  EXPECT_NE(found.find("WARN n2: the certificate served at ssl:192.0.2.12:6642 differs from the one on disk"),
            std::string::npos)
      << found;
  ward.lack("n2", ServedCertificateLook{"192.0.2.12", 6642});
  EXPECT_EQ(ward.check("certificates"), "FAIL n2: ssl:192.0.2.12:6642: no response\n");
}

TEST(DoctorCertificates, missing_unreadable_and_an_authority_that_ends_before_its_leaves) {
  Ward ward;
  ward.lack("n1", FileLook{resources::certificate_path("ovn-northd")});
  ward.see("n2", FileLook{resources::certificate_path("ovn-northd")}, FileSeen{});
  const std::string found = ward.check("certificates");
  EXPECT_TRUE(
      found.starts_with("FAIL n1: /etc/kiln/pki/ovn-northd/cert.pem does not exist\n"
                        "FAIL n2: /etc/kiln/pki/ovn-northd/cert.pem: "))
      << found;
  Ward old;
  old.see(kController, resources::authority_look(old.desired.ca),
          FileSeen{.content = certificate_for("short", 100, old.now), .owner = {}, .group = {}});
  EXPECT_EQ(old.check("certificates"),
            "WARN controller: the CA expires in 100 days, which is less than the lifetime of new "
            "certificates (365 days)\n");
}

TEST(DoctorDisk, a_file_that_its_server_could_not_write_is_checked) {
  Ward ward;
  const DatabaseCheckLook look{kSb};
  ward.see("n2", look, TextSeen{"a line of the log\n\n"});
  EXPECT_EQ(ward.check("database-files"), "PASS: the database files show no damage from write errors");
  ward.see("n2", look, TextSeen{"a line of the log\nrecord 6 advances commit index to 45\n"});
  EXPECT_EQ(ward.not_passed(), Slugs{"database-files"});
  EXPECT_EQ(ward.check("database-files"),
            "WARN n2: `ovsdb-tool check-cluster` reports for a copy of /var/lib/ovn/ovnsb_db.db: record 6 "
            "advances commit index to 45; the server logged: a line of the log\n");
  ward.facts.set({"n2", look}, Unknown{"/var/tmp has no room"});
  EXPECT_EQ(ward.check("database-files"),
            "UNKNOWN n2: check of /var/lib/ovn/ovnsb_db.db: /var/tmp has no room\n");
}

TEST(DoctorDisk, fails_if_no_file_can_be_created) {
  Ward ward;
  ward.edit<HostSeen>("n2", HostLook{}, [](HostSeen& host) { host.has_free_inodes = false; });
  EXPECT_EQ(ward.check("disk"),
            "FAIL n2: no file can be created in /var/lib/ovn, which has no free inodes\n");
  ward.edit<HostSeen>("n2", HostLook{}, [](HostSeen& host) { host.is_writable = false; });
  EXPECT_EQ(ward.check("disk"), "FAIL n2: /var/lib/ovn is read-only\n");
  EXPECT_EQ(ward.not_passed(), Slugs{"disk"});
}

TEST(DoctorDisk, against_the_databases) {
  Ward ward;
  const auto set_free = [&](std::int64_t mib) {
    ward.edit<HostSeen>("n2", HostLook{}, [mib](HostSeen& host) { host.free_bytes = mib << 20; });
  };
  set_free(511);
  EXPECT_EQ(ward.not_passed(), Slugs{"disk"});
  EXPECT_EQ(ward.check("disk"), "WARN n2: 511 MiB are free for its databases, which take up 60 MiB\n");
  set_free(63);
  EXPECT_EQ(ward.check("disk"), "FAIL n2: 63 MiB are free for its databases, which take up 60 MiB\n");
  EXPECT_EQ(ward.not_passed(), Slugs{"disk"}) << "it is told once";
  set_free(1000);
  ward.edit<FileSeen>("n2", FileLook{"/var/lib/ovn/ovnsb_db.db", false},
                      [](FileSeen& file) { file.size = std::int64_t{600} << 20; });
  EXPECT_EQ(ward.check("disk"), "WARN n2: 1000 MiB are free for its databases, which take up 630 MiB\n");
}

TEST(DoctorTls, a_new_connection_is_tried_with_every_certificate_and_must_succeed) {
  Ward ward;
  const std::vector<Probe> probes = doctor_handshake_probes(ward.desired, ward.facts);
  std::set<std::string> holders;
  for (const Probe& probe : probes) {
    if (probe.host == "n2") holders.insert(std::get<HandshakeLook>(probe.look).holder);
    ward.see(probe.host, probe.look, TextSeen{});
  }
  EXPECT_EQ(holders, (std::set<std::string>{"ovn-client", "ovn-controller", "ovn-northbound", "ovn-northd",
                                            "ovn-southbound"}));
  EXPECT_EQ(ward.check("tls"), "PASS: 15 new TLS connections succeeded");
  const HandshakeLook look{"192.0.2.12", 6641, "ovn-northbound"};
  ward.see("n2", look, TextSeen{"alert unsupported certificate"});
  EXPECT_EQ(
      ward.check("tls"),
      "FAIL n2: a new TLS connection of ovn-northbound to 192.0.2.12 port 6641 fails: alert unsupported "
      "certificate\n");
  ward.facts.set({"n2", look}, Unknown{"timed out"});
  EXPECT_TRUE(ward.check("tls").starts_with("UNKNOWN n2: "));
}

TEST(DoctorRbac, notes_that_it_is_off_without_changing_the_verdict) {
  Ward ward;
  const auto notes = [&] {
    const Checkup checkup = ward.all();
    return std::ranges::find(checkup.checks, "rbac", &Examination::check)->notes;
  };
  EXPECT_EQ(ward.check("rbac"), "PASS: off");
  ASSERT_EQ(notes().size(), 1U);
  EXPECT_TRUE(notes()[0].starts_with("RBAC is off")) << notes()[0];
  EXPECT_TRUE(notes()[0].ends_with("set `rbac = \"auto\"` in [central]")) << notes()[0];
  ward.desired.central.rbac = true;
  EXPECT_TRUE(notes().empty());
  EXPECT_TRUE(ward.check("rbac").starts_with("PASS: on"));
}

}  // namespace
}  // namespace kiln::doctor::doctor_test

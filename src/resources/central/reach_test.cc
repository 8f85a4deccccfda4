#include "resources/paths.h"
#include "resources/resource_for_test.h"

namespace kiln::resources::reach_test {
namespace {

const FileLook kListener{unit_path(kReachUnit)};

/// No node has a database or a listener.
Bench nothing(int nodes) {
  Bench bench(nodes);
  for (const auto& [name, node] : bench.desired.nodes) {
    for (const Database database : kClustered) bench.lack(name, DatabaseFileLook{database});
    bench.lack(name, kListener);
  }
  return bench;
}

void put_member(Bench& bench, const HostName& node, Database database) {
  const std::string address = "ssl:192.0.2.11:" + std::to_string(raft_port(database));
  bench.see(
      node, DatabaseFileLook{database},
      DatabaseFileSeen{.clustered = true, .cluster_id = "c1", .server_id = "s1", .local_address = address});
}

TEST(Reach, each_central_listens_and_tries_the_others_before_there_is_a_database) {
  Bench bench = nothing(3);
  EXPECT_EQ(bench.all_of("reach"), "{n1, n2, n3}");
  EXPECT_EQ(bench.verdict(reach_id("n2")), "absent");
  EXPECT_EQ(bench.steps(reach_id("n2")),
            "reach/n2:listen\n"
            "  write /etc/systemd/system/kiln-reach.service\n"
            "  systemctl daemon-reload\n"
            "  stop kiln-reach.service\n"
            "  start kiln-reach.service\n"
            "reach/n2:try\n"
            "  until ports of n1 open on n2\n"
            "  until ports of n3 open on n2\n"
            "reach/n2:close\n"
            "  stop kiln-reach.service\n"
            "  remove /etc/systemd/system/kiln-reach.service\n"
            "  systemctl daemon-reload\n");
  const std::vector<Step> steps = bench.planned(reach_id("n2"));
  EXPECT_EQ(steps[1].gates.front().condition,
            Condition(PortsReached{"n1", "192.0.2.11", {6641, 6643, 6642, 6644}}));
  EXPECT_NE(bench.needs(database_id("n1", Database::northbound)).find("reach/n1\nreach/n2\nreach/n3\n"),
            std::string::npos);
}

TEST(Reach, ports_are_tried_before_the_first_database_and_never_after) {
  Bench bench = nothing(2);
  const std::string text = bench.written(reach_id("n1"), kListener.path);
  for (const char* port : {"-l 6641 ", "-l 6642 ", "-l 6643 ", "-l 6644 "})
    EXPECT_NE(text.find(port), std::string::npos) << text;
  put_member(bench, "n1", Database::northbound);
  EXPECT_EQ(bench.all_of("reach"), "{}");
}

TEST(Reach, nobody_is_tried_where_no_database_will_be_made) {
  EXPECT_EQ(nothing(1).all_of("reach"), "{}");
  Bench silent = nothing(3);
  for (const Database database : kClustered) silent.hide("n3", DatabaseFileLook{database});
  EXPECT_EQ(silent.all_of("reach"), "{}");
  Bench standalone = nothing(3);
  for (const Database database : kClustered)
    standalone.see("n1", DatabaseFileLook{database}, DatabaseFileSeen{});
  EXPECT_EQ(standalone.all_of("reach"), "{}");
  standalone.desired.cluster.adopt = true;
  EXPECT_EQ(standalone.all_of("reach"), "{n1, n2, n3}");
  Bench part = nothing(3);
  part.desired.options.scope.but = {"n3"};
  EXPECT_EQ(part.all_of("reach"), "{n1, n2}");
}

TEST(Reach, is_unknown_while_one_of_them_cannot_be_asked) {
  nothing(2).expect_unknown_for_each_probe(reach_id("n1"));
}

TEST(Reach, a_listener_that_was_left_is_removed) {
  Bench bench = nothing(2);
  for (const Database database : kClustered) put_member(bench, "n1", database);
  bench.see("n2", kListener, file("x"));
  EXPECT_EQ(bench.all_of("reach"), "{n2}");
  EXPECT_EQ(bench.verdict(reach_id("n2")), "not wanted");
  EXPECT_EQ(bench.steps(reach_id("n2")),
            "reach/n2:close\n"
            "  stop kiln-reach.service\n"
            "  remove /etc/systemd/system/kiln-reach.service\n"
            "  systemctl daemon-reload\n");
}

}  // namespace
}  // namespace kiln::resources::reach_test

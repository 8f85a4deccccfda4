#include "health/works.h"
#include "resources/resource_for_test.h"

// The schema of a database whose members have all reported the next one.

namespace kiln::resources::schema_test {
namespace {

const ResourceId kSb{"schema", "sb"};
constexpr std::int64_t kMiB = 1 << 20;

/// n2 leads; the packages have brought 21.8.0. The southbound's file has this size.
Bench ready(std::int64_t bytes) {
  Bench bench(3);
  ReleaseSeen release;
  release.schemas = {{Database::southbound, "21.8.0"}};
  DatabaseSeen served;
  served.schema_version = "20.41.0";
  RaftSeen raft;
  raft.status = "cluster member";
  HostSeen host;
  host.free_bytes = 1000 * kMiB;
  FileSeen file;
  file.size = bytes;
  for (const char* node : {"n1", "n2", "n3"}) {
    for (const char* package : {"ovn-common", "ovn-central", "ovn-host"})
      bench.see(node, PackageLook{package}, PackageSeen{"26.03.1-1"});
    bench.see(node, PackageLook{"openvswitch-common"}, PackageSeen{"3.5.0-1"});
    bench.see(node, UnitLook{"ovn-northd.service"}, running());
    bench.see(node, ReleaseLook{}, release);
    bench.see(node, HostLook{}, host);
    bench.lack(node, FileLook{"/var/lib/ovn/ovnnb_db.db", false});
    bench.see(node, FileLook{"/var/lib/ovn/ovnsb_db.db", false}, file);
    bench.see(node, DatabaseFileLook{Database::southbound},
              DatabaseFileSeen{.clustered = true,
                               .cluster_id = "c1",
                               .server_id = node,
                               .local_address = "ssl:" + bench.desired.nodes.at(node).address + ":6644"});
    bench.see(node, DatabaseLook{Database::southbound}, served);
    raft.role = std::string(node) == "n2" ? "leader" : "follower";
    bench.see(node, RaftLook{Database::southbound}, raft);
  }
  return bench;
}

/// Ids of the steps and the host of the first.
std::string steps(Bench bench, int timer_ms) {
  bench.desired.central.election_timer_ms = timer_ms;
  std::string text;
  for (const Step& step : bench.planned(kSb)) text += step.id + " on " + step.host + '\n';
  return text;
}

TEST(Schema, is_converted_by_the_leader) {
  EXPECT_EQ(steps(ready(400 * kMiB / 2), 16000), "schema/sb:convert on n2\n");
}

TEST(Schema, of_a_large_database_is_converted_while_nobody_stands_for_election) {
  EXPECT_EQ(steps(ready(5 * kMiB), 5000),
            "schema/sb:10000 on n2\nschema/sb:16000 on n2\nschema/sb:convert on n2\nschema/sb:5000 on n2\n");
  EXPECT_EQ(steps(ready(3 * kMiB), 5000), "schema/sb:convert on n2\n");
}

TEST(Schema, may_take_longer_where_there_is_more_to_convert) {
  const Step small = ready(0).planned(kSb).front();
  const Step large = ready(200 * kMiB).planned(kSb).front();
  EXPECT_GT(large.deadline, small.deadline + Duration{1000000});
  EXPECT_GT(large.gates.front().deadline, small.gates.front().deadline + Duration{200000});
}

TEST(Schema, stays_where_a_server_has_no_room_for_the_conversion) {
  Bench bench = ready(400 * kMiB);
  EXPECT_EQ(bench.steps(kSb),
            "refused: there is not enough disk space for the conversion: n1 has 1000 MiB free in "
            "/var/lib/ovn and needs 1264 MiB, n2 has 1000 MiB free in /var/lib/ovn and needs 1264 MiB, n3 "
            "has 1000 MiB free in /var/lib/ovn and needs 1264 MiB");
}

}  // namespace
}  // namespace kiln::resources::schema_test

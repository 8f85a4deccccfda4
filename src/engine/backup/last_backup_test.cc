#include "engine/backup/last_backup.h"

#include <gtest/gtest.h>

#include "engine/fakes_for_test.h"

// What a conversion drops, told from the backup before it.

namespace kiln::engine::last_backup_test {
namespace {

constexpr const char* kSchema =
    R"({"name":"OVN_Northbound","version":"8.0.0","tables":{"A":{"columns":{"x":{}}}}})";

std::string record(const std::string& json) {
  return "OVSDB JSON " + std::to_string(json.size()) + " d17102b9aa62bb1aa7d04a0ee38899fe9295c401\n" + json;
}

class OneFile : public FileIo {
 public:
  Result<std::string> read(const std::string& path) const override {
    EXPECT_EQ(path, "/backup/OVN_Northbound.db");
    return record(R"({"name":"OVN_Northbound","version":"7.0.0","tables":{"A":{"columns":{)"
                  R"("x":{"type":"string"},"y":{"type":"string"},"z":{"type":"string"}}},)"
                  R"("B":{"columns":{"x":{"type":"string"}}}}})") +
           record(R"({"A":{"a7ddd0d5-38b4-8539-b06f-f2416da51216":{"x":"1","y":"2"},)"
                  R"("b7ddd0d5-38b4-8539-b06f-f2416da51216":{"y":"3"}},)"
                  R"("B":{"c7ddd0d5-38b4-8539-b06f-f2416da51216":{}}})");
  }
  Result<> write(const std::string&, const std::string&, unsigned) override { return {}; }
};

class LastBackupTest : public testing::Test {
 protected:
  std::vector<std::string> dropped(Fact schema) {
    Bench bench;
    bench.transport.answers[{"n2", FileLook{"/usr/share/ovn/ovn-nb.ovsschema"}}] = std::move(schema);
    Plan plan;
    plan.steps.emplace_back();
    plan.steps[0].host = "n2";
    plan.steps[0].actions = {ConvertDatabase{Database::northbound, "8.0.0"}};
    Backup backup;
    backup.folder = "/backup";
    backup.databases.emplace_back().file = "OVN_Northbound.db";
    return dropped_by_schemas(plan, backup, bench.seams, bench.limits, OneFile());
  }
};

TEST_F(LastBackupTest, names_what_the_next_schema_has_no_place_for) {
  FileSeen schema;
  schema.content = kSchema;
  EXPECT_EQ(dropped(schema),
            (std::vector<std::string>{
                "schema 8.0.0 of OVN_Northbound drops A.y (used by 2 rows); only the backup keeps this data",
                "schema 8.0.0 of OVN_Northbound drops B (used by 1 row); only the backup keeps this data"}));
}

TEST_F(LastBackupTest, says_that_it_does_not_know) {
  EXPECT_EQ(dropped(Unknown{"does not answer"}),
            (std::vector<std::string>{"cannot determine what schema 8.0.0 of OVN_Northbound drops: file "
                                      "/usr/share/ovn/ovn-nb.ovsschema: does not answer"}));
}

TEST(NewestFile, is_the_most_recent_log_of_the_current_cluster) {
  constexpr Database kNorthbound = Database::northbound;
  Bench bench;
  const auto holds = [&](const HostName& node, const std::string& cluster, int term, int index) {
    DatabaseFileSeen file;
    file.cluster_id = cluster;
    if (cluster == "recovered") file.replaced = {"first"};
    DatabaseLogSeen log;
    log.term = term;
    log.index = index;
    bench.transport.answers[{node, DatabaseFileLook{kNorthbound}}] = Seen{file};
    bench.transport.answers[{node, DatabaseLogLook{kNorthbound}}] = Seen{log};
  };
  const auto newest = [&] {
    return find_newest_file(kNorthbound, {"n1", "n2", "n3"}, bench.seams, bench.limits).value_or("unknown");
  };
  holds("n1", "first", 2, 90);
  holds("n2", "first", 3, 51);
  holds("n3", "first", 3, 50);
  EXPECT_EQ(newest(), "n2");
  holds("n3", "recovered", 1, 4);
  EXPECT_EQ(newest(), "n3");
  bench.transport.answers[{"n3", DatabaseLogLook{kNorthbound}}] =
      Seen{DatabaseLogSeen{.members = {"n3"}, .replaced = {}, .unread = 9}};
  EXPECT_EQ(newest(), "unknown") << "the files of the replaced cluster do not have its rows";
  holds("n3", "recovered", 1, 4);
  bench.transport.answers[{"n1", DatabaseLogLook{kNorthbound}}] = Unknown{"timed out"};
  EXPECT_EQ(newest(), "unknown");
}

TEST(NewestFile, is_unknown_if_a_damaged_log_may_hide_committed_rows) {
  Bench bench;
  const auto newest = [&](const std::vector<int>& unread) {
    const std::vector<HostName> nodes{"n1", "n2", "n3"};
    for (std::size_t at = 0; at < nodes.size(); ++at) {
      bench.transport.answers[{nodes[at], DatabaseFileLook{Database::northbound}}] = Seen{DatabaseFileSeen{}};
      bench.transport.answers[{nodes[at], DatabaseLogLook{Database::northbound}}] =
          Seen{DatabaseLogSeen{.index = 50 - unread[at],
                               .members = {nodes.begin(), nodes.end()},
                               .replaced = {},
                               .unread = unread[at]}};
    }
    return find_newest_file(Database::northbound, nodes, bench.seams, bench.limits).value_or("unknown");
  };
  EXPECT_EQ(newest({1, 1, 0}), "n3") << "a crash leaves one torn record";
  EXPECT_EQ(newest({9, 0, 1}), "n2");
  EXPECT_EQ(newest({9, 9, 0}), "unknown");
}

}  // namespace
}  // namespace kiln::engine::last_backup_test

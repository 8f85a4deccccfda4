#include <fmt/format.h>
#include <gmock/gmock.h>

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/maintenance/maintenance.h"
#include "engine/safety/turn.h"
#include "engine/tools.h"
#include "engine/watch/pass.h"
#include "fault/session_fixture.h"
#include "fault/story.h"
#include "pki/digest.h"

// engine::admit(), and the runs other than converge() that pass it, on the fake cluster.

namespace kiln::test::admission_test {
namespace {

using engine::Ending;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;

class AdmissionTest : public SessionTest {
 protected:
  AdmissionTest() : SessionTest(3) {}

  /// Another run holds the lock for as long as the result lives.
  std::unique_ptr<engine::HeldLease> lock_elsewhere() {
    engine::LeaseSelf other;
    other.run = other.lease.user = other.lease.host = "other";
    other.lease.kiln = "1";
    auto lease = std::make_unique<engine::HeldLease>(
        other, lab_.desired,
        engine::HeldLease::Means{lab_.cluster, lab_.cluster.time(), lab_.cluster.time(), 1});
    const std::atomic<bool> never = false;
    EXPECT_FALSE(lease->take(Duration{0}, never));
    return lease;
  }

  /// The refusal of a run, which must have changed nothing.
  template <typename Run>
  engine::Refusal refusal_of(const Run& run) const {
    EXPECT_EQ(changes(), 0U);
    return run ? engine::Refusal{Ending::done} : run.error();
  }

  Witness witness_;
};

TEST_F(AdmissionTest, asks_before_it_locks_and_rechecks_under_the_lock) {
  const auto session = open_session();
  witness_.on_question = [&] { EXPECT_EQ(session->lease(), nullptr); };
  const auto recheck = [&] {
    witness_.heard.emplace_back(session->lease() != nullptr ? "locked" : "not locked");
    return std::optional<engine::Refusal>();
  };
  EXPECT_FALSE(engine::admit({}, lab_.desired, {.under_lock = recheck}, {}, *session, witness_));
  EXPECT_THAT(witness_.heard, ElementsAre("not locked"));
  EXPECT_FALSE(
      engine::admit(lab_.plan().plan, lab_.desired, {.under_lock = recheck}, {}, *session, witness_));
  EXPECT_THAT(witness_.heard, ElementsAre("not locked", "may it?", "locked"));
}

class RebootTest : public AdmissionTest {
 protected:
  void SetUp() override { deploy(); }
  auto reboot(const engine::Policy& policy = {}) {
    return engine::reboot_nodes({.only = {"n2"}, .but = {}}, lab_.desired, *open_session(), policy, witness_);
  }
};

TEST_F(RebootTest, shows_asks_and_reboots) {
  const auto run = reboot();
  ASSERT_TRUE(run) << run.error().text;
  EXPECT_THAT(run->report.remaining, IsEmpty());
  EXPECT_THAT(run->not_rebooted, IsEmpty());
  EXPECT_THAT(witness_.heard, ElementsAre("a reboot", "may it?", "it begins"));
}

TEST_F(RebootTest, needs_an_approval) {
  witness_.agrees = false;
  EXPECT_EQ(refusal_of(reboot()).ending, Ending::refused);
}

TEST_F(RebootTest, needs_the_lock) {
  const auto other = lock_elsewhere();
  before_ = lab_.cluster.sent().size();
  EXPECT_EQ(refusal_of(reboot({.approved = true})).ending, Ending::held);
}

TEST_F(RebootTest, is_refused_while_an_apply_has_work) {
  lab_.desired.central.inactivity_probe_ms = 180000;
  const engine::Refusal refusal = refusal_of(reboot());
  EXPECT_EQ(refusal.ending, Ending::refused);
  EXPECT_THAT(refusal.text, StartsWith("cannot reboot any node:\n  - the hosts do not match"));
  EXPECT_THAT(witness_.heard, IsEmpty());
}

TEST_F(RebootTest, is_stale_if_a_node_fails_during_the_question) {
  witness_.on_question = [&] { lab_.cluster.power_off("n3"); };
  const auto run = reboot();
  ASSERT_FALSE(run);
  EXPECT_EQ(run.error().ending, Ending::stale);
  EXPECT_THAT(witness_.heard, ElementsAre("a reboot", "may it?"));
}

class RecoveryTest : public AdmissionTest {
 protected:
  void SetUp() override {
    deploy();
    lab_.cluster.power_off("n2");
    lab_.cluster.power_off("n3");
    lab_.cluster.settle();
    lab_.desired = without_two();
  }
  auto recover() {
    return engine::recover_database(Database::northbound, {}, lab_.desired, *open_session(), {}, witness_);
  }
};

TEST_F(RecoveryTest, shows_asks_and_rebuilds) {
  const auto report = recover();
  ASSERT_TRUE(report) << report.error().text;
  EXPECT_TRUE(all_done(report->steps));
  EXPECT_THAT(witness_.heard, ElementsAre("a recovery", "may it?", "it begins"));
  EXPECT_EQ(lab_.cluster.host("n1").databases.at(Database::northbound).replaced.size(), 1U);
}

TEST_F(RecoveryTest, needs_an_approval) {
  witness_.agrees = false;
  EXPECT_EQ(refusal_of(recover()).ending, Ending::refused);
}

TEST_F(RecoveryTest, gives_each_reason_against_it_a_line) {
  lab_.desired = deployment(3);
  const engine::Refusal refusal = refusal_of(recover());
  EXPECT_EQ(refusal.ending, Ending::refused);
  EXPECT_THAT(refusal.text, testing::ContainsRegex("^cannot recover OVN_Northbound:\n  - .*n2.*\n  - .*n3"));
}

TEST_F(RecoveryTest, is_refused_if_a_member_returns_during_the_question) {
  witness_.on_question = [&] {
    lab_.cluster.power_on("n2");
    lab_.cluster.settle();
  };
  const auto report = recover();
  ASSERT_FALSE(report);
  EXPECT_EQ(report.error().ending, Ending::refused);
  EXPECT_THAT(witness_.heard, ElementsAre("a recovery", "may it?"));
}

/// The fake cluster cannot copy a database, so tests/sandbox/backup.bats has the restores that succeed.
class RestoreTest : public AdmissionTest {
 protected:
  void SetUp() override {
    deploy();
    files_ = std::make_unique<SystemFileIo>();
  }

  /// Restores a backup without any switch.
  auto restore(const std::string& cluster) {
    const DatabaseLook look{Database::northbound};
    const Facts facts = lab_.cluster.look("n1", {look}, Duration{1000});
    const std::string version = facts.seen<DatabaseSeen>("n1", look)->schema_version;
    const auto record = [](const std::string& json) {
      return fmt::format("OVSDB JSON {} {}\n{}\n", json.size() + 1, std::string(40, '0'), json);
    };
    const std::string rows =
        record(
            R"({"name":"OVN_Northbound","tables":{"Logical_Switch":{"columns":{"name":{"type":"string"}}}},)"
            R"("version":")" +
            version + "\"}") +
        record("{}");
    EXPECT_TRUE(scratch_.put("nb.db", rows));
    EXPECT_TRUE(scratch_.put(
        "backup.json",
        fmt::format(
            R"({{"format": 1, "cluster": "{}", "time": "", "databases": [{{"database": "OVN_Northbound",)"
            R"("file": "nb.db", "schema_version": "{}", "cluster_id": "", "member": "n1", "term": 1,)"
            R"("index": 1, "bytes": {}, "sha256": "{}"}}]}})",
            cluster, version, rows.size(), pki::sha256(rows))));
    const std::string folder = scratch_.path(".").value_or("");
    return engine::restore_backup(folder, "", Database::northbound, lab_.desired, *open_session(),
                                  {.approved = true, .backups = folder}, witness_);
  }

  const engine::Tools scratch_{Desired{}};
};

TEST_F(RestoreTest, refuses_the_backup_of_another_cluster) {
  const engine::Refusal refusal = refusal_of(restore("other"));
  EXPECT_EQ(refusal.ending, Ending::failed);
  EXPECT_THAT(refusal.text, HasSubstr("is a backup of cluster `other`"));
}

TEST_F(RestoreTest, needs_the_loss_to_be_accepted_even_if_plans_are_approved) {
  witness_.agrees = false;
  const engine::Refusal refusal = refusal_of(restore(lab_.desired.cluster.name));
  EXPECT_EQ(refusal.ending, Ending::refused) << refusal.text;
  EXPECT_THAT(witness_.heard, ElementsAre("a restore", "may it be lost?"));
}

TEST_F(RestoreTest, takes_the_lock_before_the_backup) {
  const auto other = lock_elsewhere();
  before_ = lab_.cluster.sent().size();
  EXPECT_EQ(refusal_of(restore(lab_.desired.cluster.name)).ending, Ending::held);
}

TEST_F(RestoreTest, does_not_begin_without_a_backup_of_the_present_rows) {
  const auto report = restore(lab_.desired.cluster.name);
  ASSERT_FALSE(report);
  EXPECT_EQ(report.error().ending, Ending::failed);
  EXPECT_EQ(report.error().state, "nothing was changed");
  EXPECT_THAT(witness_.heard, ElementsAre("a restore", "may it be lost?"));
}

TEST_F(AdmissionTest, a_watcher_that_can_remember_nothing_repairs_nothing) {
  deploy();
  lab_.desired.central.inactivity_probe_ms = 180000;
  engine::Watcher watcher;
  watcher.open_session = [&](const Desired& /*desired*/) { return open_session(); };
  watcher.to_json = [](const engine::Watched& /*watched*/) { return std::string(); };
  const engine::Watched watched = engine::watch_once(lab_.desired, watcher, witness_);
  EXPECT_THAT(watched.errors, ElementsAre("nobody reads it"));
  EXPECT_EQ(watched.result(), "failed");
  EXPECT_EQ(changes(), 0U);
}

}  // namespace
}  // namespace kiln::test::admission_test

#include "engine/checking/check_record.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

#include "engine/proof/checks.h"

namespace kiln::engine {
namespace {

Desired with_one_check() {
  Desired desired;
  TrafficSpec& traffic = desired.checks.emplace_back().traffic;
  traffic.from = {"web/*", "@admins"};
  traffic.to = {"db/db1"};
  traffic.tcp = {{5432, 5432}};
  return desired;
}

StepReport result_of_check(StepStatus status, Evidence evidence) {
  StepReport report{id_of_check(1), "", "web reaches db", status, "dropped\tby\nACL db/rest"};
  report.evidence = evidence;
  return report;
}

TEST(CheckRecord, a_check_is_known_by_its_claim) {
  const CheckSpec check = with_one_check().checks.front();
  CheckSpec same = check;
  same.traffic.name = "a new name";
  same.traffic.from = {"@admins", "web/*"};
  CheckSpec other = check;
  other.traffic.expect = "deny";
  EXPECT_EQ(digest_of_check(same), digest_of_check(check));
  EXPECT_NE(digest_of_check(other), digest_of_check(check));
}

TEST(CheckRecord, a_failure_stays_until_a_run_passes) {
  const Desired desired = with_one_check();
  CheckRecord record;
  record.follow(desired);
  const auto failures_after = [&](StepStatus status, Evidence evidence, int day) {
    record.update(desired, {result_of_check(status, evidence)}, TimePoint(std::chrono::days(day)));
    record = CheckRecord::read(record.text());
    std::string text;
    for (const auto& [digest, entry] : record.checks) text += entry.since + ' ' + entry.why;
    return text;
  };
  const std::string failure = "1970-01-02T00:00:00Z dropped by; ACL db/rest";
  EXPECT_EQ(failures_after(StepStatus::failed, Evidence::hosts, 1), failure);
  EXPECT_EQ(failures_after(StepStatus::failed, Evidence::sandbox, 2), failure);
  EXPECT_EQ(failures_after(StepStatus::done, Evidence::none, 3), failure);
  EXPECT_EQ(failures_after(StepStatus::done, Evidence::hosts, 4), " ");
}

TEST(CheckRecord, a_partial_run_clears_no_failure) {
  const Desired desired = with_one_check();
  StepReport partial = result_of_check(StepStatus::done, Evidence::sandbox);
  partial.is_partial = true;
  CheckRecord record;
  record.follow(desired);
  record.update(desired, {partial}, {});
  EXPECT_EQ(record.checks.begin()->second.state, CheckRecord::Entry::State::passed);
  record.update(desired, {result_of_check(StepStatus::failed, Evidence::sandbox), partial}, {});
  EXPECT_EQ(record.checks.begin()->second.state, CheckRecord::Entry::State::failed);
}

TEST(CheckRecord, a_check_that_is_deleted_is_forgotten_and_another_format_is_not_read) {
  CheckRecord record;
  record.follow(with_one_check());
  EXPECT_EQ(CheckRecord::read(record.text()).checks.size(), 1U);
  EXPECT_TRUE(CheckRecord::read('2' + record.text().substr(1)).checks.empty());
  record.follow({});
  EXPECT_EQ(record.text(), "");
}

}  // namespace
}  // namespace kiln::engine

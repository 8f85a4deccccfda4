#include "transport/login_throttle.h"

#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <string>

namespace kiln::transport::login_throttle_test {
namespace {

constexpr const char* kDroppedByJumpHost =
    "kex_exchange_identification: read: Connection reset by peer\r\n"
    "Connection reset by 192.0.2.10 port 22\r\n"
    "kex_exchange_identification: Connection closed by remote host\r\n";

constexpr LoginThrottle::Settings kSettings{
    .logins = 4, .retries = 3, .first_pause = Duration{0}, .longest_login = std::chrono::hours(1)};

/// How many logins through `jump` can be in progress at once, up to 20. Each login starts the next one, and a
/// login that would have to wait gives up.
int capacity(LoginThrottle& throttle, const std::string& jump) {
  const std::atomic<bool> given_up = true;
  int started = 0;
  const std::function<Result<>()> attempt = [&]() -> Result<> {
    return ++started == 20 ? Result<>() : throttle.log_in(jump, &given_up, attempt);
  };
  const bool logged_in = throttle.log_in(jump, &given_up, attempt).has_value();
  EXPECT_EQ(logged_in, started == 20);
  return started;
}

/// Logs in to a server that fails the first `failures` attempts with `output`. Returns the number of
/// attempts.
int attempts(LoginThrottle& throttle, const std::string& jump, int failures, const std::string& output) {
  int count = 0;
  const Result<> result = throttle.log_in(jump, nullptr, [&]() -> Result<> {
    if (++count > failures) return {};
    return fail(ErrorCode::unreachable, output);
  });
  EXPECT_EQ(result.has_value(), count > failures);
  return count;
}

TEST(LoginThrottle, limits_logins_through_a_jump_host_but_not_direct_ones) {
  LoginThrottle throttle(kSettings);
  EXPECT_EQ(capacity(throttle, "admin@bastion"), 4);
  EXPECT_EQ(capacity(throttle, ""), 20);
}

TEST(LoginThrottle, stays_below_the_default_limit_of_sshd) {
  LoginThrottle throttle({.longest_login = std::chrono::hours(1)});
  EXPECT_LT(capacity(throttle, "bastion"), 10);
}

TEST(LoginThrottle, does_not_count_logins_that_hang) {
  LoginThrottle throttle({.logins = 1, .longest_login = Duration{0}});
  EXPECT_EQ(capacity(throttle, "bastion"), 20);
}

TEST(LoginThrottle, retries_a_dropped_connection_and_slows_down_for_that_jump_host) {
  LoginThrottle throttle(kSettings);
  EXPECT_EQ(attempts(throttle, "admin@bastion,inner", 1, kDroppedByJumpHost), 2);
  EXPECT_EQ(capacity(throttle, "root@bastion"), 2);
  EXPECT_EQ(capacity(throttle, "other"), 4);
}

TEST(LoginThrottle, gives_up_after_the_last_retry) {
  LoginThrottle throttle(kSettings);
  EXPECT_EQ(attempts(throttle, "bastion", 100, kDroppedByJumpHost), 4);
  EXPECT_EQ(capacity(throttle, "bastion"), 1);
}

TEST(LoginThrottle, notices_a_jump_host_in_the_users_ssh_config) {
  LoginThrottle throttle(kSettings);
  EXPECT_EQ(attempts(throttle, "", 1, "kex_exchange_identification: read: Connection reset by peer\r\n"), 2);
  EXPECT_EQ(capacity(throttle, ""), 20);
  EXPECT_EQ(attempts(throttle, "", 1, kDroppedByJumpHost), 2);
  EXPECT_EQ(capacity(throttle, ""), 4);
}

TEST(LoginThrottle, does_not_repeat_a_login_that_failed_for_another_reason) {
  const std::string end =
      "kex_exchange_identification: Connection closed by remote host\r\n"
      "Connection closed by UNKNOWN port 65535\r\n";
  LoginThrottle throttle(kSettings);
  for (const std::string& output :
       {"admin@bastion: Permission denied (publickey).\r\n" + end, "Host key verification failed.\r\n" + end,
        "channel 0: open failed: connect failed: Connection refused\r\n" + end,
        "ssh: connect to host bastion port 22: Connection refused\r\n" + end,
        "Connection closed by 192.0.2.10 port 22\r\n" + end, std::string()})
    EXPECT_EQ(attempts(throttle, "bastion", 100, output), 1) << output;
  EXPECT_EQ(attempts(throttle, "", 100, "Connection closed by 192.0.2.11 port 22\r\n"), 1);
}

}  // namespace
}  // namespace kiln::transport::login_throttle_test

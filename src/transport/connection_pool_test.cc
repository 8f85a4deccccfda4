#include "transport/connection_pool.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

namespace kiln::transport::connection_pool_test {
namespace {

using Names = std::vector<std::string>;

class ConnectionPoolTest : public testing::Test {
 protected:
  void use(const Names& hosts) {
    for (const std::string& host : hosts) const ConnectionPool::Use use(pool_, host);
  }

  Names disconnected_;
  ConnectionPool pool_{2, [this](const std::string& host) { disconnected_.push_back(host); }};
};

TEST_F(ConnectionPoolTest, disconnects_the_host_that_was_idle_longest) {
  use({"a", "b", "a", "b", "a"});
  EXPECT_EQ(disconnected_, Names{});
  use({"c", "b"});
  EXPECT_EQ(disconnected_, (Names{"b", "a"}));
}

TEST_F(ConnectionPoolTest, exceeds_its_limit_only_while_the_hosts_are_in_use) {
  {
    const ConnectionPool::Use a(pool_, "a");
    use({"a"});  // a second user, such as the renewal of the lock, has left again
    const ConnectionPool::Use b(pool_, "b");
    const ConnectionPool::Use c(pool_, "c");
    EXPECT_EQ(disconnected_, Names{});
  }
  use({"d"});
  EXPECT_EQ(disconnected_, (Names{"c", "b"}));
}

TEST_F(ConnectionPoolTest, disconnects_preferred_hosts_last) {
  const auto prefer = [&](const std::string& host) {
    const ConnectionPool::Use use(pool_, host);
    pool_.prefer(host);
  };
  prefer("central1");
  use({"a", "b"});
  prefer("central2");
  EXPECT_EQ(disconnected_, (Names{"a", "b"}));
  use({"c"});
  EXPECT_EQ(disconnected_, (Names{"a", "b", "central1"}));
}

TEST(ConnectedHosts, follow_the_limit_on_open_files) {
  EXPECT_EQ(connected_hosts_for(0), 8U);
  EXPECT_EQ(connected_hosts_for(1024), 48U);
  EXPECT_EQ(connected_hosts_for(4352), kMostConnectedHosts);
  EXPECT_EQ(connected_hosts_for(RLIM_INFINITY), kMostConnectedHosts);
}

TEST(ConnectedHosts, raise_the_soft_limit_only_for_a_fleet_that_needs_it) {
  rlimit before{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &before), 0);
  rlimit limit{.rlim_cur = 512, .rlim_max = before.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &limit), 0);
  EXPECT_EQ(make_room_for_hosts(3), 16U);
  const std::size_t hosts = make_room_for_hosts(1000);
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &limit), 0);
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &before), 0);
  EXPECT_EQ(limit.rlim_cur, std::min<rlim_t>(16256, before.rlim_max));
  EXPECT_EQ(hosts, connected_hosts_for(limit.rlim_cur));
}

}  // namespace
}  // namespace kiln::transport::connection_pool_test

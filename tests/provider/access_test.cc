#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "serve/api/forwarded.h"
#include "serve/identity/login_limit.h"

namespace kiln::serve::access_test {
namespace {

TEST(TrustedProxies, GiveTheLastAddressThatIsNotOneOfThem) {
  const TrustedProxies proxies({"192.0.2.8/31"});
  EXPECT_EQ(proxies.client_of("192.0.2.8", "", "10.0.0.1, 198.51.100.7, 192.0.2.9"), "198.51.100.7");
  EXPECT_EQ(proxies.client_of("192.0.2.8", R"(for=10.0.0.1, proto=https;For="[2001:DB8::7]:4711")", ""),
            "2001:db8::7");
  EXPECT_EQ(proxies.client_of("192.0.2.8", R"(for="open, for=198.51.100.7:80)", "198.51.100.7"),
            "198.51.100.7");
}

TEST(TrustedProxies, BelieveNothingThatAClientCanChoose) {
  const TrustedProxies proxies({"192.0.2.8/31"});
  EXPECT_EQ(proxies.client_of("198.51.100.7", "for=10.0.0.1", "10.0.0.1"), "198.51.100.7");
  EXPECT_EQ(proxies.client_of("192.0.2.8", "for=10.0.0.1", "198.51.100.7"), "192.0.2.8");
  for (const char* header : {"", "for=10.0.0.1, for=unknown", "for=10.0.0.1, by=192.0.2.8", "for=\""})
    EXPECT_EQ(proxies.client_of("192.0.2.8", header, ""), "192.0.2.8") << header;
}

int admitted_of(LoginLimit& limit, int attempts, const std::string& peer, const std::string& user) {
  int admitted = 0;
  for (int number = 0; number < attempts; ++number)
    admitted += limit.admit(peer, user.empty() ? std::to_string(number) : user, Duration{1}) ? 1 : 0;
  return admitted;
}

TEST(LoginLimit, CountsByUserAndAddressForAMinute) {
  LoginLimit limit(3);
  EXPECT_EQ(admitted_of(limit, 100, "2001:db8::1", "ann"), 3);
  EXPECT_EQ(admitted_of(limit, 1, "2001:db8::2", "ann"), 0);
  EXPECT_EQ(admitted_of(limit, 1, "2001:db8::1", "ben"), 1);
  EXPECT_EQ(admitted_of(limit, 1, "192.0.2.1", "ann"), 1);
  EXPECT_TRUE(limit.admit("2001:db8::1", "ann", std::chrono::minutes(1)));
}

TEST(LoginLimit, ManyNamesLockOutOnlyUsersWhoAreNewToTheAddress) {
  LoginLimit limit(3);
  ASSERT_TRUE(limit.admit("192.0.2.1", "ann", Duration{1}));
  limit.forgive("192.0.2.1", "ann", true);
  EXPECT_EQ(admitted_of(limit, 100, "192.0.2.1", ""), 30);
  EXPECT_EQ(admitted_of(limit, 1, "192.0.2.1", "ben"), 0);
  EXPECT_EQ(admitted_of(limit, 9, "192.0.2.1", "ann"), 3);
}

}  // namespace
}  // namespace kiln::serve::access_test

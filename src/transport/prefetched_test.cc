#include "transport/prefetched.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace kiln::transport::prefetched_test {
namespace {

constexpr Duration kTimeout{1000};

/// Answers each look with the number of the call. The host `off` is unreachable.
class Numbering : public Transport {
 public:
  explicit Numbering(std::vector<std::size_t>& sizes) : sizes_(sizes) {}

  Facts look(const HostName& host, const std::vector<Look>& looks, Duration /*timeout*/) override {
    sizes_.push_back(looks.size());
    const std::string call = std::to_string(sizes_.size());
    Facts facts;
    for (const Look& look : looks)
      facts.set({.host = host, .look = look},
                host == "off" ? Fact(Unknown{call}) : Fact(Seen(TextSeen{call})));
    return facts;
  }
  Result<Outcome> act(const HostName& /*host*/, const Action& /*action*/, Duration /*timeout*/) override {
    return Outcome{};
  }
  Result<DatabaseCopy> copy_database(const HostName& /*host*/, Database /*database*/,
                                     const std::string& /*path*/, Duration /*timeout*/) override {
    return fail(ErrorCode::failed, "no database");
  }
  Counters counters() const override { return {}; }

 private:
  std::vector<std::size_t>& sizes_;
};

class Prefetch : public ::testing::Test {
 protected:
  void start(const HostName& host, const std::vector<Look>& looks) {
    transport = with_prefetch(std::make_unique<Numbering>(sizes),
                              [host, looks](Transport& early) { early.look(host, looks, kTimeout); });
  }
  /// The number of the call that answered each look.
  std::string calls(const HostName& host, const std::vector<Look>& looks) const {
    const Facts facts = transport->look(host, looks, kTimeout);
    std::string text;
    for (const Look& look : looks) {
      const auto* const seen = facts.seen<TextSeen>(host, look);
      text += seen != nullptr ? seen->text : '?' + facts.cause(host, look).value_or("");
    }
    return text;
  }

  std::vector<std::size_t> sizes;
  std::unique_ptr<Transport> transport;
  Look first = FileLook{"/a"};
  Look second = FileLook{"/b"};
};

TEST_F(Prefetch, AnswersOnceAndAsksOnlyForWhatIsMissing) {
  start("n1", {first});
  EXPECT_EQ(calls("n1", {first, second}), "12");
  EXPECT_EQ(calls("n1", {first, second}), "33");
}

TEST_F(Prefetch, IsForgottenAfterAWrite) {
  start("n1", {first});
  ASSERT_TRUE(transport->act("n2", DaemonReload{}, kTimeout));
  EXPECT_EQ(calls("n1", {first}), "2");
}

TEST_F(Prefetch, DoesNotWaitTwiceForAnUnreachableHost) {
  start("off", {first});
  EXPECT_EQ(calls("off", {first, second}), "?1?1");
}

TEST_F(Prefetch, RepeatsTheReadOfTheNorthboundWithTheSameTables) {
  const Look ports = RowsLook{.database = Database::northbound, .table = "ports", .columns = {}};
  const Look other = RowsLook{.database = Database::northbound, .table = "other", .columns = {}};
  start(kCluster, {ports});
  EXPECT_EQ(calls(kCluster, {ports, other}), "12");
  EXPECT_EQ(calls(kCluster, {ports, other}), "34");
}

}  // namespace
}  // namespace kiln::transport::prefetched_test

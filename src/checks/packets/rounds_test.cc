#include "checks/packets/rounds.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <deque>
#include <string>
#include <vector>

namespace kiln::checks::rounds_test {
namespace {

Ip ip(const std::string& text) {
  return Ip::parse(text).value_or(Ip{});
}

class Rounds : public testing::Test {
 protected:
  /// The first source and destination are those of the probe, and the others their translations.
  Attempt& add(const std::vector<std::string>& sources, int source_port,
               const std::vector<std::string>& destinations) {
    RequestAddresses& addresses = addresses_.emplace_back();
    for (const std::string& source : sources) addresses.sources.insert(ip(source));
    for (const std::string& destination : destinations)
      addresses.destinations.insert(Via::parse(destination).value_or(Via{}));
    const Via first = Via::parse(destinations.front()).value_or(Via{});
    Probe& probe = probes_.emplace_back(
        Probe{End::outside(ip(sources.front())), End::outside(first.ip), {Protocol::udp, first.port}});
    probe.header.source_port = source_port;
    Attempt& attempt = attempts_.emplace_back();
    attempt.probe = &probe;
    attempt.addresses = &addresses;
    return attempt;
  }

  std::size_t count() {
    std::vector<Attempt*> all;
    for (Attempt& attempt : attempts_) all.push_back(&attempt);
    return rounds_of(all).size();
  }

 private:
  std::deque<Probe> probes_;
  std::deque<RequestAddresses> addresses_;
  std::deque<Attempt> attempts_;
};

TEST_F(Rounds, OneDifferentAddressOrPortIsEnough) {
  add({"10.0.0.1"}, 53, {"192.0.2.1:80", "10.0.1.1:8080"});
  add({"10.0.0.2"}, 53, {"192.0.2.1:80", "10.0.1.1:8080"});
  add({"10.0.0.1"}, 54, {"192.0.2.1:80", "10.0.1.1:8080"});
  add({"10.0.0.1"}, 53, {"10.0.1.1:80"});
  add({"10.0.0.1"}, 53, {"10.0.1.2:8080"});
  EXPECT_EQ(count(), 1);
}

TEST_F(Rounds, ARequestForAVipMayBecomeOneForItsBackend) {
  add({"10.0.0.1"}, 53, {"192.0.2.1:80", "10.0.1.1:8080"});
  add({"10.0.0.1"}, 53, {"10.0.1.1:8080"});
  EXPECT_EQ(count(), 2);
}

TEST_F(Rounds, SnatMayGiveTwoRequestsOneSource) {
  add({"10.0.0.1", "203.0.113.2"}, 53, {"192.0.2.1:80"});
  add({"10.0.0.2", "203.0.113.2"}, 53, {"192.0.2.1:80"});
  EXPECT_EQ(count(), 2);
}

TEST_F(Rounds, ATranslatedRequestMayLookLikeAReply) {
  add({"10.0.0.1"}, 53, {"192.0.2.1:80", "10.0.1.1:8080"});
  add({"10.0.1.2"}, 8080, {"10.0.0.1:53"});
  EXPECT_EQ(count(), 1);
  add({"10.0.1.1"}, 8080, {"10.0.0.1:53"});
  EXPECT_EQ(count(), 2);
}

TEST_F(Rounds, SnatWithAPortRangeMayPickAnyPort) {
  const RequestAddresses with_range{{ip("10.0.0.1"), ip("203.0.113.2")}, {{ip("192.0.2.1"), 123}}, false};
  add({"10.0.0.1"}, 40000, {"192.0.2.1:123"}).addresses = &with_range;
  add({"192.0.2.1"}, 124, {"203.0.113.2:5000"});
  EXPECT_EQ(count(), 1);
  add({"192.0.2.1"}, 123, {"203.0.113.2:5000"});
  EXPECT_EQ(count(), 2);
}

TEST_F(Rounds, UnknownAddressesMayBeAny) {
  add({"10.0.0.1"}, 53, {"192.0.2.1:80"});
  add({"10.0.0.2"}, 54, {"192.0.2.2:81"}).addresses = nullptr;
  EXPECT_EQ(count(), 2);
}

TEST_F(Rounds, EphemeralPortsDifferAnyway) {
  add({"10.0.0.1"}, 0, {"192.0.2.1:80"}).addresses = nullptr;
  add({"10.0.0.1"}, 0, {"192.0.2.1:80"}).addresses = nullptr;
  EXPECT_EQ(count(), 1);
}

}  // namespace
}  // namespace kiln::checks::rounds_test

#include "checks/packets/rounds.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <tuple>

namespace kiln::checks {
namespace {

/// The switch queues at most 100 packets for ovn-controller.
constexpr std::size_t kMostPerRound = 100;
/// An attempt looks for a place in so many rounds.
constexpr std::size_t kMostOpenRounds = 500;

/// False if connection tracking could take one probe for part of the other's connection.
bool can_share_round(const Probe& one, const Probe& other) {
  const int port = one.fixed_source_port();
  const int other_port = other.fixed_source_port();
  if (port == 0) return true;
  // Each port tracks its own connections, and OVN itself answers DHCP.
  if (one.exchange != Exchange::connection && one.exchange == other.exchange) return one.from != other.from;
  if (one.from.ip.v6 != other.from.ip.v6 || one.service.protocol != other.service.protocol) return true;
  const bool is_crosswise = port == other.service.port || other_port == one.service.port;
  if (port != other_port && !is_crosswise) return true;
  // Only a load balancer changes the destination port.
  const auto keeps_port = [](const Probe& probe) {
    return !probe.via && (probe.to.is_outside || !probe.to.port.empty());
  };
  if (keeps_port(one) && keeps_port(other) && one.service.port != other.service.port && !is_crosswise)
    return true;
  const auto is_direct = [](const Probe& probe) {
    return !probe.via && !probe.from.port.empty() && !probe.to.port.empty();
  };
  const auto ends = [](const Probe& probe) {
    return std::set<Via>{{probe.from.ip, probe.fixed_source_port()}, {probe.to.ip, probe.service.port}};
  };
  return is_direct(one) && is_direct(other) && ends(one) != ends(other);
}

}  // namespace

std::vector<Round> rounds_of(std::vector<Attempt*> attempts) {
  const auto group_of = [](const Attempt* attempt) {
    return std::tuple<const std::vector<Claim>&, bool>(attempt->claims,
                                                       attempt->probe->fixed_source_port() != 0);
  };
  std::ranges::stable_sort(attempts, {}, group_of);
  std::vector<Round> rounds;
  std::size_t first_open = 0;
  for (Attempt* const attempt : attempts) {
    const auto fits = [&](const Attempt* other) { return can_share_round(*attempt->probe, *other->probe); };
    while (first_open < rounds.size() &&
           (rounds[first_open].size() == kMostPerRound || rounds.size() - first_open > kMostOpenRounds ||
            group_of(rounds[first_open].front()) != group_of(attempt)))
      ++first_open;
    std::size_t at = first_open;
    while (at < rounds.size() &&
           (rounds[at].size() == kMostPerRound || !std::ranges::all_of(rounds[at], fits)))
      ++at;
    (at == rounds.size() ? rounds.emplace_back() : rounds[at]).push_back(attempt);
  }
  return rounds;
}

}  // namespace kiln::checks

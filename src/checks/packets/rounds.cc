#include "checks/packets/rounds.h"

#include <algorithm>
#include <cstddef>
#include <tuple>

namespace kiln::checks {
namespace {

/// The switch queues at most 100 packets for ovn-controller.
constexpr std::size_t kMostPerRound = 100;
/// An attempt looks for a place in so many rounds.
constexpr std::size_t kMostOpenRounds = 500;

template <typename Set>
bool intersect(const Set& one, const Set& other) {
  return std::ranges::find_first_of(one, other) != one.end();
}

bool may_have_source_port(const Attempt& attempt, int port) {
  return !attempt.addresses->keeps_source_port || attempt.probe->fixed_source_port() == port;
}

/// True if the first request may be addressed to the sender of the second.
bool may_answer(const Attempt& one, const Attempt& other) {
  return std::ranges::any_of(one.addresses->destinations, [&](const Via& destination) {
    return other.addresses->sources.contains(destination.ip) && may_have_source_port(other, destination.port);
  });
}

/// False if connection tracking could take one attempt for part of the other's connection.
bool can_share_round(const Attempt& one, const Attempt& other) {
  const Probe& first = *one.probe;
  const Probe& second = *other.probe;
  if (first.fixed_source_port() == 0) return true;
  // Each port tracks its own connections, and OVN itself answers DHCP.
  if (first.exchange != Exchange::connection && first.exchange == second.exchange)
    return first.from != second.from;
  if (first.from.ip.v6 != second.from.ip.v6 || first.service.protocol != second.service.protocol) return true;
  if (one.addresses == nullptr || other.addresses == nullptr) return false;
  const bool may_be_equal = (may_have_source_port(one, second.fixed_source_port()) ||
                             may_have_source_port(other, first.fixed_source_port())) &&
                            intersect(one.addresses->sources, other.addresses->sources) &&
                            intersect(one.addresses->destinations, other.addresses->destinations);
  return !may_be_equal && !(may_answer(one, other) && may_answer(other, one));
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
    const auto fits = [&](const Attempt* other) { return can_share_round(*attempt, *other); };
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

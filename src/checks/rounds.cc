#include "checks/rounds.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <tuple>

namespace kiln::checks {
namespace {

/// The switch queues at most 100 packets for ovn-controller.
constexpr std::size_t kMostPerRound = 100;

/// False if connection tracking could take one probe for part of the other's connection.
bool can_share_round(const Probe& one, const Probe& other) {
  const int port = one.header.source_port;
  const int other_port = other.header.source_port;
  if (port == 0 || other_port == 0) return port == other_port;
  if (port != other_port && port != other.service.port && other_port != one.service.port) return true;
  const auto is_direct = [](const Probe& probe) {
    return !probe.via && !probe.from.port.empty() && !probe.to.port.empty();
  };
  const auto ends = [](const Probe& probe) {
    return std::set<Via>{{probe.from.ip, probe.header.source_port}, {probe.to.ip, probe.service.port}};
  };
  return is_direct(one) && is_direct(other) && ends(one) != ends(other);
}

}  // namespace

std::vector<Round> rounds_of(std::vector<Attempt*> attempts) {
  std::ranges::stable_sort(attempts, {}, [](const Attempt* attempt) { return std::tie(attempt->claims); });
  std::vector<Round> rounds;
  for (Attempt* const attempt : attempts) {
    const auto fits = [&](const Attempt* other) {
      return other->claims == attempt->claims && can_share_round(*attempt->probe, *other->probe);
    };
    if (rounds.empty() || rounds.back().size() == kMostPerRound || !std::ranges::all_of(rounds.back(), fits))
      rounds.emplace_back();
    rounds.back().push_back(attempt);
  }
  return rounds;
}

}  // namespace kiln::checks

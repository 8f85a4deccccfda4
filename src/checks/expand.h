#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "checks/classes.h"
#include "checks/forwarding.h"
#include "checks/network.h"
#include "checks/probe.h"
#include "model/spec.h"
#include "model/traffic.h"

/// From a check to the probes that decide it.

namespace kiln::checks {

/// The limit for one check, and for one comparison of two networks.
inline constexpr std::size_t kMostProbes = 100'000;

struct Expansion {
  std::vector<Probe> probes;
  /// The combinations of source, target and port that the probes stand for. A class of outside addresses
  /// counts as one endpoint.
  std::uint64_t connections = 0;
  std::vector<std::string> problems;  ///< why kiln cannot decide the check
  std::vector<std::string> notes;     ///< what was left out
  std::set<std::string> ports;        ///< the labels of all ports that it is about
  bool is_resolved = true;            ///< false if an endpoint names nothing
};

/// The traffic of a check. A `ping` is an ICMP check between two workloads.
TrafficSpec traffic_of(const CheckSpec& check);

/// Applies one entry of `except` to the sides of a check: to each side with `*`, or else to `from`, or else
/// to `to`. `remove` returns false if a side has no such endpoint.
template <typename Side, typename Remove>
void apply_exception(Side& from, Side& to, bool from_has_wildcard, bool to_has_wildcard, Remove remove) {
  if (from_has_wildcard) remove(from);
  if (to_has_wildcard) remove(to);
  if (!from_has_wildcard && !to_has_wildcard && !remove(from)) remove(to);
}

Expansion expand(const TrafficSpec& traffic, const Forwarding& forwarding, const Distinctions& distinctions);

/// The one probe of `kiln trace`. It uses IPv4 if both ends have such an address.
Result<Probe> single_probe(const std::string& from, const std::string& to, const Service& service,
                           const Forwarding& forwarding);

/// False if the ends have different IP versions, or if one is link-local and they are not on one link.
bool can_connect(const End& from, const End& to, const Network& network);

}  // namespace kiln::checks

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/error.h"
#include "checks/compare/changed_paths.h"
#include "checks/compare/pair_paths.h"
#include "checks/paths/analysis.h"
#include "checks/paths/forwarding.h"
#include "checks/paths/network.h"
#include "checks/probes/classes.h"
#include "checks/probes/closed_pairs.h"
#include "checks/probes/probe.h"
#include "checks/probes/sampler.h"
#include "model/spec.h"
#include "model/traffic.h"

/// From a check to the probes that decide it.

namespace kiln::checks {

struct Expansion {
  /// The combinations of source, target and port that the probes stand for. A class of outside addresses
  /// counts as one endpoint.
  std::uint64_t connections = 0;
  std::vector<std::string> problems;  ///< why kiln cannot decide the check
  std::vector<std::string> notes;     ///< what was left out
  std::set<std::string> ports;        ///< the labels of all ports that a check with `allow` is about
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

/// What the checks of one run share.
struct ExpansionContext {
  const Analysis& analysis;
  const Distinctions& distinctions;
  PortClasses& port_classes;
  Sampler& sampler;
  std::size_t checks = 1;               ///< in the run
  bool is_exhaustive = false;           ///< see TestbedOptions
  const ChangedPaths* only = nullptr;   ///< if set, connections on other paths are left out
  bool has_all_port_classes = false;    ///< also those that the rules on a path do not tell apart
  bool exempts_every_port = false;      ///< see dns_responder.h
  ClosedPairs* closed_pairs = nullptr;  ///< null if every pair is to be followed
};

/// Adds the probes of a check to the sampler.
Expansion expand(const TrafficSpec& traffic, const ExpansionContext& context);

/// The first probe of `kiln trace`. Unless `v6` is set, it uses IPv4 if both ends have such an address.
Result<Probe> single_probe(const std::string& from, const std::string& to, const Service& service,
                           std::optional<bool> v6, const Forwarding& forwarding,
                           const Distinctions& distinctions);

/// False if the ends have different IP versions, or if one is link-local and they are not on one link.
bool can_connect(const End& from, const End& to, const Network& network);

}  // namespace kiln::checks

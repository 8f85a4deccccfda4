#pragma once

#include <set>
#include <vector>

#include "checks/network.h"
#include "checks/probe.h"

namespace kiln::checks {

/// Finds the switches whose hosts can be affected by the rows that differ between two networks.
class AffectedSwitches {
 public:
  /// Both must outlive it.
  AffectedSwitches(const Network& before, const Network& after);

  /// An address that NAT or a load balancer translates can lead to any switch.
  bool has(const End& end) const;

 private:
  void add_holders(const Network& network, std::set<Uuid> changed);
  void add_paths_through(const Network& network);

  std::vector<const Network*> networks_;
  std::set<Uuid> switches_;
  bool everything_ = false;
};

}  // namespace kiln::checks

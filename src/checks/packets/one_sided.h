#pragma once

#include <set>
#include <vector>

#include "base/error.h"
#include "checks/packets/hosts.h"

namespace kiln::checks {

/// Finds the TCP connections of which connection tracking sees only the requests, because an
/// `allow-stateless` ACL takes the replies past it. The sandbox's datapath keeps such a connection. The
/// kernel's marks all packets after the SYN as invalid.
class OneSided {
 public:
  OneSided(const Testbed& testbed, const Rules& rules);

  /// Call it for each course of a probe before its attempts are sent.
  void watch(const Probe& probe, const Course& course);
  /// Makes the successful attempts of the last round undecided if they are one-sided.
  Result<> judge(const std::vector<Attempt*>& attempts) const;

 private:
  const Testbed& testbed_;
  std::set<Uuid> switches_;  ///< that have such an ACL
  std::set<Probe> watched_;
};

}  // namespace kiln::checks

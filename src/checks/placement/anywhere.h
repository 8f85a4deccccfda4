#pragma once

#include <map>
#include <unordered_map>
#include <vector>

#include "checks/paths/forwarding.h"

namespace kiln::checks {

/// Finds the rows on a path that are not in anywhere.txt, and so may act differently on different nodes.
class Anywhere {
 public:
  /// `forwarding` must outlive this object.
  explicit Anywhere(const Forwarding& forwarding);

  /// True if the probe may meet such an ACL, policy or QoS rule. The rows then do not show where it ends.
  bool meets_other_rule(const Probe& probe, const Course& course) const;
  /// True if the course passes any other such row, or a translation of a router with a gateway.
  bool passes_other_row(const Course& course) const;

 private:
  bool has(const network::Row& row) const;

  const Forwarding& forwarding_;
  bool has_global_options_ = true;
  std::map<Uuid, std::vector<const Rule*>> other_rules_;  ///< by datapath
  mutable std::unordered_map<Uuid, bool> rows_;
};

}  // namespace kiln::checks

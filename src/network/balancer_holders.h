#pragma once

#include <map>
#include <set>
#include <vector>

#include "network/model.h"
#include "network/row.h"

namespace kiln::network {

/// The switches and routers that apply each load balancer. Groups are not expanded, because many switches may
/// share a group of many load balancers.
class BalancerHolders {
 public:
  explicit BalancerHolders(const Model& model);

  bool is_attached(const Row& balancer) const { return attachments_.contains(&balancer); }
  bool holds(const Row* holder, const Row& balancer) const;
  /// Its cost grows with the number of holders.
  std::set<const Row*> all_of(const Row& balancer) const;

 private:
  /// The holders that refer to a load balancer or to a group.
  std::map<const Row*, std::set<const Row*>> holders_;
  /// By load balancer: its keys in `holders_`.
  std::map<const Row*, std::vector<const Row*>> attachments_;
};

}  // namespace kiln::network

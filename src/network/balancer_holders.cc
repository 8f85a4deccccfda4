#include "network/balancer_holders.h"

#include <algorithm>
#include <set>

#include "catalog/catalog.h"
#include "model/row.h"
#include "network/model.h"
#include "network/row.h"

namespace kiln::network {

BalancerHolders::BalancerHolders(const Model& model) {
  for (const RowKind* kind : {&catalog::logical_router(), &catalog::logical_switch()})
    for (const Row& holder : model.all(*kind))
      for (const char* const key : {"load-balancers", "load-balancer-groups"})
        for (const Row* attached : model.references(holder, key)) holders_[attached].insert(&holder);
  for (const auto& [attached, holders] : holders_)
    if (attached->kind == &catalog::load_balancer())
      attachments_[attached].push_back(attached);
    else
      for (const Row* balancer : model.references(*attached, "load-balancers"))
        attachments_[balancer].push_back(attached);
}

bool BalancerHolders::holds(const Row* holder, const Row& balancer) const {
  return is_attached(balancer) && std::ranges::any_of(attachments_.at(&balancer), [&](const Row* attached) {
           return holders_.at(attached).contains(holder);
         });
}

std::set<const Row*> BalancerHolders::all_of(const Row& balancer) const {
  std::set<const Row*> all;
  if (is_attached(balancer))
    for (const Row* attached : attachments_.at(&balancer))
      all.insert(holders_.at(attached).begin(), holders_.at(attached).end());
  return all;
}

}  // namespace kiln::network

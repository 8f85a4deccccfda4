#include "network/filters.h"

#include <fmt/core.h>

#include "base/option_flag.h"
#include "catalog/catalog.h"

namespace kiln::network {

Rank rank_of(const Row& acl) {
  const Stage from_port =
      turns_on(acl.option("apply-after-lb")) ? Stage::from_port_after_lb : Stage::from_port;
  return {.stage = acl.text("direction") == "to-lport" ? Stage::to_port : from_port,
          .tier = acl.number("tier").value_or(0),
          .priority = acl.number("priority").value_or(0)};
}

bool may_override(const Row& acl, const Row& other) {
  const Rank first = rank_of(acl);
  const Rank second = rank_of(other);
  return first.stage == second.stage && !second.precedes(first) &&
         (acl.text("action") != "pass" || first.tier == second.tier);
}

std::map<const Row*, std::vector<const Row*>> acls_by_switch(const Model& model) {
  std::map<const Row*, std::vector<const Row*>> acls;
  for (const Row& acl : model.all(catalog::switch_acl())) acls[acl.parent].push_back(&acl);
  for (const Row& acl : model.all(catalog::acl()))
    for (const Row* on : model.switches_of(*acl.parent)) acls[on].push_back(&acl);
  return acls;
}

bool drops_or_will_by_default(const Model& live) {
  return drops_by_default(live) || drops_by_default(Model(*live.desired()));
}

std::string describe_acl(const Row& acl) {
  const Rank rank = rank_of(acl);
  return fmt::format(
      "{}, {}priority {}, {}{}, {}", acl.text("action"),
      rank.tier == 0 ? "" : fmt::format("tier {}, ", rank.tier), rank.priority, acl.text("direction"),
      rank.stage == Stage::from_port_after_lb ? " after load balancing" : "", acl.text("match"));
}

}  // namespace kiln::network

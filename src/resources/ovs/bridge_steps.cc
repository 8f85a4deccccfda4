#include "resources/ovs/bridge_steps.h"

#include <set>

#include "resources/ovs/bridge_unit.h"
#include "resources/ovs/rows.h"
#include "resources/paths.h"
#include "resources/steps.h"

namespace kiln::resources {

std::string why_way_in_stays(const HeldAddress& address, const HostName& host) {
  return address.address + " on " + address.link + " is the address at which kiln reaches " + host +
         ": give the node a different address first";
}

std::vector<Action> remove_unused_pairs(const HostLinks& now, const std::string& bridge,
                                        const HostLinks& later) {
  std::vector<Action> actions;
  for (const std::string& nic : now.nics_of(bridge))
    if (const LinkSeen* link = now.find(nic);
        link != nullptr && JoinLinks::are(nic, link->lower) && !later.is_taken(nic))
      actions.emplace_back(RemoveLink{nic});
  return actions;
}

void guard_bridge(Step& step, const std::string& bridge, const std::vector<std::string>& links,
                  const HostLinks& now) {
  std::set<std::string> all = now.nics_of(bridge);
  all.insert(links.begin(), links.end());
  all.insert(bridge);
  arm(step, {.unit = bridge_unit(bridge),
             .files = {unit_path(bridge_unit(bridge)), bridge_rule_look(bridge).path},
             .links = now.with_uppers({all.begin(), all.end()})});
}

}  // namespace kiln::resources

#pragma once

#include <vector>

#include "model/trouble.h"
#include "resources/context.h"

namespace kiln::resources {

/// ovn-nb(5), NB_Global.options and Load_Balancer.
inline RowsLook global_options_look() {
  return {Database::northbound, "NB_Global", {"options"}};
}
inline RowsLook load_balancers_look() {
  return {Database::northbound, "Load_Balancer", {"external_ids", "name", "vips"}};
}

/// What beside() and obstacles() look at.
std::vector<Probe> probes_of_beside(const Desired& desired, const Placement& placement);

/// What others have beside kiln's, and what they have set on kiln's own rows without a key of the file for
/// it: kiln leaves it alone, and says that it is there. Sorted by kind and text.
std::vector<Beside> beside(const Context& context);

/// What of it can keep packets from a port of kiln's: an ACL that drops and that no ACL which allows comes
/// before, a port that has an address of kiln's too, a load balancer with one. A policy, in which some are
/// let through before the rest is dropped, is no trouble.
std::vector<Trouble> obstacles(const Context& context);

}  // namespace kiln::resources

#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/diag.h"
#include "model/run_input.h"
#include "resources/placement.h"
#include "resources/resource.h"

/// From the desired state to the resources of all kinds, and to what they look at.

namespace kiln::resources {

/// Every node runs everything that it might turn out to run.
Placement widest(const Desired& desired);

/// What to look at before placement is known: everything that any node might turn out to run.
std::vector<Probe> probes_of_resources(const RunInput& desired);

/// The same for these resources alone, for a plan that is looked at again.
std::vector<Probe> probes_of(const RunInput& desired, const std::set<ResourceId>& ids);

/// Every wanted resource, and every resource of ours in the facts that is no longer wanted. In no order.
Resources make_resources(const RunInput& desired, const Placement& placement, const Facts& facts);

/// The resources that a plan needs: all but the rows that are up to date and that no other of them needs.
struct ResourcesToPlan {
  Resources resources;
  std::size_t omitted_rows = 0;
};
ResourcesToPlan make_resources_to_plan(const RunInput& desired, const Placement& placement,
                                       const Facts& facts);

/// Units that the file wants to run, by node: those of OVN, and kiln's own.
std::map<HostName, std::set<std::string>> units_to_run(const RunInput& desired, const Placement& placement,
                                                       const Facts& facts);

/// Why the databases stay on a node where nobody else would have them; part of why their change is put off.
inline constexpr const char* kLastCentral =
    "it is the last central node, and all rows would be lost; set `[safety] allow-last-central-removal = "
    "true` to allow this";

/// Why the only central does not move to another address.
inline constexpr const char* kOnlyCentral =
    "it is the only member, so it has no cluster to rejoin; add a second central node, move this one, then "
    "remove the second";

/// True for the removal of something that the file has elsewhere: a workload that moves to another node.
bool moves(const ResourceId& removed, const Desired& desired);

/// Of what can be removed, whatever could not be looked at: "what the file no longer has on n2 is not known:
/// …".
std::vector<std::string> unread_marks(const Desired& desired, const Placement& placement, const Facts& facts);

}  // namespace kiln::resources

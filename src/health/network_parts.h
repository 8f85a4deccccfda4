#pragma once

#include <string>
#include <vector>

#include "base/diag.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "model/trouble.h"
#include "resources/context.h"

/// The checks behind networks.h.

namespace kiln::health {

/// A configured row that cannot work, given the other configured rows and the unmanaged rows in the database.
struct UnusableRow {
  const RowSpec* row = nullptr;
  const char* key = "";  ///< at fault
  std::string problem;
  std::string fix;
  bool may_be_written = false;  ///< the missing part can only be created after this row
  std::string entry = {};       ///< the key at fault within the map `key`, or ""
};

/// Matches that name a missing set or group, or a field that the running release does not have.
void add_unusable_matches(const resources::Context& context, std::vector<UnusableRow>& found);
/// Ports, next hops, gateways and DHCP options that do not exist, and port names that are taken.
void add_unusable_references(const resources::Context& context, std::vector<UnusableRow>& found);
std::vector<Probe> reference_probes(const Desired& desired);
/// True if the database has an unmanaged row of this kind and name.
bool has_unmanaged(const resources::Context& context, const RowKind& kind, const std::string& name);
/// True if this address set or port group is configured, or is an unmanaged row.
bool will_exist(const resources::Context& context, const RowKind& kind, const std::string& name);
/// The same for `$name`, which may also be a set that ovn-northd generates.
bool has_address_set(const resources::Context& context, const std::string& name);

/// Router ports without a network, if the schema of the northbound database requires one.
void check_port_networks(const resources::Context& context, Diags& diags);
/// Refuses a switch port as the `peer` of a router port on OVN 23.03, whose ovn-northd aborts on it.
void check_fatal_peers(const resources::Context& context, Diags& diags);
/// Refuses IPv6 selection fields where the live schema lacks them.
void check_selection_fields(const resources::Context& context, Diags& diags);

/// Unbound gateways, and ports whose requested chassis does not exist.
void add_chassis_troubles(const resources::Context& context, std::vector<Trouble>& troubles,
                          std::vector<std::string>& unchecked);
void add_physnet_troubles(const resources::Context& context, std::vector<Trouble>& troubles,
                          std::vector<std::string>& unchecked);
void add_down_port_troubles(const resources::Context& context, std::vector<Trouble>& troubles);
/// Unmanaged ACLs that let through traffic which a managed ACL, or the default, would drop.
void add_unmanaged_allow_troubles(const resources::Context& context, std::vector<Trouble>& troubles);

}  // namespace kiln::health

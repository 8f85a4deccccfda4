#pragma once

#include <string>
#include <vector>

#include "base/diag.h"
#include "model/finding.h"
#include "model/look.h"
#include "model/row.h"
#include "model/spec.h"
#include "resources/context.h"

/// The checks behind networks.h.

namespace kiln::health {

/// Adds the configured rows that the rules find broken in the live database, and the names of those that they
/// cannot judge.
void add_rule_troubles(const resources::Context& context, std::vector<Finding>& troubles,
                       std::vector<std::string>& unchecked);

/// Router ports without a network, if the schema of the northbound database requires one.
void check_port_networks(const resources::Context& context, Diags& diags);
/// Refuses a switch port as the `peer` of a router port on OVN 23.03, whose ovn-northd aborts on it.
void check_fatal_peers(const resources::Context& context, Diags& diags);
/// Refuses IPv6 selection fields where the live schema lacks them.
void check_selection_fields(const resources::Context& context, Diags& diags);

/// Gateways that no chassis has claimed.
void add_gateway_troubles(const resources::Context& context, std::vector<Finding>& troubles,
                          std::vector<std::string>& unchecked);
void add_down_port_troubles(const resources::Context& context, std::vector<Finding>& troubles);
}  // namespace kiln::health

#pragma once

#include "base/diag.h"
#include "config/checks/topology.h"
#include "config/syntax/string_places.h"
#include "model/spec.h"

/// Checks for rows that the northbound database accepts, but that OVN then ignores or misreads. If the
/// configuration alone shows that the row cannot work, the finding is an error or a doubt (doubts.h). It is a
/// warning if an unmanaged row or key could make it work.

namespace kiln::config {

/// Runs all the checks below. The configuration must be expanded and have no errors.
void check_logical_network(const Desired& desired, const SourceTexts& sources, Diags& diags);

/// Reports a next hop of a route or policy that is in no configured network of its router.
void report_unreachable_hop(const RowSpec& router, bool may_be_unmanaged, const Span& place,
                            const std::string& hop, const std::string& help, Diags& diags);

// Each is in the file of its name.
void check_chassis_names(const Desired& desired, Diags& diags);
void check_dhcp(const Desired& desired, Diags& diags);
void check_dns(const Desired& desired, Diags& diags);
void check_gateways(const Desired& desired, Diags& diags);
void check_health_checks(const Desired& desired, Topology& topology, Diags& diags);
void check_ipam(const Desired& desired, Diags& diags);
void check_load_balancers(const Desired& desired, Diags& diags);
void check_match_ports(const Desired& desired, Topology& topology, const SourceTexts& sources, Diags& diags);
void check_physnets(const Desired& desired, const Topology& topology, Diags& diags);
void check_pings(const Desired& desired, Diags& diags);
void check_port_references(const Desired& desired, Topology& topology, Diags& diags);
void check_rate_limits(const Desired& desired, Diags& diags);
void check_router_addresses(const Desired& desired, const Topology& topology, Diags& diags);
void check_routing(const Desired& desired, Diags& diags);
void check_row_settings(const Desired& desired, Diags& diags);
void check_switch_ports(const Desired& desired, Diags& diags);
void check_table_limits(const Desired& desired, Diags& diags);
void check_tunnel_keys(const Desired& desired, Diags& diags);
void check_virtual_addresses(const Desired& desired, const Topology& topology, Diags& diags);

}  // namespace kiln::config

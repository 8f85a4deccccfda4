#pragma once

#include <fmt/format.h>

#include "catalog/catalog.h"
#include "network/finding.h"
#include "network/ports.h"

/// Rules about rows that the northbound database accepts, but that OVN then ignores or misreads. Each runs on
/// any model: a configuration, live rows, or live rows with a plan applied.

namespace kiln::network {

/// The three groups of rules, in the order in which a configuration can meet them. The first needs only
/// expanded shorthands, the second also valid values, and the third all generated rows.
void check_ports_and_matches(Report& report);
void check_router_values(Report& report);
void check_connections(Report& report);
/// All three.
void check_rows(Report& report);

/// True if a configuration's load balancer may have this entry in `vips`.
bool is_vip(const std::string& text, const std::string& backends);
/// True if the model cannot show all ports and gateways of the router.
bool may_have_unmanaged_parts(const Model& model, const Row& router);

// The single rules, in rules/.
void check_acl_order(Report& report);
void check_unmanaged_acls(Report& report);
void check_dead_ends(Report& report);
void check_overrides(Report& report);
void check_syntax(Report& report);
void check_unused_rows(Report& report);
void check_port_addresses(Report& report);
void check_router_addresses(Report& report);
void check_orphaned_ports(Report& report);
void check_switch_port_names(Report& report);
void check_port_names(Report& report);
void check_chassis_names(Report& report);
void check_placement(Report& report);
void check_physnets(Report& report);
void check_dhcp(Report& report);
void check_dns(Report& report);
void check_gateways(Report& report);
void check_health_checks(Report& report);
void check_ipam(Report& report);
void check_vips(Report& report);
void check_load_balancers(Report& report);
void check_virtual_addresses(Report& report);
void check_matches(Report& report);
void check_match_ports(Report& report);
void check_port_references(Report& report);
void check_rate_limits(Report& report);
void check_nat_addresses(Report& report);
void check_row_settings(Report& report);
void check_routes(Report& report);
void check_routing(Report& report);
void check_switch_ports(Report& report);
void check_tunnel_keys(Report& report);

}  // namespace kiln::network

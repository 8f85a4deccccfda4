#include "network/rules.h"

namespace kiln::network {

void check_ports_and_matches(Report& report) {
  for (const auto rule : {check_port_addresses, check_switch_port_names, check_matches}) rule(report);
}

void check_router_values(Report& report) {
  for (const auto rule : {check_vips, check_nat_addresses, check_routes}) rule(report);
}

void check_connections(Report& report) {
  for (const auto rule : {check_port_names,
                          check_chassis_names,
                          check_dhcp,
                          check_gateways,
                          check_ipam,
                          check_router_addresses,
                          check_routing,
                          check_switch_ports,
                          check_virtual_addresses,
                          check_dns,
                          check_health_checks,
                          check_load_balancers,
                          check_dead_ends,
                          check_match_ports,
                          check_physnets,
                          check_port_references,
                          check_rate_limits,
                          check_row_settings,
                          check_tunnel_keys,
                          check_orphaned_ports,
                          check_acl_order,
                          check_placement,
                          check_unmanaged_acls})
    rule(report);
}

void check_rows(Report& report) {
  check_ports_and_matches(report);
  check_router_values(report);
  check_connections(report);
}

bool may_have_unmanaged_parts(const Model& model, const Row& router) {
  return !model.is_complete() && (model.desired()->has_external_databases() || router.flag("partly-managed"));
}

}  // namespace kiln::network


#include "config/checks/logical_network.h"
#include "base/diag.h"
#include "config/checks/doubts.h"
#include "config/checks/topology.h"
#include "config/syntax/string_places.h"
#include "model/spec.h"

namespace kiln::config {

void check_logical_network(const Desired& desired, const SourceTexts& sources, Diags& diags) {
  Topology topology(desired);
  Diags doubts;
  check_chassis_names(desired, doubts);
  check_dhcp(desired, doubts);
  check_gateways(desired, doubts);
  check_ipam(desired, doubts);
  check_router_addresses(desired, topology, doubts);
  check_routing(desired, doubts);
  check_switch_ports(desired, doubts);
  check_virtual_addresses(desired, topology, doubts);
  add_doubts(desired.safety, doubts, diags);

  check_dns(desired, diags);
  check_health_checks(desired, topology, diags);
  check_load_balancers(desired, diags);
  check_match_ports(desired, topology, sources, diags);
  check_physnets(desired, topology, diags);
  check_pings(desired, diags);
  check_port_references(desired, topology, diags);
  check_rate_limits(desired, diags);
  check_row_settings(desired, diags);
  check_table_limits(desired, diags);
  check_tunnel_keys(desired, diags);
}

}  // namespace kiln::config

kiln_layer(health RANK 6
  SOURCES beside.cc chassis_doubts.cc down_ports.cc exchange.cc gateway_state.cc
    host_checks.cc link_checks.cc in_the_way.cc live_network.cc live_vips.cc
    network_findings.cc networks.cc opens.cc probes.cc rejected_flows.cc rejected_rows.cc schema_limits.cc
    service_warnings.cc tunnel_summary.cc unbound_gateways.cc works.cc works_keys.cc works_links.cc
    works_listeners.cc works_provider.cc works_refusals.cc works_sequence.cc works_tunnels.cc
  DEPENDS base ovsdb pki model match catalog rows network resources
  TESTS ../pki/workbench_for_test.cc ../resources/resource_for_test.cc ../resources/operation_text_for_test.cc
    beside_test.cc exchange_test.cc host_checks_test.cc in_the_way_test.cc networks_test.cc opens_test.cc rejected_rows_test.cc service_warnings_test.cc works_listeners_test.cc works_test.cc)

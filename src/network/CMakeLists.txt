kiln_layer(network RANK 4
  SOURCES address_owners.cc audit.cc filters.cc finding.cc former_keys.cc frame.cc gateways.cc host_settings.cc model.cc
    network_index.cc ports.cc prefetch.cc provider_gateways.cc routing_table.cc row.cc rules.cc selectors.cc
    translations.cc ways.cc
    losses/comparison.cc losses/filtering.cc losses/guests.cc losses/routers.cc losses/services.cc
    recipes/security_acls.cc recipes/subnet_options.cc
    rules/acl_scope.cc rules/acls.cc rules/addresses.cc rules/chassis.cc rules/dead_ends.cc
    rules/dhcp.cc rules/dns.cc rules/gateways.cc rules/health_checks.cc rules/ipam.cc rules/load_balancers.cc rules/matches.cc rules/placement.cc
    rules/overrides.cc rules/port_references.cc rules/routing.cc rules/row_settings.cc
    rules/switch_ports.cc rules/syntax.cc rules/unmanaged_acls.cc rules/unused_rows.cc
    rules/virtual_addresses.cc
  DEPENDS base ovsdb model match catalog rows
  TESTS audit_test.cc filters_test.cc former_keys_test.cc frame_test.cc host_settings_test.cc model_test.cc
    translations_test.cc)

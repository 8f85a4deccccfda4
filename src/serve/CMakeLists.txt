kiln_layer(serve RANK 6
  SOURCES applied.cc call.cc chassis_probe.cc gateway_guard.cc http_server.cc northbound.cc ovirt_engine.cc provider.cc
    reconcile.cc reload.cc service.cc settings.cc settings_keeper.cc writer.cc
    api/attribute.cc api/fault.cc api/forwarded.cc api/openapi.cc api/query.cc api/resources.cc
    identity/accounts.cc identity/identity.cc identity/ovirt_sso.cc identity/secrets.cc
    networking/addresses.cc networking/collections.cc networking/dependencies.cc networking/dhcp.cc
    networking/dhcp_exceptions.cc networking/dns.cc networking/extra_dhcp_options.cc
    networking/floating_ips.cc networking/handlers.cc networking/lists.cc networking/migration.cc
    networking/networks.cc networking/ovirt_keys.cc networking/owner_rows.cc networking/port_forwardings.cc
    networking/port_rows.cc networking/ports.cc networking/quotas.cc networking/router_interfaces.cc
    networking/router_port_rows.cc networking/routers.cc networking/routes.cc networking/security_groups.cc
    networking/security_rules.cc networking/subnet_pools.cc networking/subnets.cc networking/virtual_ports.cc
    networking/zones.cc
    store/address_index.cc store/draft.cc store/object.cc store/other_rows.cc store/port_text.cc
    store/row_changes.cc store/row_set.cc store/store.cc
  DEPENDS base ovsdb model catalog rows network resources transport config
  LINK nlohmann_json::nlohmann_json OpenSSL::SSL Boost::headers crypt)
# Boost.Beast takes as long to compile as all the rest.
set_source_files_properties(http_server.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# pki's workbench makes the certificates that certificate_test.cc and trust_test.cc show to the resources.
kiln_layer(resources RANK 5
  SOURCES barrier.cc context.cc daemon.cc ids.cc kinds.cc kinds_page.cc placement.cc program_copy.cc removal.cc
    resources.cc services.cc steps.cc trusted.cc
    bgp/asn.cc bgp/checks.cc bgp/configuration.cc bgp/daemon.cc bgp/ports.cc bgp/seen.cc bgp/troubles.cc
    bgp/vrf.cc
    central/admitted.cc central/client.cc central/client_reset.cc central/database.cc central/election_timer.cc central/firewall.cc
    central/firewalld.cc central/joining.cc central/listen_target.cc central/listener.cc
    central/membership.cc central/northd.cc central/quorum_needed.cc central/rbac.cc central/reach.cc
    central/readiness.cc central/release_notes.cc central/rollout.cc central/schema.cc central/server.cc
    central/trace.cc central/unwanted_database.cc central/upgrade.cc
    clients/incus.cc clients/service.cc
    host/apt.cc host/authority.cc host/certificate.cc host/guard.cc host/holders.cc host/logging.cc
    host/mark.cc host/modes.cc host/openvswitch_package.cc host/own_certificate.cc host/package_files.cc
    host/host_releases.cc host/packages.cc host/tls_checks.cc host/trust.cc
    nb/api_sequence.cc nb/deployment.cc nb/global_options.cc nb/overlay_networks.cc nb/roster.cc nb/rows.cc
    ovs/attach_hook.cc ovs/bridge.cc ovs/bridge_ports.cc ovs/bridge_steps.cc ovs/bridge_unit.cc
    ovs/host_links.cc ovs/chassis.cc
    ovs/chassis_options.cc ovs/cms_options.cc
    ovs/openvswitch.cc ovs/plugged.cc ovs/port_columns.cc ovs/port_move.cc
    ovs/shared_list.cc ovs/stopped_guests.cc ovs/unwanted_bridge.cc ovs/unwanted_chassis.cc
    ovs/unwanted_workload.cc ovs/workload.cc ovs/workload_unit.cc
    podman/network_files.cc podman/podman.cc
    provider/files.cc provider/gateways.cc provider/object_name.cc provider/provider.cc
    provider/published_settings.cc provider/seen.cc provider/user.cc
    relay/relay.cc relay/remotes.cc relay/state.cc relay/unit.cc
    rows/adoption.cc rows/exclusive.cc rows/global_marks.cc rows/hold.cc rows/newer_values.cc rows/owned.cc
    rows/references.cc rows/referrers.cc rows/renames.cc rows/row_comparer.cc rows/unchanged_rows.cc
    rows/shared_vips.cc rows/unwanted_row.cc rows/wanted_row.cc
  DEPENDS base ovsdb pki model catalog rows network
  LINK nlohmann_json::nlohmann_json
  TESTS
    ../pki/workbench_for_test.cc resource_for_test.cc operation_text_for_test.cc kinds_test.cc maintenance_test.cc placement_test.cc
    bgp/bgp_test.cc host/host_releases_test.cc
    host/certificate_test.cc host/logging_test.cc host/openvswitch_package_test.cc host/packages_test.cc host/trust_test.cc host/authority_test.cc host/mark_test.cc host/tls_checks_test.cc
    central/client_test.cc central/database_test.cc central/unwanted_database_test.cc central/trace_test.cc central/election_timer_test.cc central/firewall_test.cc central/listener_test.cc central/northd_test.cc central/reach_test.cc central/release_notes_test.cc central/schema_test.cc central/upgrade_test.cc central/quorum_needed_test.cc
    ovs/bridge_test.cc ovs/host_links_test.cc
    ovs/chassis_test.cc ovs/integration_bridge_test.cc ovs/openvswitch_test.cc
    ovs/workload_test.cc ovs/unwanted_workload_test.cc ovs/leaving_test.cc
    relay/relay_test.cc nb/roster_test.cc nb/deployment_test.cc
    rows/logical_switch_test.cc rows/port_group_test.cc rows/logical_switch_port_test.cc rows/map_keys_test.cc rows/owned_test.cc
  TEST_LINK kiln_health)
kiln_shell(resources attach_hook bgp_links)
# Only these files need the large JSON header.
set_source_files_properties(podman/network_files.cc provider/object_name.cc provider/published_settings.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

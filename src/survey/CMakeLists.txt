kiln_layer(survey RANK 10
  SOURCES certificates.cc doctor.cc doctor_chassis.cc doctor_daemons.cc doctor_hosts.cc doctor_members.cc doctor_network.cc doctor_ports.cc doctor_security.cc doctor_services.cc import.cc import_api_rows.cc import_bgp.cc import_certificates.cc import_microovn.cc import_network.cc import_nodes.cc import_workloads.cc
    import_ovirt.cc ovirt_settings.cc python_ini.cc import_leave.cc import_names.cc import_provider.cc doctor_scale.cc
    logs.cc port_list.cc provider_rows.cc status.cc status_certificates.cc status_databases.cc status_networks.cc status_nodes.cc support.cc external.cc
    doctor_other_software.cc nft_ruleset.cc
    measurements.cc
    doctor_overrides.cc bgp_warnings.cc
    trials/trials.cc trials/transactions.cc trials/clients.cc trials/datapaths.cc trials/guests.cc trials/tunnels.cc trials/ipsec.cc
    drops/acl_log.cc drops/collect.cc drops/port_finder.cc drops/rule_finder.cc drops/suggestions.cc drops/summary.cc
    trials/exchange.cc trials/interfaces.cc trials/namespaces.cc trials/segments.cc trials/uplinks.cc trials/provider.cc trials/ping_checks.cc
    trials/processes.cc trials/return_paths.cc trials/host_causes.cc
  DEPENDS base ovsdb pki model catalog rows network resources health transport config serve planner engine checks
  LINK Boost::headers nlohmann_json::nlohmann_json
  TESTS drops/acl_log_test.cc drops/summary_test.cc
    doctor_daemons_test.cc python_ini_test.cc doctor_test.cc doctor_for_test.cc logs_test.cc status_bgp_test.cc status_test.cc
    measurements_test.cc
    doctor_scale_test.cc doctor_other_software_test.cc nft_ruleset_test.cc trials/tunnels_test.cc)

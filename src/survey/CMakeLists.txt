kiln_layer(survey RANK 10
  SOURCES certificates.cc external.cc import.cc import_api_rows.cc import_bgp.cc import_certificates.cc
    import_leave.cc import_microovn.cc import_names.cc import_network.cc import_nodes.cc import_ovirt.cc
    import_provider.cc import_text.cc import_workloads.cc logs.cc ovirt_settings.cc port_list.cc
    python_ini.cc status.cc status_certificates.cc status_databases.cc status_findings.cc status_networks.cc
    status_nodes.cc support.cc
    drops/acl_log.cc drops/collect.cc drops/port_finder.cc drops/rule_finder.cc drops/suggestions.cc
    drops/summary.cc
  DEPENDS base ovsdb pki model catalog rows network resources health transport config serve planner engine checks
  LINK Boost::headers nlohmann_json::nlohmann_json
  TESTS logs_test.cc python_ini_test.cc
    drops/acl_log_test.cc drops/summary_test.cc)

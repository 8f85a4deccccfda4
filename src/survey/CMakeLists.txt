kiln_layer(survey RANK 10
  SOURCES certificates.cc external.cc logs.cc port_list.cc status.cc status_certificates.cc status_databases.cc
    status_findings.cc status_networks.cc status_nodes.cc support.cc
  DEPENDS base ovsdb pki model catalog rows network resources health transport config planner engine
  LINK Boost::headers nlohmann_json::nlohmann_json
  TESTS logs_test.cc)

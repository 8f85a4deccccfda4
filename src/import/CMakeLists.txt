kiln_layer(import RANK 10
  SOURCES api_rows.cc bgp.cc certificates.cc import.cc leave.cc microovn.cc names.cc network.cc nodes.cc ovirt.cc
    ovirt_settings.cc provider.cc python_ini.cc text.cc workloads.cc
  DEPENDS base ovsdb pki model catalog rows network resources health transport config serve planner engine
  LINK Boost::headers nlohmann_json::nlohmann_json
  TESTS python_ini_test.cc)

kiln_layer(drops RANK 10
  SOURCES acl_log.cc collect.cc port_finder.cc rule_finder.cc suggestions.cc summary.cc
  DEPENDS base ovsdb model match catalog rows network resources health transport config engine
  LINK nlohmann_json::nlohmann_json
  TESTS acl_log_test.cc summary_test.cc)

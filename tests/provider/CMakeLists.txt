# The pure core of the network provider, on tables in memory. defects_test.cc runs a real ovsdb-server.
set(support "${PROJECT_SOURCE_DIR}/tests/support")
add_executable(kiln_provider_test
  access_test.cc dhcp_test.cc extensions_test.cc ovirt_test.cc ports_test.cc reconcile_test.cc routers_test.cc
  defects_test.cc ${PROJECT_SOURCE_DIR}/src/ovsdb/ovsdb_server_for_test.cc
  ${support}/fake_schema.cc ${support}/fake_transaction.cc)
target_include_directories(kiln_provider_test PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(kiln_provider_test PRIVATE
  kiln_serve kiln_match kiln_warnings GTest::gmock GTest::gtest_main nlohmann_json::nlohmann_json)
kiln_unit_tests(kiln_provider_test "provider/")

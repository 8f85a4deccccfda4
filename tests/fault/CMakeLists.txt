# kiln from plan to proof on a fake cluster that fails as the seed says.
add_executable(kiln_fault_test
  bring_up_test.cc clients_test.cc converge_test.cc drift.cc endpoints_test.cc every_kind_test.cc examples_test.cc fake_schema_test.cc "${PROJECT_SOURCE_DIR}/src/render/golden_for_test.cc" held_lease_test.cc host_network_test.cc identity_test.cc kill_sweep_test.cc lease_test.cc maintenance_test.cc moves_test.cc
  upgrade_report_test.cc odd_states_test.cc import_test.cc oracle_test.cc property_test.cc provider_test.cc quorum_test.cc recover_test.cc refused_test.cc rollout_test.cc saved_plan_test.cc seeded_faults_test.cc story.cc taken_away_test.cc trouble_test.cc upgrade_openvswitch_test.cc upgrade_test.cc
  every_row_sweep_test.cc fleet_test.cc chassis_rollout_test.cc relay_test.cc destroy_test.cc stopped_guest_test.cc
  held_port_test.cc lost_database_test.cc podman_test.cc units_test.cc
  review_test.cc membership_test.cc services_test.cc admission_test.cc)
# stdc++ first: else symbols that gmock leaves open would be taken from the first of kiln's archives that has a copy of
# them, and the real transport would be linked, which no test here may reach.
target_link_libraries(kiln_fault_test PRIVATE
  GTest::gmock GTest::gtest_main stdc++ kiln_test_support kiln_config kiln_import kiln_render kiln_source_path kiln_warnings)
kiln_compile(kiln_fault_test cold)
set(timeout 120)
if(KILN_SANITIZE OR CMAKE_CXX_FLAGS_DEBUG MATCHES "-O0")  # ten times slower, about
  set(timeout 900)
endif()
gtest_discover_tests(kiln_fault_test TEST_PREFIX "fault/" TEST_FILTER "-*Nightly*:Extended/*" DISCOVERY_TIMEOUT 60
  PROPERTIES LABELS fault TIMEOUT ${timeout})
# More seeds of the same tests.
gtest_discover_tests(kiln_fault_test TEST_PREFIX "extended/" TEST_FILTER "Extended/*" TEST_LIST kiln_extended_tests
  DISCOVERY_TIMEOUT 60 PROPERTIES LABELS extended TIMEOUT 1800)
# With KILN_NIGHTLY=1 in the environment; skipped without.
gtest_discover_tests(kiln_fault_test TEST_PREFIX "nightly/" TEST_FILTER "*Nightly*" TEST_LIST kiln_nightly_tests
  DISCOVERY_TIMEOUT 60 PROPERTIES LABELS nightly TIMEOUT 600)

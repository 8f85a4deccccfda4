# The two compatibility promises of docs/reference/compatibility.md. README.md describes the tests.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME compat/interface COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/interface.py" "${PROJECT_SOURCE_DIR}" "$<TARGET_FILE:kiln>")
add_test(NAME compat/interface-self-test COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/interface_test.py" "${PROJECT_SOURCE_DIR}" "$<TARGET_FILE:kiln>")
add_test(NAME compat/guard COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/guard_test.py")
add_test(NAME compat/node-files COMMAND "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/node_files_test.py")
set_tests_properties(compat/interface compat/interface-self-test compat/guard compat/node-files PROPERTIES LABELS meta TIMEOUT 180)

add_executable(kiln_compat_test deployment_records_test.cc local_files_test.cc outputs_test.cc
  "${PROJECT_SOURCE_DIR}/src/render/golden_for_test.cc")
target_include_directories(kiln_compat_test PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(kiln_compat_test PRIVATE
  kiln_cli nlohmann_json::nlohmann_json GTest::gmock GTest::gtest_main kiln_warnings)
kiln_unit_tests(kiln_compat_test "compat/")

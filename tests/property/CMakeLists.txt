# From a text in the file and a server's bytes to the diff, through all layers between.
set(page "${PROJECT_SOURCE_DIR}/docs/architecture.md")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${page}")
file(READ "${page}" text)
string(REGEX MATCH "```cpp\n([^`]*)```" found "${text}")
file(CONFIGURE OUTPUT kind_of_how_to.cc CONTENT "${CMAKE_MATCH_1}" @ONLY)

add_executable(kiln_property_test how_to_test.cc normal_forms_test.cc rows_test.cc spellings_test.cc
  "${CMAKE_CURRENT_BINARY_DIR}/kind_of_how_to.cc"
  "${PROJECT_SOURCE_DIR}/src/render/golden_for_test.cc" "${PROJECT_SOURCE_DIR}/src/pki/workbench_for_test.cc"
  "${PROJECT_SOURCE_DIR}/src/resources/resource_for_test.cc" "${PROJECT_SOURCE_DIR}/src/resources/operation_text_for_test.cc")
target_include_directories(kiln_property_test PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(kiln_property_test PRIVATE
  kiln_config kiln_planner kiln_import kiln_transport nlohmann_json::nlohmann_json GTest::gtest_main kiln_warnings)
kiln_unit_tests(kiln_property_test "property/")

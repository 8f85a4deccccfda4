# Texts of others into the functions that read them: a user's file, answers of a database server and of hosts,
# certificates. One file a target, NAME_fuzz.cc; tests/fuzz/corpus/NAME holds its seeds and each input that was once
# taken badly.
#
#   KILN_TESTS  NAME_replay runs a target once over its corpora: any compiler, no sanitizer needed (ctest -L fuzz)
#   KILN_FUZZ   NAME_fuzz is libFuzzer's program (clang; preset fuzz, ./check nightly); targets.txt lists them

set(KILN_FUZZ_LIST "${CMAKE_CURRENT_BINARY_DIR}/targets.txt")
file(WRITE "${KILN_FUZZ_LIST}" "")
if(KILN_FUZZ)
  add_custom_target(kiln_fuzz)
endif()

# kiln_fuzz_target(NAME LINK target… [SOURCES …] [CORPUS folder…]): CORPUS are folders with more inputs.
function(kiln_fuzz_target name)
  cmake_parse_arguments(PARSE_ARGV 1 fuzz "" "" "LINK;SOURCES;CORPUS")
  set(corpora "${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name}")
  foreach(folder IN LISTS fuzz_CORPUS)
    list(APPEND corpora "${PROJECT_SOURCE_DIR}/${folder}")
  endforeach()
  if(KILN_FUZZ)
    add_executable(${name}_fuzz ${name}_fuzz.cc ${fuzz_SOURCES})
    target_link_libraries(${name}_fuzz PRIVATE ${fuzz_LINK} kiln_warnings)
    target_link_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
    add_dependencies(kiln_fuzz ${name}_fuzz)
    list(JOIN corpora " " words)
    file(APPEND "${KILN_FUZZ_LIST}" "${name} ${words}\n")
  endif()
  if(KILN_TESTS)
    add_executable(${name}_replay replay.cc ${name}_fuzz.cc ${fuzz_SOURCES})
    target_link_libraries(${name}_replay PRIVATE ${fuzz_LINK} kiln_warnings)
    kiln_compile(${name}_replay test)
    add_dependencies(unit_tests ${name}_replay)
    add_test(NAME fuzz/${name} COMMAND ${name}_replay ${corpora})
    set_tests_properties(fuzz/${name} PROPERTIES LABELS fuzz TIMEOUT 60)
  endif()
endfunction()

set(render "${PROJECT_SOURCE_DIR}/src/render")
kiln_fuzz_target(config LINK kiln_config SOURCES ${render}/diag.cc ${render}/line.cc ${render}/style.cc
  CORPUS examples tests/golden/diag)
kiln_fuzz_target(ovsdb LINK kiln_ovsdb nlohmann_json::nlohmann_json)
kiln_fuzz_target(cluster_status LINK kiln_transport)
kiln_fuzz_target(links LINK kiln_transport nlohmann_json::nlohmann_json)
kiln_fuzz_target(look LINK kiln_transport)
kiln_fuzz_target(pem LINK kiln_pki OpenSSL::Crypto)
kiln_fuzz_target(saved_plan LINK kiln_planfile kiln_render)
kiln_fuzz_target(journal LINK kiln_render nlohmann_json::nlohmann_json)
kiln_fuzz_target(match LINK kiln_match)
set(support "${PROJECT_SOURCE_DIR}/tests/support")
kiln_fuzz_target(provider LINK kiln_serve kiln_match nlohmann_json::nlohmann_json
  SOURCES ${support}/fake_schema.cc ${support}/fake_transaction.cc)
foreach(target IN ITEMS provider_fuzz provider_replay)
  if(TARGET ${target})
    target_include_directories(${target} PRIVATE "${PROJECT_SOURCE_DIR}/tests")
  endif()
endforeach()

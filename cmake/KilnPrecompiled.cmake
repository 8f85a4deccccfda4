# KILN_PRECOMPILE: precompiled.h is parsed, and its templates are instantiated, once for each optimisation class instead of
# once for each unit. GCC 12 gains nothing from it. No source may depend on it: the linter compiles new files without it.
set(KILN_PRECOMPILE OFF CACHE BOOL "Precompile the headers that most sources use; for clang")

function(kiln_precompile target class)
  if(NOT KILN_PRECOMPILE)
    return()
  endif()
  set(common kiln_precompiled_${class})
  if(NOT TARGET ${common})
    file(CONFIGURE OUTPUT "${PROJECT_BINARY_DIR}/precompiled.cc" CONTENT "")
    add_library(${common} OBJECT "${PROJECT_BINARY_DIR}/precompiled.cc")
    target_include_directories(${common} PRIVATE "${PROJECT_SOURCE_DIR}/src")
    target_link_libraries(${common} PRIVATE kiln_warnings kiln_language nlohmann_json::nlohmann_json)
    target_compile_options(${common} PRIVATE ${KILN_OPTIONS_${class}})
    # The name is relative to src/, so that it is the same in every checkout.
    target_precompile_headers(${common} PRIVATE <../cmake/precompiled.h>)
    if(class STREQUAL "test")
      target_link_libraries(${common} PRIVATE GTest::gtest)
      target_precompile_headers(${common} PRIVATE <gtest/gtest.h> <gmock/gmock.h>)
    endif()
  endif()
  target_precompile_headers(${target} REUSE_FROM ${common})
endfunction()

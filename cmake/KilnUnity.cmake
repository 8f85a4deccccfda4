# KILN_UNITY: thirty sources of a target are compiled as one. What most of them have in common, headers and the code of
# types such as Fact and Desired, is three quarters of the time that one takes alone. No source may count on its
# neighbours: the dev preset, and clang-tidy for new files, take each alone and show whether it includes what it uses.
set(KILN_UNITY OFF CACHE BOOL "Compile several sources as one; for builds from nothing")
set(KILN_UNITY_BATCH 30 CACHE STRING "How many sources are compiled as one, where a target does not say")

function(kiln_unity target) # [BATCH n]
  cmake_parse_arguments(PARSE_ARGV 1 unity "" "BATCH" "")
  if(NOT unity_BATCH)
    set(unity_BATCH ${KILN_UNITY_BATCH})
  endif()
  if(KILN_UNITY)
    set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE ${unity_BATCH})
  endif()
endfunction()

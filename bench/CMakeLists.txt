# What plans take of memory, beside the bytes on the wire: docs/performance.md.
add_executable(kiln_memory allocations.cc memory.cc)
target_link_libraries(kiln_memory PRIVATE stdc++ kiln_test_support kiln_config kiln_warnings)
kiln_compile(kiln_memory cold)
add_test(NAME bench/memory COMMAND kiln_memory)
set_tests_properties(bench/memory PROPERTIES LABELS fault TIMEOUT 900 SKIP_RETURN_CODE 77)

# Plans of a simulated fleet. The test checks only that a small fleet converges; it measures nothing.
add_executable(kiln_fleet fleet.cc simulated_fleet.cc)
target_link_libraries(kiln_fleet PRIVATE stdc++ kiln_test_support kiln_config kiln_render kiln_warnings)
kiln_compile(kiln_fleet cold)
add_test(NAME bench/fleet COMMAND kiln_fleet --no-delays 8)
set_tests_properties(bench/fleet PROPERTIES LABELS fault TIMEOUT 900)

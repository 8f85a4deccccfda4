# How a target is compiled. Most of the compiler's time goes to headers, and to optimising code that rarely runs.
#
# KILN_UNITY: all sources of a target are compiled as one unit. No source may depend on its neighbours: the dev preset, and
# the linter for new files, compile each one alone.
set(KILN_UNITY OFF CACHE BOOL "Compile the sources of a target as one unit")

# The optimisation classes of a release build. Optimising for size takes about half as long as optimising for speed.
# Clang inlines much more than GCC at -O2; with these limits, hot code compiles in a quarter less time.
set(KILN_OPTIONS_hot "$<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:Clang>>:-mllvm=-inline-threshold=60;-mllvm=-inlinehint-threshold=100>")
set(KILN_OPTIONS_cold $<$<CONFIG:Release>:-Oz>)
set(KILN_OPTIONS_test $<$<CONFIG:Release>:-O0>)

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${CMAKE_CURRENT_LIST_DIR}/hot_sources.txt")
file(STRINGS "${CMAKE_CURRENT_LIST_DIR}/hot_sources.txt" KILN_HOT_SOURCES REGEX "^[^#]")
list(JOIN KILN_HOT_SOURCES "|" KILN_HOT_SOURCES)

function(kiln_compile target class) # hot, cold or test
  target_compile_options(${target} PRIVATE ${KILN_OPTIONS_${class}})
  if(class STREQUAL "hot" AND NOT CMAKE_BUILD_TYPE STREQUAL "Release")
    set(class cold) # the same options, so one precompiled header serves both
  endif()
  kiln_precompile(${target} ${class})
  set_target_properties(${target} PROPERTIES UNITY_BUILD ${KILN_UNITY} UNITY_BUILD_BATCH_SIZE 0)
  get_target_property(type ${target} TYPE)
  if(type STREQUAL "EXECUTABLE" AND CMAKE_BUILD_TYPE STREQUAL "Release") # once all layers are defined
    cmake_language(EVAL CODE "cmake_language(DEFER DIRECTORY [[${PROJECT_SOURCE_DIR}]] CALL kiln_order_objects ${target})")
  endif()
endfunction()

# Of an inline function, the linker keeps the first copy. A program therefore starts with the hot objects of its layers,
# and then the cold ones; otherwise they would call the unoptimised copies of a test.
function(kiln_order_objects program)
  set(unread ${program})
  while(unread)
    list(POP_FRONT unread target)
    get_target_property(libraries ${target} LINK_LIBRARIES)
    foreach(layer IN LISTS KILN_LAYERS)
      if("kiln_${layer}" IN_LIST libraries AND NOT seen_${layer})
        set(seen_${layer} ON)
        list(APPEND unread kiln_${layer})
        list(APPEND cold $<TARGET_OBJECTS:kiln_${layer}>)
        if(TARGET kiln_${layer}_hot)
          list(APPEND hot $<TARGET_OBJECTS:kiln_${layer}_hot>)
        endif()
      endif()
    endforeach()
  endwhile()
  target_link_options(${program} PRIVATE ${hot} ${cold})
endfunction()

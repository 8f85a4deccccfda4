# Tests that cross layers. Unit tests are beside the code (kiln_layer() makes them).
foreach(suite support meta property compat fault fuzz provider)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${suite}/CMakeLists.txt")
    add_subdirectory(${suite})
  endif()
endforeach()

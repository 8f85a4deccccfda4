# kiln_page(LAYER NAME FILE)
#
# The text of FILE is kiln::page::NAME in the header "LAYER/NAME_page.h", written as KilnShell.cmake writes its own.
function(kiln_page layer name file)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${file}")
  file(READ "${file}" text)
  set(generated "${CMAKE_CURRENT_BINARY_DIR}/generated")
  file(CONFIGURE OUTPUT "${generated}/${layer}/${name}_page.h" @ONLY
    CONTENT "#pragma once\n\nnamespace kiln::page {\ninline constexpr const char* ${name} = R\"md(@text@)md\";\n}  // namespace kiln::page\n")
  target_include_directories(kiln_${layer} PRIVATE "${generated}")
endfunction()

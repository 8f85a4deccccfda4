# kiln_page(LAYER NAME FILE)
#
# The text of FILE is kiln::page::NAME in the header "LAYER/NAME_page.h", written as KilnShell.cmake writes its own.
function(kiln_page layer name file)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${file}")
  file(READ "${file}" text)
  set(generated "${CMAKE_CURRENT_BINARY_DIR}/generated")
  # A page may exceed the 65,536 characters that every compiler must accept in a literal. GCC and Clang have no limit.
  set(any_length "#pragma GCC diagnostic push\n#pragma GCC diagnostic ignored \"-Woverlength-strings\"")
  file(CONFIGURE OUTPUT "${generated}/${layer}/${name}_page.h" @ONLY
    CONTENT "#pragma once\n\n@any_length@\nnamespace kiln::page {\ninline constexpr const char* ${name} = R\"md(@text@)md\";\n}  // namespace kiln::page\n#pragma GCC diagnostic pop\n")
  target_include_directories(kiln_${layer} PRIVATE "${generated}")
endfunction()

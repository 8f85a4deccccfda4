# A kind is a file and a line in catalog.h.
file(GLOB kinds CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" *.cc)
list(FILTER kinds EXCLUDE REGEX _test)
kiln_layer(catalog RANK 3
  SOURCES ${kinds}
  DEPENDS base ovsdb model)

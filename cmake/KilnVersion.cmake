# KILN_VERSION: the project's on its tag and outside of git; else with the time and the id of the commit, so that dpkg
# takes a later one for newer.
set(KILN_VERSION "${PROJECT_VERSION}")
if(EXISTS "${PROJECT_SOURCE_DIR}/.git")
  execute_process(COMMAND "${CMAKE_COMMAND}" -E env TZ=UTC0
      git log -1 --no-show-signature --abbrev=7 --date=format-local:%Y%m%d%H%M%S "--format=%cd.%h %D,"
    WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}" OUTPUT_VARIABLE head ERROR_QUIET)
  if(NOT head MATCHES "tag: v${PROJECT_VERSION}," AND head MATCHES "^[0-9a-f.]+")
    string(REGEX MATCH "^[0-9a-f.]+" commit "${head}")
    string(APPEND KILN_VERSION "+git${commit}")
  endif()
endif()

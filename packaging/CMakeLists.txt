# What `cmake --install` puts in place, and the Debian package of it: packaging/deb.
# packaging/archive starts from the same files.
install(TARGETS kiln DESTINATION bin)
# The component `docs` needs no binary, so a test can install it alone.
install(DIRECTORY ../schemas DESTINATION share/kiln COMPONENT docs)
install(DIRECTORY ../docs ../examples DESTINATION share/doc/kiln COMPONENT docs)
install(FILES ../README.md ../CHANGELOG.md ../SECURITY.md copyright DESTINATION share/doc/kiln COMPONENT docs)
install(CODE "execute_process(COMMAND_ERROR_IS_FATAL ANY
  COMMAND \"${CMAKE_CURRENT_SOURCE_DIR}/relink.py\" \"${PROJECT_SOURCE_DIR}\" \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}\")"
  COMPONENT docs)
install(DIRECTORY vdsm/ DESTINATION libexec/vdsm/hooks FILE_PERMISSIONS
  OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
install(DIRECTORY systemd/ DESTINATION lib/systemd/system)
install(DIRECTORY firewalld/ DESTINATION lib/firewalld/services)
install(DIRECTORY monitoring DESTINATION share/kiln)
foreach(script finish.py libraries.py)
  install(CODE "execute_process(COMMAND_ERROR_IS_FATAL ANY
    COMMAND \"${CMAKE_CURRENT_SOURCE_DIR}/${script}\" \"$<TARGET_FILE:kiln>\" \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}\")")
endforeach()

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_VERSION "${KILN_VERSION}")
set(CPACK_PACKAGE_CONTACT "kiln's maintainers <kiln@localhost>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "declarative deployment and management of OVN")
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION "Compares an OVN deployment with its TOML configuration, shows a plan, and\napplies it over SSH.")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION net)
# As Debian 12 has them, where it is built; the other libraries come with it (libraries.py).
set(CPACK_DEBIAN_PACKAGE_DEPENDS
  "libc6 (>= 2.36), libstdc++6 (>= 12), libssl3, libcrypt1, libgssapi-krb5-2, libidn2-0, libpcre2-8-0, zlib1g, openssh-client")
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "git, curl, age, gpgv")
set(CPACK_DEBIAN_PACKAGE_SUGGESTS graphviz)
set(CPACK_STRIP_FILES ON)
include(CPack)

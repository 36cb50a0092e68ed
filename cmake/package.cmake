# Packages for Debian, by CPack: scripts/package. packaging/README.md says what they hold.
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME pawl)
set(PAWL_PACKAGE_CONTACT "The authors of pawl <pawl@localhost>" CACHE STRING
  "Whom a package names as its maintainer")
set(CPACK_PACKAGE_CONTACT "${PAWL_PACKAGE_CONTACT}")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "replicated workflows: a cluster that loses no step")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_COMPONENTS_ALL node library development)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_GENERATE_SHLIBS ON)

set(scripts ${PROJECT_SOURCE_DIR}/packaging/debian)
file(WRITE ${PROJECT_BINARY_DIR}/debian/conffiles "/etc/pawl/pawld.yaml\n")
set(CPACK_DEBIAN_NODE_PACKAGE_NAME pawl)
set(CPACK_DEBIAN_NODE_PACKAGE_SECTION net)
set(CPACK_DEBIAN_NODE_PACKAGE_DEPENDS "adduser, tzdata")
set(CPACK_DEBIAN_NODE_PACKAGE_CONTROL_EXTRA
  ${scripts}/postinst ${scripts}/prerm ${scripts}/postrm ${PROJECT_BINARY_DIR}/debian/conffiles)
set(CPACK_COMPONENT_NODE_DESCRIPTION
  "A node of a pawl cluster (pawld) as a service, and the command line (pawl).")

set(CPACK_DEBIAN_LIBRARY_PACKAGE_NAME libpawl0)
set(CPACK_DEBIAN_LIBRARY_PACKAGE_SECTION libs)
set(CPACK_COMPONENT_LIBRARY_DESCRIPTION
  "The library by which services start workflows and run their steps.")

set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libpawl-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SHLIBDEPS OFF)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS "libpawl0 (= ${PROJECT_VERSION})")
set(CPACK_COMPONENT_DEVELOPMENT_DESCRIPTION "The header of libpawl, and its page for pkg-config.")

# What is installed beside the programs.
install(FILES packaging/pawld.service packaging/pawl-connect@.service packaging/pawl-gateway.service
  packaging/pawl-stats.service DESTINATION lib/systemd/system COMPONENT node)
install(FILES packaging/pawld.schema.json DESTINATION share/pawl COMPONENT node)
# The manual keeps its place relative to the examples and the header, to which it links.
install(DIRECTORY docs examples DESTINATION share/doc/pawl USE_SOURCE_PERMISSIONS COMPONENT node
  PATTERN CMakeLists.txt EXCLUDE PATTERN node_modules EXCLUDE PATTERN dist EXCLUDE
  PATTERN __pycache__ EXCLUDE)
install(FILES README.md DESTINATION share/doc/pawl COMPONENT node)
install(FILES client/pawl.h DESTINATION share/doc/pawl/client COMPONENT node)
install(FILES packaging/pawld.yaml DESTINATION /etc/pawl COMPONENT node
  EXCLUDE_FROM_ALL) # whoever installs by hand, elsewhere, has his own
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)
file(WRITE ${PROJECT_BINARY_DIR}/debian/changelog
  "pawl (${PROJECT_VERSION}) unstable; urgency=medium\n\n  * As its repository was then.\n\n"
  " -- ${PAWL_PACKAGE_CONTACT}  ${date}\n")
execute_process(COMMAND gzip -9nf ${PROJECT_BINARY_DIR}/debian/changelog)
foreach(pair "node pawl" "library libpawl0" "development libpawl-dev")
  separate_arguments(pair)
  list(GET pair 0 component)
  list(GET pair 1 name)
  install(FILES packaging/copyright ${PROJECT_BINARY_DIR}/debian/changelog.gz
    DESTINATION share/doc/${name} COMPONENT ${component})
endforeach()

include(CPack)

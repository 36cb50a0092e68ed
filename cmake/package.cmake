# Packages for Debian, by CPack: scripts/package. packaging/README.md says what they hold.
set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME pawl)
set(PAWL_PACKAGE_CONTACT "" CACHE STRING "The maintainer of the packages: NAME <ADDRESS>")
if(NOT PAWL_PACKAGE_CONTACT OR PAWL_PACKAGE_CONTACT MATCHES "@localhost>") # Debian rejects that
  # The field needs an address. The reserved domain says that this one reaches no one.
  set(PAWL_PACKAGE_CONTACT "Local build <no-address@pawl.invalid>")
endif()
set(CPACK_PACKAGE_CONTACT "${PAWL_PACKAGE_CONTACT}")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "replicated workflow engine")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_COMPONENTS_ALL node kafka sql library development)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_GENERATE_SHLIBS ON)
if(PAWL_SYSROOT)
  set(CPACK_DEBIAN_PACKAGE_ARCHITECTURE arm64)
  set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS ${PAWL_SYSROOT}/usr/lib/aarch64-linux-gnu)
endif()

set(scripts ${PROJECT_SOURCE_DIR}/packaging/debian)
set(CPACK_DEBIAN_NODE_PACKAGE_NAME pawl)
set(CPACK_DEBIAN_NODE_PACKAGE_SECTION net)
set(CPACK_DEBIAN_NODE_PACKAGE_DEPENDS "adduser, tzdata")
set(CPACK_DEBIAN_NODE_PACKAGE_RECOMMENDS ca-certificates)
set(CPACK_DEBIAN_NODE_PACKAGE_SUGGESTS "pawl-kafka, pawl-sql")
set(CPACK_DEBIAN_NODE_PACKAGE_CONTROL_EXTRA
  ${scripts}/preinst ${scripts}/postinst ${scripts}/prerm ${scripts}/postrm)
set(CPACK_COMPONENT_NODE_DESCRIPTION
  "pawl runs workflows on a cluster that tolerates the loss of nodes. This
package has the node (pawld), the command line (pawl), the HTTP gateway with
the web console, single sign-on, the connectors, the listener for webhooks, and
the statistics and trace readers.")

# Programs with libraries that nothing else needs.
set(optional_programs kafka sql)
foreach(name IN LISTS optional_programs)
  string(TOUPPER ${name} upper)
  set(CPACK_DEBIAN_${upper}_PACKAGE_NAME pawl-${name})
  set(CPACK_DEBIAN_${upper}_PACKAGE_SECTION net)
  set(CPACK_DEBIAN_${upper}_PACKAGE_DEPENDS "pawl (= ${PROJECT_VERSION})")
  set(CPACK_DEBIAN_${upper}_PACKAGE_CONTROL_EXTRA
    ${CPACK_DEBIAN_NODE_PACKAGE_CONTROL_EXTRA})
endforeach()
set(CPACK_COMPONENT_SQL_DESCRIPTION
  "The program behind pawl sql, which executes the SQL steps of workflows in
PostgreSQL, MariaDB and MySQL.")
set(CPACK_COMPONENT_KAFKA_DESCRIPTION
  "The program behind pawl kafka, which starts workflows from Kafka records and
publishes their events to Kafka topics.")

set(CPACK_DEBIAN_LIBRARY_PACKAGE_NAME libpawl1)
set(CPACK_DEBIAN_LIBRARY_PACKAGE_SECTION libs)
get_target_property(glibc_min pawl_shared PAWL_GLIBC_MIN)
if(glibc_min)
  # dpkg-shlibdeps looks only at symbols.
  set(CPACK_DEBIAN_LIBRARY_PACKAGE_DEPENDS "libc6 (>= ${glibc_min})")
endif()
set(CPACK_COMPONENT_LIBRARY_DESCRIPTION
  "The shared library with which C programs start workflows on a pawl cluster
and execute their steps.")

set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libpawl-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SHLIBDEPS OFF)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS "libpawl1 (= ${PROJECT_VERSION})")
set(CPACK_COMPONENT_DEVELOPMENT_DESCRIPTION
  "The headers of libpawl, and its files for pkg-config and CMake.")

# What is installed beside the programs. Files that name paths go through cmake/install.cmake.
function(pawl_install_code component code)
  install(CODE "set(PAWL_PACKAGING_DIR [[${PROJECT_SOURCE_DIR}/packaging]])
    set(PAWL_BINDIR [[${CMAKE_INSTALL_BINDIR}]])
    set(PAWL_SYSCONFDIR [[${CMAKE_INSTALL_SYSCONFDIR}]])
    include([[${PROJECT_SOURCE_DIR}/cmake/install.cmake]])
    ${code}" COMPONENT ${component})
endfunction()
pawl_install_code(node
  "pawl_install_relocated(lib/systemd/system pawl.service pawl-connect@.service)")
if(NOT CMAKE_CROSSCOMPILING OR CMAKE_CROSSCOMPILING_EMULATOR)
  pawl_install_code(node "set(PAWL_EMULATOR [[${CMAKE_CROSSCOMPILING_EMULATOR}]])
    pawl_install_manual([[$<TARGET_FILE:pawl_command>]] [[$<TARGET_FILE:pawld>]])")
endif()
install(FILES packaging/completion/pawl.bash RENAME pawl
  DESTINATION share/bash-completion/completions COMPONENT node)
install(FILES packaging/completion/pawl.fish DESTINATION share/fish/vendor_completions.d
  COMPONENT node)
# Debian's zsh searches the first folder in /usr, and every zsh the second one in /usr/local.
pawl_install_code(node [[
  if(pawl_prefix STREQUAL /usr)
    set(folder vendor-completions)
  else()
    set(folder site-functions)
  endif()
  file(INSTALL "${PAWL_PACKAGING_DIR}/completion/pawl.zsh" TYPE FILE RENAME _pawl
       DESTINATION "${pawl_prefix}/share/zsh/${folder}")]])
install(FILES packaging/pawl.schema.json packaging/pawld.schema.json DESTINATION share/pawl
  COMPONENT node)
install(DIRECTORY packaging/prometheus packaging/grafana DESTINATION share/pawl COMPONENT node
  PATTERN *_test.yaml EXCLUDE)
# Other tools build these, so they may be missing. A build tree has links to them.
function(pawl_share folder name)
  set(folder ${PROJECT_SOURCE_DIR}/build/${folder})
  file(CREATE_LINK ${folder} ${PROJECT_BINARY_DIR}/share/pawl/${name} SYMBOLIC)
  install(DIRECTORY ${folder}/ DESTINATION share/pawl/${name} OPTIONAL COMPONENT node)
endfunction()
pawl_share(manual manual)
pawl_share(sdk-packages sdk)
# rclone and age, if scripts/build-backup-tools has built them. Otherwise pawl searches the path.
if(CMAKE_SYSTEM_PROCESSOR MATCHES "^(aarch64|arm64)$")
  set(backup_tools ${PROJECT_SOURCE_DIR}/build/backup-tools/arm64)
else()
  set(backup_tools ${PROJECT_SOURCE_DIR}/build/backup-tools/amd64)
endif()
install(PROGRAMS ${backup_tools}/rclone ${backup_tools}/age DESTINATION lib/pawl OPTIONAL
  COMPONENT node)
install(FILES ${backup_tools}/backup-tools-licenses.txt DESTINATION share/pawl OPTIONAL
  COMPONENT node)
install(FILES packaging/debian/lintian-overrides RENAME pawl DESTINATION share/lintian/overrides
  COMPONENT node)
# The manual keeps its place relative to the examples and the headers, to which it links.
install(DIRECTORY docs examples DESTINATION share/doc/pawl USE_SOURCE_PERMISSIONS COMPONENT node
  PATTERN CMakeLists.txt EXCLUDE PATTERN node_modules EXCLUDE PATTERN dist EXCLUDE
  PATTERN target EXCLUDE PATTERN __pycache__ EXCLUDE PATTERN .gitignore EXCLUDE)
install(FILES README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md DESTINATION share/doc/pawl
  COMPONENT node)
install(FILES client/pawl.h client/pawl_admin.h client/pawl_client.h
  DESTINATION share/doc/pawl/client COMPONENT node)
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)
file(WRITE ${PROJECT_BINARY_DIR}/debian/changelog
  "pawl (${PROJECT_VERSION}) unstable; urgency=medium\n\n"
  "  * /usr/share/doc/pawl/CHANGELOG.md describes the changes.\n\n"
  " -- ${PAWL_PACKAGE_CONTACT}  ${date}\n")
execute_process(COMMAND gzip -9nf ${PROJECT_BINARY_DIR}/debian/changelog)
foreach(pair "node pawl" "kafka pawl-kafka" "sql pawl-sql" "library libpawl1"
             "development libpawl-dev")
  separate_arguments(pair)
  list(GET pair 0 component)
  list(GET pair 1 name)
  install(FILES packaging/copyright ${PROJECT_BINARY_DIR}/debian/changelog.gz
    DESTINATION share/doc/${name} COMPONENT ${component})
endforeach()

# Part of every program in the archive. Other builds declare it for the linters.
add_library(archive_support OBJECT EXCLUDE_FROM_ALL
  packaging/archive/glibc.c packaging/archive/paths.c)
target_link_libraries(archive_support PUBLIC pawl_runtime)
set_target_properties(archive_support PROPERTIES INTERPROCEDURAL_OPTIMIZATION_RELEASE OFF)

include(CPack)

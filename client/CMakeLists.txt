find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)

pawl_room(client
  FOLDERS core values names threads lib large people worker .
  ROOMS wire proto
  LIBRARIES PkgConfig::SODIUM Threads::Threads)

# What programs link: the rooms below it in one library that shows nothing but pawl_*.
add_library(pawl_shared SHARED
  $<TARGET_OBJECTS:pawl_client> $<TARGET_OBJECTS:pawl_wire> $<TARGET_OBJECTS:pawl_noise>
  $<FILTER:$<TARGET_OBJECTS:pawl_proto>,EXCLUDE,arena_try>) # no jumps in a host's threads
set_target_properties(pawl_shared PROPERTIES
  OUTPUT_NAME pawl SOVERSION 1
  LINK_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/libpawl.map)
# nng's threads run until the process exits, so dlclose must unmap neither libpawl nor nng.
target_link_options(pawl_shared PRIVATE -Wl,-z,nodelete
  -Wl,--version-script=${CMAKE_CURRENT_SOURCE_DIR}/libpawl.map)
target_link_libraries(pawl_shared PRIVATE $<LINK_ONLY:pawl_client>)

# The relocations of the message schemas take a tenth of the library, unless they are packed.
# Only glibc 2.36 and later can load packed ones.
include(CheckCSourceCompiles)
include(CheckLinkerFlag)
check_c_source_compiles([[
#include <features.h>
_Static_assert(__GLIBC_PREREQ(2, 36), "glibc is too old");
int main(void) { return 0; }
]] PAWL_LOADS_PACKED_RELOCATIONS)
check_linker_flag(C -Wl,--fatal-warnings,-z,pack-relative-relocs PAWL_LINKS_PACKED_RELOCATIONS)
if(PAWL_LOADS_PACKED_RELOCATIONS AND PAWL_LINKS_PACKED_RELOCATIONS)
  target_link_options(pawl_shared PRIVATE -Wl,-z,pack-relative-relocs)
  set_target_properties(pawl_shared PROPERTIES PAWL_GLIBC_MIN 2.36)
endif()

# What programs read: three headers that need no other file of ours.
find_program(AWK awk REQUIRED)
set(headers "")
foreach(name pawl.h pawl_admin.h pawl_client.h)
  set(header ${CMAKE_CURRENT_BINARY_DIR}/installed/${name})
  set(copy ${CMAKE_CURRENT_BINARY_DIR}/installed/pawl/${name})
  add_custom_command(OUTPUT ${header} ${copy}
    COMMAND ${AWK} -f client/pawl_h.awk client/${name} > ${header}
    COMMAND ${CMAKE_COMMAND} -E copy ${header} ${copy}
    DEPENDS pawl_h.awk ${name} ../proto/base/pawl_error.h ../proto/base/errors.def
    WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} VERBATIM)
  list(APPEND headers ${header})
endforeach()
add_custom_target(pawl_header ALL DEPENDS ${headers})
add_dependencies(pawl_shared pawl_header)
file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/installed)

# pawl.pc finds the rest from where it stands itself, so that an installed tree can be moved.
include(GNUInstallDirs)
set(pawl_pc_dir ${CMAKE_INSTALL_FULL_LIBDIR}/pkgconfig)
set(PAWL_PC_LIBDIR ..)
file(RELATIVE_PATH PAWL_PC_INCLUDEDIR ${pawl_pc_dir} ${CMAKE_INSTALL_FULL_INCLUDEDIR})
configure_file(pawl.pc.in pawl.pc @ONLY)
install(TARGETS pawl_shared EXPORT pawl LIBRARY COMPONENT library NAMELINK_COMPONENT development)
install(FILES ${headers} DESTINATION ${CMAKE_INSTALL_INCLUDEDIR}/pawl COMPONENT development)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/pawl.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig
  COMPONENT development)

# The target pawl::pawl, both in a project that includes this one and from find_package(pawl).
add_library(pawl::pawl ALIAS pawl_shared)
set_target_properties(pawl_shared PROPERTIES EXPORT_NAME pawl)
target_include_directories(pawl_shared INTERFACE
  $<BUILD_INTERFACE:${CMAKE_CURRENT_BINARY_DIR}/installed>
  $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>
  $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}/pawl>)
include(CMakePackageConfigHelpers)
write_basic_package_version_file(pawl-config-version.cmake COMPATIBILITY AnyNewerVersion)
# The source of a program for libpawl.so.0 would compile, and then miss fields in the answers.
file(APPEND ${CMAKE_CURRENT_BINARY_DIR}/pawl-config-version.cmake [[
if(PACKAGE_FIND_VERSION AND PACKAGE_FIND_VERSION VERSION_LESS 0.9)
  set(PACKAGE_VERSION_COMPATIBLE FALSE)
endif()
]])
install(EXPORT pawl NAMESPACE pawl:: FILE pawl-config.cmake
  DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/pawl COMPONENT development)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/pawl-config-version.cmake
  DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/pawl COMPONENT development)

# find_package looks beside each bin folder on PATH, so this makes it find a source build too.
if(PROJECT_IS_TOP_LEVEL)
  set(package ${PROJECT_BINARY_DIR}/lib/cmake/pawl)
  export(EXPORT pawl NAMESPACE pawl:: FILE ${package}/pawl-config.cmake)
  file(COPY ${CMAKE_CURRENT_BINARY_DIR}/pawl-config-version.cmake DESTINATION ${package})
endif()

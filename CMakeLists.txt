cmake_minimum_required(VERSION 4.4)

# The public header defines the version.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS client/pawl_client.h)
file(STRINGS client/pawl_client.h version REGEX "^#define PAWL_VERSION_(MAJOR|MINOR|PATCH) ")
string(REGEX MATCHALL "[0-9]+" version "${version}")
list(JOIN version . version)
project(pawl VERSION ${version} LANGUAGES C)

include(cmake/pawl.cmake)

# libpawl. A project that includes this one, with FetchContent for example, gets nothing else.
add_subdirectory(proto)
add_subdirectory(wire)
if(NOT PROJECT_IS_TOP_LEVEL)
  add_subdirectory(client)
  return()
endif()

if(PROJECT_BINARY_DIR STREQUAL PROJECT_SOURCE_DIR)
  message(FATAL_ERROR "pawl cannot be built in its source directory; pass -B build/NAME")
endif()

include(CTest)
set(CMAKE_SKIP_INSTALL_ALL_DEPENDENCY ON) # what is packaged needs no tests

# What scripts/demo runs, and what a user runs. The tests are built by `all`.
add_custom_target(demo)
add_dependencies(demo pawld pawl_command order-payment order-inventory order-shipping order-review
                 order-feed order-audit)
add_custom_target(programs)
add_dependencies(programs demo)

add_subdirectory(raft)
add_subdirectory(runtime)
add_subdirectory(workflow)
add_subdirectory(node objects/node) # node/ of the build is the link below
add_subdirectory(client)
add_subdirectory(programs)
add_subdirectory(examples)
if(BUILD_TESTING)
  add_subdirectory(tests)
endif()
if(PAWL_FAILPOINTS AND BUILD_TESTING)
  add_dependencies(programs client_live_cases client_services pawl_shared) # for process tests
endif()

include(cmake/package.cmake)

cmake_minimum_required(VERSION 3.25)
project(pawl VERSION 0.2.0 LANGUAGES C)

include(cmake/pawl.cmake)
include(CTest)
set(CMAKE_SKIP_INSTALL_ALL_DEPENDENCY ON) # what is packaged needs no tests

# Rooms in the order of their arrows: a room links only what stands above it.
add_subdirectory(raft)
add_subdirectory(proto)
add_subdirectory(runtime)
add_subdirectory(workflow)
add_subdirectory(wire)
add_subdirectory(node)
add_subdirectory(client)
add_subdirectory(examples)
add_subdirectory(tests)

include(cmake/package.cmake)

# What a user runs; the tests are built by `all`.
add_custom_target(programs DEPENDS pawld pawl_command pawl_connector order-payment order-inventory
                                   order-shipping order-review order-feed order-audit
                                   pawl_gateway_program pawl_stats_program)
if(PAWL_FAILPOINTS)
  add_dependencies(programs client_live_cases) # a process test runs it
endif()

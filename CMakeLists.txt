cmake_minimum_required(VERSION 3.25)
project(pawl VERSION 0.2.0 LANGUAGES C)

include(cmake/pawl.cmake)

# libpawl. A project that includes this one, with FetchContent for example, gets nothing else.
add_subdirectory(proto)
add_subdirectory(wire)
if(NOT PROJECT_IS_TOP_LEVEL)
  add_subdirectory(client)
  return()
endif()

include(CTest)
set(CMAKE_SKIP_INSTALL_ALL_DEPENDENCY ON) # what is packaged needs no tests

add_subdirectory(raft)
add_subdirectory(runtime)
add_subdirectory(workflow)
add_subdirectory(node)
add_subdirectory(client)
add_subdirectory(examples)
if(BUILD_TESTING)
  add_subdirectory(tests)
endif()

include(cmake/package.cmake)

# What a user runs; the tests are built by `all`.
add_custom_target(programs DEPENDS pawld pawl_command pawl_connector order-payment order-inventory
                                   order-shipping order-review order-feed order-audit
                                   pawl_gateway_program pawl_stats_program pawl_traces_program)
add_dependencies(programs pawl_kafka_program)
if(PAWL_FAILPOINTS AND BUILD_TESTING)
  add_dependencies(programs client_live_cases) # a process test runs it
endif()

find_package(cmocka REQUIRED)

# scripts/install creates this environment, possibly after the demo has configured the build.
set(PAWL_PYTHON ${PROJECT_SOURCE_DIR}/build/tools/python/bin/python3)

# The simulated disk and its random numbers, which many unit tests use.
pawl_support(disk SOURCES sim/world/disk.c sim/world/random.c ROOMS proto)

option(PAWL_ALL_SEEDS "Run all seeds of the random tests, instead of a tenth" OFF)

# The programs of the tests with the labels `random` and `search`. pawl_mutants adds to them.
add_custom_target(searches)
add_dependencies(searches raft_explore_test pawl_command)

foreach(room raft proto workflow workflow/regex workflow/expression node/log node/store node/backup
  node/replica node/host node/http node/cluster node wire client programs gateway sim fuzz bench
  runtime sanitizers architecture docs)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${room}/CMakeLists.txt)
    add_subdirectory(${room})
  endif()
endforeach()

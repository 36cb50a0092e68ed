find_package(Threads REQUIRED)

add_executable(floor rivals/floor.c)
target_link_libraries(floor PRIVATE pawl_wire Threads::Threads)

# The load, which whoever measures a running cluster shares.
add_library(bench_load STATIC load/load.c load/crew.c load/documents.c)
target_link_libraries(bench_load PUBLIC pawl_client Threads::Threads)

add_executable(echo rivals/echo.c)
target_link_libraries(echo PRIVATE bench_load pawl_wire)

add_executable(steps load/steps.c)
target_link_libraries(steps PRIVATE bench_load)

add_executable(documents load/print_documents.c)
target_link_libraries(documents PRIVATE bench_load)

add_executable(serve load/serve.c)
target_link_libraries(serve PRIVATE bench_load)

add_executable(failover load/failover.c)
target_link_libraries(failover PRIVATE bench_load)

add_executable(scale load/scale.c load/fill.c load/paced.c)
target_link_libraries(scale PRIVATE bench_load)

add_executable(gates load/gates.c load/fill.c)
target_link_libraries(gates PRIVATE bench_load)

add_executable(starts load/starts.c load/fill.c)
target_link_libraries(starts PRIVATE bench_load)

add_executable(pauses load/pauses.c)
target_link_libraries(pauses PRIVATE bench_load)

add_executable(large_values load/large_values.c)
target_link_libraries(large_values PRIVATE bench_load)

add_executable(backlog load/backlog.c load/fill.c)
target_link_libraries(backlog PRIVATE bench_load)

add_executable(keep load/keep.c load/fill.c)
target_link_libraries(keep PRIVATE bench_load)

add_executable(events events/events.c load/fill.c)
target_link_libraries(events PRIVATE bench_load)

add_executable(http_load http/http_load.c http/http_client.c http/http_worker.c)
target_link_libraries(http_load PRIVATE bench_load)

# Three nodes and a client in one thread: what a step costs, counted.
find_package(PkgConfig REQUIRED)
pkg_check_modules(LMDB REQUIRED IMPORTED_TARGET lmdb)
add_executable(budget
  budget/actor.c budget/budget.c budget/cluster.c budget/cluster_client.c budget/mailbox.c
  budget/memory_disk.c budget/meter.c ../sim/world/random.c)
target_link_libraries(budget PRIVATE pawl_replica pawl_store_lmdb bench_load PkgConfig::LMDB)
foreach(function malloc calloc realloc mdb_put mdb_cursor_put mdb_del mdb_cursor_del mdb_get
  mdb_cursor_get
                 mdb_txn_commit)
  target_link_options(budget PRIVATE -Wl,--wrap=${function})
endforeach()

# Instructions are those of the optimised build.
find_program(PAWL_VALGRIND valgrind)
if(PAWL_VALGRIND AND CMAKE_BUILD_TYPE STREQUAL "Release" AND NOT PAWL_SANITIZE)
  add_test(NAME bench_budget COMMAND ${PROJECT_SOURCE_DIR}/scripts/bench budget --check)
  set_tests_properties(bench_budget PROPERTIES LABELS budget TIMEOUT 1800
                                               ENVIRONMENT "PAWL_BUILD=${PROJECT_BINARY_DIR}")
endif()

# For comparison, where its library is installed: scripts/bench etcd, scripts/bench restate.
pkg_check_modules(NGHTTP2 QUIET IMPORTED_TARGET libnghttp2)
if(NGHTTP2_FOUND)
  add_library(bench_calls STATIC EXCLUDE_FROM_ALL rivals/calls.c)
  target_link_libraries(bench_calls PUBLIC bench_load PRIVATE PkgConfig::NGHTTP2)
  foreach(program etcd_puts restate_steps)
    add_executable(${program} EXCLUDE_FROM_ALL rivals/${program}.c)
    target_link_libraries(${program} PRIVATE bench_calls)
  endforeach()
endif()

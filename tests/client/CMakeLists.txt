pawl_support(client SOURCES core_rig.c fake_node.c ROOMS client)

pawl_test(client_core_test SOURCES core_test.c ROOMS client LIBRARIES support_client)
pawl_test(client_core_lease_test SOURCES core_lease_test.c ROOMS client LIBRARIES support_client)
pawl_test(client_core_ways_test SOURCES core_ways_test.c ROOMS client LIBRARIES support_client)
pawl_test(client_core_random_test SOURCES core_random_test.c ROOMS client TIMEOUT 600)
pawl_test(client_access_test SOURCES access_test.c ROOMS client)
target_link_options(client_access_test PRIVATE -Wl,--wrap=lstat)
pawl_test(client_connection_line_test SOURCES connection_line_test.c ROOMS client)
pawl_test(client_held_test SOURCES held_test.c ROOMS client)
pawl_test(client_shares_test SOURCES shares_test.c ROOMS client)
pawl_test(client_ids_test SOURCES ids_test.c ROOMS client)
pawl_test(client_pawl_test SOURCES pawl_test.c ROOMS client LIBRARIES support_client TIMEOUT 600)
target_link_options(client_pawl_test PRIVATE -Wl,--wrap=madvise)
pawl_test(client_builder_test SOURCES builder_test.c ROOMS client)
pawl_test(client_loop_worker_test SOURCES loop_worker_test.c ROOMS client LIBRARIES support_client)
pawl_test(client_threads_test SOURCES threads_test.c ROOMS client)

# Needs a cluster, so tests/process/engine/test_library.py runs it.
add_executable(client_live_cases live_cases.c)
target_link_libraries(client_live_cases PRIVATE pawl_client cmocka)

add_executable(client_shared_test shared_test.c)
target_include_directories(client_shared_test PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(client_shared_test PRIVATE pawl_shared)
add_test(NAME client_shared_test COMMAND client_shared_test)
pawl_threaded(client_pawl_test client_shared_test client_loop_worker_test)

add_executable(client_unload_test unload_test.c)
target_include_directories(client_unload_test PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(client_unload_test PRIVATE cmocka)
add_dependencies(client_unload_test pawl_shared)
add_test(NAME client_unload_test COMMAND client_unload_test $<TARGET_FILE:pawl_shared>)

# Programs that test_library.py runs, also under the sanitizers. They use libpawl as a service does.
add_custom_target(client_services)
add_dependencies(threaded_tests client_services)
function(client_service name)
  add_executable(${name} ${ARGN})
  target_link_libraries(${name} PRIVATE pawl_shared)
  add_dependencies(client_services ${name})
endfunction()
set(library ${PROJECT_SOURCE_DIR}/examples/library)
client_service(client_loop_service loop_service.c)
client_service(client_example_order ${library}/order.c)
client_service(client_example_worker ${PROJECT_SOURCE_DIR}/examples/starter/c/worker.c)
client_service(client_example_epoll ${library}/epoll.c ${library}/greeter.c)
find_package(PkgConfig REQUIRED)
pkg_check_modules(LIBUV QUIET IMPORTED_TARGET libuv)
if(LIBUV_FOUND)
  client_service(client_example_libuv ${library}/libuv.c ${library}/greeter.c)
  target_link_libraries(client_example_libuv PRIVATE PkgConfig::LIBUV)
endif()

# Sanitizers want to be linked into every program.
find_package(Python3 COMPONENTS Interpreter)
if(Python3_FOUND AND NOT PAWL_SANITIZE AND NOT PAWL_FUZZ)
  add_test(NAME client_installed_test
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/installed.py ${PROJECT_BINARY_DIR})
  add_test(NAME client_cmake_test
    COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/cmake_users.py
            ${PROJECT_BINARY_DIR})
  set_tests_properties(client_installed_test client_cmake_test PROPERTIES LABELS plain)
endif()

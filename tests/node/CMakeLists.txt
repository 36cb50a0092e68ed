set(SIM_DISK ${PROJECT_SOURCE_DIR}/tests/sim/world/disk.c ${PROJECT_SOURCE_DIR}/tests/sim/world/random.c)

pawl_test(node_arrivals_test SOURCES arrivals_test.c ROOMS node)
pawl_test(node_gather_test SOURCES gather_test.c ROOMS node)
pawl_test(node_settings_test SOURCES settings_test.c ROOMS node)
pawl_test(node_pages_test SOURCES pages_test.c ROOMS node)
pawl_test(node_runner_test SOURCES runner_test.c ${SIM_DISK} ROOMS node)
foreach(name compaction storage rescue)
  pawl_test(node_${name}_test SOURCES ${name}_test.c killed.c
    ${PROJECT_SOURCE_DIR}/tests/sim/world/random.c ROOMS node TIMEOUT 1500)
  foreach(call pwrite write renameat mkdir mkdirat fsync unlinkat)
    target_link_options(node_${name}_test PRIVATE -Wl,--wrap=${call})
  endforeach()
endforeach()

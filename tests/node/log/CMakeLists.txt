set(SIM ${PROJECT_SOURCE_DIR}/tests/sim/world/disk.c ${PROJECT_SOURCE_DIR}/tests/sim/world/random.c)
set(WORLD world.c trace.c suites.c lost_log.c refused_groups.c summaries.c ${SIM})
pawl_support(log SOURCES ${WORLD} ROOMS log proto)

pawl_test(wal_crash_test SOURCES wal_crash_test.c ROOMS log proto LIBRARIES support_log
  TIMEOUT 1800)
pawl_test(wal_damage_test SOURCES wal_damage_test.c ROOMS log proto LIBRARIES support_log TIMEOUT
  300)
pawl_test(wal_test SOURCES wal_test.c ROOMS log proto LIBRARIES support_log)
pawl_test(wal_spares_test SOURCES wal_spares_test.c ROOMS log proto LIBRARIES support_log)
pawl_test(wal_recycling_test SOURCES wal_recycling_test.c ROOMS log proto LIBRARIES support_log
  TIMEOUT 1800)
pawl_test(wal_summary_test SOURCES wal_summary_test.c ROOMS log proto LIBRARIES support_log)
pawl_test(wal_crc32c_test SOURCES crc32c_test.c ROOMS log)

# The log once more, with its mutants compiled in, in every build.
get_target_property(WAL_SOURCES pawl_log SOURCES)
pawl_test(wal_mutant_test SOURCES wal_mutant_test.c ${WAL_SOURCES} ${WORLD} ROOMS proto
  TIMEOUT 1800)
target_compile_definitions(wal_mutant_test PRIVATE PAWL_MUTANTS=1)
pawl_test(wal_sim_disk_test SOURCES sim_disk_test.c ROOMS proto LIBRARIES support_disk)
pawl_test(wal_disk_posix_test SOURCES disk_posix_test.c buffered.c ROOMS host log proto)
target_link_options(wal_disk_posix_test PRIVATE -Wl,--wrap=openat -Wl,--wrap=pwrite)
pawl_test(wal_golden_test SOURCES golden_test.c ROOMS log proto LIBRARIES support_log)
pawl_test(wal_index_test SOURCES index_test.c ROOMS log proto LIBRARIES support_disk)

pawl_heavy(wal_crash_test wal_damage_test wal_mutant_test wal_recycling_test)

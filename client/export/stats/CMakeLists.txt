pkg_check_modules(LMDB REQUIRED IMPORTED_TARGET lmdb)

pawl_room(stats
  ROOMS export admin shell client time proto
  LIBRARIES m PkgConfig::LMDB PkgConfig::SODIUM Threads::Threads)

add_executable(pawl_stats_program main.c)
set_target_properties(pawl_stats_program PROPERTIES OUTPUT_NAME pawl-stats
  RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/client/cli) # beside pawl, which looks for it there
target_link_libraries(pawl_stats_program PRIVATE pawl_stats)
install(TARGETS pawl_stats_program RUNTIME COMPONENT node)

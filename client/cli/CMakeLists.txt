pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)

pawl_room(cli
  FOLDERS workflow definition admin .
  ROOMS admin authoring exec shell client trial tasks definition expression proto
  LIBRARIES Threads::Threads PkgConfig::ZSTD)
set_source_files_properties(version.c PROPERTIES COMPILE_DEFINITIONS
  PAWL_VERSION="${PROJECT_VERSION}")

add_executable(pawl_command main.c)
set_target_properties(pawl_command PROPERTIES OUTPUT_NAME pawl)
target_link_libraries(pawl_command PRIVATE pawl_cli)
install(TARGETS pawl_command RUNTIME COMPONENT node)

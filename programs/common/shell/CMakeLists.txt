pawl_room(shell
  FOLDERS sdk .
  ROOMS vocabulary client runtime time proto
  LIBRARIES Threads::Threads)
target_compile_definitions(pawl_shell PRIVATE PAWL_VERSION="${PROJECT_VERSION}")

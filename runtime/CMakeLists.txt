find_package(Threads REQUIRED)

pawl_room(runtime
  FOLDERS . disk
  ROOMS time proto
  LIBRARIES Threads::Threads)
target_compile_definitions(pawl_runtime PRIVATE PAWL_VERSION="${PROJECT_VERSION}")

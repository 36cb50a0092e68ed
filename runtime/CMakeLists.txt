pawl_room(runtime
  ROOMS time proto)
target_compile_definitions(pawl_runtime PRIVATE PAWL_VERSION="${PROJECT_VERSION}")

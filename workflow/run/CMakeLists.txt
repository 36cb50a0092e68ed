pawl_room(run
  ROOMS filter definition schema expression rows gate proto)
target_compile_definitions(pawl_run PRIVATE PAWL_VERSION="${PROJECT_VERSION}")

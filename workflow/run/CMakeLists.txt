pawl_room(run
  FOLDERS decision storage undo_pages state repetition paging warnings eval slots throttle
    addressing events expiry paged_events arguments commits forks recovery cancels execute attempts
    forms repair control reports records commands
  ROOMS dispatch filter definition schema expression regex rows gate proto)
target_compile_definitions(pawl_run PRIVATE PAWL_VERSION="${PROJECT_VERSION}")

pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)

pawl_room(monitor
  ROOMS shell client runtime proto
  LIBRARIES PkgConfig::MICROHTTPD PkgConfig::SODIUM Threads::Threads)
target_compile_definitions(pawl_monitor PRIVATE PAWL_VERSION="${PROJECT_VERSION}")

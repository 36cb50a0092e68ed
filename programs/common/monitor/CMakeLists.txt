pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)

pawl_room(monitor
  ROOMS shell runtime proto
  LIBRARIES PkgConfig::MICROHTTPD Threads::Threads)

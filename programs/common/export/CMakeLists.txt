pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)

pawl_room(export
  ROOMS admin shell client time proto
  LIBRARIES m PkgConfig::MICROHTTPD Threads::Threads)

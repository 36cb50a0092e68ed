pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)

pawl_room(http
  ROOMS host runtime proto
  LIBRARIES PkgConfig::MICROHTTPD)

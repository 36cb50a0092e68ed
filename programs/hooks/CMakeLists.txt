pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)
pkg_check_modules(GNUTLS REQUIRED IMPORTED_TARGET gnutls)

pawl_room(hooks
  ROOMS files formats rules resources monitor tls admin exec shell client runtime proto
  LIBRARIES PkgConfig::MICROHTTPD PkgConfig::GNUTLS PkgConfig::SODIUM Threads::Threads)

pawl_program(pawl_hooks_program NAME pawl-hooks ROOM hooks COMPONENT node)

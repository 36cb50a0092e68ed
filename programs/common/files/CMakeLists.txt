pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)
pkg_check_modules(GNUTLS REQUIRED IMPORTED_TARGET gnutls)

pawl_room(files
  ROOMS transfer formats runtime time proto
  LIBRARIES PkgConfig::CURL PkgConfig::GNUTLS PkgConfig::SODIUM Threads::Threads)

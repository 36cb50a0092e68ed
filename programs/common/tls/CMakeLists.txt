pkg_check_modules(GNUTLS REQUIRED IMPORTED_TARGET gnutls)

pawl_room(tls
  ROOMS runtime proto
  LIBRARIES PkgConfig::GNUTLS PkgConfig::SODIUM)

pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)

pawl_room(transfer
  ROOMS proto
  LIBRARIES PkgConfig::CURL PkgConfig::SODIUM)

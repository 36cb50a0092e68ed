pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)

pawl_room(cluster
  ROOMS host replica wire runtime proto
  LIBRARIES PkgConfig::SODIUM)

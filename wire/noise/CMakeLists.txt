find_package(PkgConfig REQUIRED)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)

pawl_room(noise
  ROOMS proto
  LIBRARIES PkgConfig::SODIUM)

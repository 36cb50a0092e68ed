find_package(PkgConfig REQUIRED)
pkg_check_modules(ONIGURUMA REQUIRED IMPORTED_TARGET oniguruma)

pawl_room(regex
  ROOMS proto
  LIBRARIES PkgConfig::ONIGURUMA)

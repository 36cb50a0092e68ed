pkg_check_modules(EXPAT REQUIRED IMPORTED_TARGET expat)

pawl_room(formats
  ROOMS proto
  LIBRARIES PkgConfig::EXPAT PkgConfig::SODIUM)

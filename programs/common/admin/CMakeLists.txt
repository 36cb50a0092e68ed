pawl_room(admin
  ROOMS client proto
  LIBRARIES PkgConfig::SODIUM)

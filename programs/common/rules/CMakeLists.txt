pawl_room(rules
  ROOMS resources shell client definition expression runtime proto
  LIBRARIES PkgConfig::SODIUM)

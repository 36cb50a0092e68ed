pawl_room(draft
  LIBRARIES PkgConfig::SODIUM)

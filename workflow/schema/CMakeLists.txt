pawl_room(schema
  ROOMS expression proto
  LIBRARIES m)

pawl_room(time
  ROOMS expression proto)

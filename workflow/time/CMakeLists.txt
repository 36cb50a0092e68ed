pawl_room(time
  ROOMS proto)

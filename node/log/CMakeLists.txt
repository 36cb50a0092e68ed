pawl_room(log
  ROOMS proto)

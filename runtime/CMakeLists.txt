pawl_room(runtime
  ROOMS proto)

pawl_room(vocabulary
  ROOMS proto)

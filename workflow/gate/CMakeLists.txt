pawl_room(gate
  ROOMS proto)

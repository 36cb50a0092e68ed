pawl_room(rows
  ROOMS proto)

pawl_room(filter
  ROOMS definition regex time rows proto)

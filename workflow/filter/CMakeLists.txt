pawl_room(filter
  ROOMS definition time rows proto)

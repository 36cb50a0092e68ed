pawl_room(filter
  ROOMS definition expression rows proto)

pawl_room(dispatch
  ROOMS rows proto)

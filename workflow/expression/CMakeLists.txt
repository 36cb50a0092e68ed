pawl_room(expression
  ROOMS regex proto
  LIBRARIES m)

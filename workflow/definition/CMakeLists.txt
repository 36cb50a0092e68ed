pawl_room(definition
  ROOMS schema expression gate proto)

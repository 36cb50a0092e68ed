pawl_room(resources
  ROOMS shell definition proto)

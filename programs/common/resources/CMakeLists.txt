pawl_room(resources
  ROOMS shell definition runtime proto)

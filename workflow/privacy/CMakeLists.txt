pawl_room(privacy
  ROOMS query filter definition proto)

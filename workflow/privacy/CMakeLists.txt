pawl_room(privacy
  ROOMS query filter definition rows proto)

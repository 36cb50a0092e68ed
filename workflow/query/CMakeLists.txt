pawl_room(query
  ROOMS run filter definition rows gate proto)

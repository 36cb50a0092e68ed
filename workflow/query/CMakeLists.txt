pawl_room(query
  FOLDERS scan .
  ROOMS run filter definition rows gate proto)

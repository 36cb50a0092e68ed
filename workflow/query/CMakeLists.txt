pawl_room(query
  FOLDERS scan usage .
  ROOMS run filter definition rows gate proto)

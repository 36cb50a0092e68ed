pawl_room(query
  FOLDERS index scan people usage .
  ROOMS run filter definition rows gate proto)

pawl_room(query
  FOLDERS index scan code people usage .
  ROOMS run filter definition rows gate proto)

pawl_room(query
  FOLDERS index scan code effects large live people usage .
  ROOMS run filter definition rows gate proto)

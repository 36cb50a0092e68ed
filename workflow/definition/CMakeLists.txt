pawl_room(definition
  FOLDERS read clauses calls analysis .
  ROOMS time schema expression gate proto)

pawl_room(definition
  FOLDERS read clauses calls analysis commits .
  ROOMS time schema expression gate proto)

pawl_room(expression
  FOLDERS data builtins syntax .
  ROOMS regex time proto
  LIBRARIES m)

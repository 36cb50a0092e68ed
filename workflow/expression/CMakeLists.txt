pawl_room(expression
  FOLDERS data builtins syntax .
  ROOMS regex proto
  LIBRARIES m)

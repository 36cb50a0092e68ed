pawl_room(rows
  FOLDERS . values
  ROOMS proto)

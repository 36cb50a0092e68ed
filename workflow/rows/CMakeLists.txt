pawl_room(rows
  FOLDERS . values derived
  ROOMS proto)

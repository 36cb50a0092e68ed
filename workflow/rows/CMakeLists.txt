pawl_room(rows
  FOLDERS . code values derived
  ROOMS proto)

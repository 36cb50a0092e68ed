pawl_room(rows
  FOLDERS listings . overflow code values derived
  ROOMS proto)

pawl_room(shape
  FOLDERS . behaviour lint migration
  ROOMS tasks run definition schema expression proto)

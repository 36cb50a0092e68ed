pawl_room(shape
  FOLDERS . behaviour behaviour/support lint migration deploy
  ROOMS tasks run definition schema expression proto)

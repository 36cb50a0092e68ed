pawl_room(shape
  FOLDERS . lint
  ROOMS tasks definition expression proto)

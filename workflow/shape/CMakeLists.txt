pawl_room(shape
  ROOMS tasks definition expression proto)

pawl_room(export
  ROOMS shell client runtime time proto
  LIBRARIES m Threads::Threads)

pawl_room(exec
  ROOMS shell client proto
  LIBRARIES Threads::Threads)

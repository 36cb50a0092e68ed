find_library(CSV_LIBRARY csv REQUIRED) # it has no file for pkg-config

pawl_room(results
  ROOMS files resources definition expression runtime proto
  LIBRARIES Threads::Threads ${CSV_LIBRARY})

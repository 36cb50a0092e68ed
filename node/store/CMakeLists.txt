find_package(PkgConfig REQUIRED)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash) # its header only

# The simulator links this much.
pawl_room(store
  FOLDERS none
  SOURCES memory.c memory_rows.c memory_view.c memory_check.c
    row_index.c row_tree.c ranges.c pool.c
    net_change.c row_digest.c rows_ahead.c rows_lost.c rows_port.c rows_sum.c rows_map.c scrub.c
    walk.c
  ROOMS proto
  LIBRARIES PkgConfig::SODIUM)

# A real node links this too.
pkg_check_modules(LMDB REQUIRED IMPORTED_TARGET lmdb)
pawl_room(store_lmdb
  FOLDERS none
  SOURCES rows_lmdb.c lmdb_state.c lmdb_flush.c lmdb_read.c lmdb_map.c lmdb_ahead.c lmdb_file.c
  ROOMS store
  LIBRARIES PkgConfig::LMDB)

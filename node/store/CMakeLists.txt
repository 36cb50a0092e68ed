find_package(PkgConfig REQUIRED)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash) # its header only

# The simulator links this much.
pawl_room(store
  FOLDERS . memory
  ROOMS proto
  LIBRARIES PkgConfig::SODIUM)

# A real node links this too.
pkg_check_modules(LMDB REQUIRED IMPORTED_TARGET lmdb)
pawl_room(store_lmdb
  FOLDERS lmdb
  ROOMS store
  LIBRARIES PkgConfig::LMDB)

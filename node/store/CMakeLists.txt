find_package(PkgConfig REQUIRED)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash) # its header only

# The simulator links this much.
pawl_room(store
  FOLDERS . memory
  ROOMS proto
  LIBRARIES PkgConfig::SODIUM)
# With -Og, gcc 14 cannot inline what the header of xxHash requires it to.
target_compile_definitions(pawl_store PRIVATE $<$<CONFIG:Debug>:XXH_NO_INLINE_HINTS=1>)

# A real node links this too.
pkg_check_modules(LMDB REQUIRED IMPORTED_TARGET lmdb)
# 1.0 and its previews, from 0.9.90 on, have another file format and cannot open existing stores.
if(LMDB_VERSION VERSION_GREATER_EQUAL 0.9.90)
  message(FATAL_ERROR "LMDB ${LMDB_VERSION} is not supported. Install LMDB 0.9 (0.9.24 or later), "
                      "and select it with PKG_CONFIG_PATH in a new build directory.")
endif()
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pawl_room(store_lmdb
  FOLDERS lmdb
  ROOMS store runtime
  LIBRARIES PkgConfig::LMDB PkgConfig::ZSTD)
pawl_hot(row_digest.c)

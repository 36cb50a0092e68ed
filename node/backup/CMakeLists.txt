pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash) # its header only

pawl_room(backup
  ROOMS store proto
  LIBRARIES PkgConfig::ZSTD PkgConfig::XXHASH)
# As in node/store.
target_compile_definitions(pawl_backup PRIVATE $<$<CONFIG:Debug>:XXH_NO_INLINE_HINTS=1>)
pawl_hot(block.c)

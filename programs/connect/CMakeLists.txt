pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)
pkg_check_modules(GNUTLS REQUIRED IMPORTED_TARGET gnutls)
pkg_check_modules(ZLIB REQUIRED IMPORTED_TARGET zlib)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(BROTLI REQUIRED IMPORTED_TARGET libbrotlidec)
find_library(CSV_LIBRARY csv REQUIRED) # it has no file for pkg-config

pawl_room(connect
  FOLDERS call route stream http openapi api mail model mcp table file store .
  ROOMS draft files formats transfer monitor rules resources exec shell client definition schema
    mentions results time expression proto
  LIBRARIES Threads::Threads PkgConfig::CURL PkgConfig::GNUTLS PkgConfig::SODIUM resolv
    PkgConfig::ZLIB PkgConfig::ZSTD PkgConfig::BROTLI ${CSV_LIBRARY})

pawl_program(pawl_connector NAME pawl-connect ROOM connect COMPONENT node)

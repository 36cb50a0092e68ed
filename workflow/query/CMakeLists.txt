find_package(PkgConfig REQUIRED)
pkg_check_modules(UTF8PROC REQUIRED IMPORTED_TARGET libutf8proc)

pawl_room(query
  FOLDERS index scan code effects large live people usage .
  ROOMS run filter definition rows gate proto
  LIBRARIES PkgConfig::UTF8PROC)

pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)
pkg_check_modules(GNUTLS REQUIRED IMPORTED_TARGET gnutls)

pawl_room(connect
  FOLDERS call route http openapi api mail model mcp store .
  ROOMS files transfer monitor rules resources exec shell client definition schema time expression proto
  LIBRARIES Threads::Threads PkgConfig::CURL PkgConfig::GNUTLS PkgConfig::SODIUM resolv)

pawl_program(pawl_connector NAME pawl-connect ROOM connect COMPONENT node)

pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)

pawl_room(connect
  FOLDERS call route http openapi mail model mcp .
  ROOMS monitor resources exec shell client definition schema time expression proto
  LIBRARIES Threads::Threads PkgConfig::CURL PkgConfig::SODIUM resolv)

pawl_program(pawl_connector NAME pawl-connect ROOM connect COMPONENT node)

pkg_check_modules(LIBPQ REQUIRED IMPORTED_TARGET libpq>=14)
pkg_check_modules(LIBMARIADB REQUIRED IMPORTED_TARGET libmariadb)

pawl_room(sql
  FOLDERS database steps copy outbox .
  ROOMS results files monitor rules resources exec shell client definition time runtime proto
  LIBRARIES PkgConfig::LIBPQ PkgConfig::LIBMARIADB PkgConfig::SODIUM Threads::Threads)

pawl_program(pawl_sql_program NAME pawl-sql ROOM sql COMPONENT sql)

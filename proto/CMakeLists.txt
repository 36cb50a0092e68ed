find_package(PkgConfig REQUIRED)
pkg_search_module(MSGPACK REQUIRED IMPORTED_TARGET GLOBAL msgpack-c msgpack) # renamed in 6.0
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(YAML REQUIRED IMPORTED_TARGET yaml-0.1)

pawl_room(proto
  FOLDERS base value text codec messages
  LIBRARIES PkgConfig::MSGPACK PkgConfig::SODIUM PkgConfig::YAML)

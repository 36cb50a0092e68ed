find_package(PkgConfig REQUIRED)
pkg_check_modules(MSGPACK REQUIRED IMPORTED_TARGET msgpack)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(YAML REQUIRED IMPORTED_TARGET yaml-0.1)

pawl_room(proto
  FOLDERS base value text codec messages
  LIBRARIES PkgConfig::MSGPACK PkgConfig::SODIUM PkgConfig::YAML)

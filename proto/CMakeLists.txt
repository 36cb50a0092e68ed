find_package(PkgConfig REQUIRED)
pkg_search_module(MSGPACK REQUIRED IMPORTED_TARGET GLOBAL msgpack-c msgpack) # renamed in 6.0
# The file of 6.0.1 for pkg-config has the relative path "include", which CMake rejects.
list(FILTER MSGPACK_INCLUDE_DIRS INCLUDE REGEX ^/)
set_property(TARGET PkgConfig::MSGPACK PROPERTY INTERFACE_INCLUDE_DIRECTORIES
  ${MSGPACK_INCLUDE_DIRS})
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(YAML REQUIRED IMPORTED_TARGET yaml-0.1)

pawl_room(proto
  FOLDERS base memory value large text reasons codec chaos messages names repairs streams
  LIBRARIES PkgConfig::MSGPACK PkgConfig::SODIUM PkgConfig::YAML PkgConfig::ZSTD)
pawl_hot(large/member.c value/value.c)

find_package(PkgConfig REQUIRED)
pkg_check_modules(CRYPTO REQUIRED IMPORTED_TARGET libcrypto)

pawl_room(host
  ROOMS log noise time proto
  LIBRARIES PkgConfig::CRYPTO)

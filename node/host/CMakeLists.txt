find_package(PkgConfig REQUIRED)
pkg_check_modules(CRYPTO REQUIRED IMPORTED_TARGET libcrypto)

pawl_room(host
  ROOMS log noise runtime time proto
  LIBRARIES PkgConfig::CRYPTO)

find_package(PkgConfig REQUIRED)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
find_package(nng CONFIG REQUIRED)
find_package(Threads REQUIRED)

add_subdirectory(noise)

pawl_room(wire
  ROOMS proto noise
  LIBRARIES nng::nng Threads::Threads PkgConfig::SODIUM)

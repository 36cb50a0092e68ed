find_package(PkgConfig REQUIRED)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)

pawl_test(wire_test SOURCES wire_test.c ROOMS wire TIMEOUT 120)
pawl_test(noise_test SOURCES noise_test.c ROOMS host noise LIBRARIES PkgConfig::SODIUM)
pawl_test(sealed_test SOURCES sealed_test.c ROOMS host wire LIBRARIES PkgConfig::SODIUM)
pawl_test(socket_test SOURCES socket_test.c ROOMS wire)
pawl_threaded(wire_test sealed_test socket_test)

find_package(PkgConfig REQUIRED)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
find_package(nng CONFIG REQUIRED)
# now.c cancels operations that may have completed. From 1.12 on, nng then overwrites their result,
# which would lose received bytes. 2.0 has another API.
if(NOT nng_VERSION VERSION_GREATER_EQUAL 1.5.2 OR nng_VERSION VERSION_GREATER_EQUAL 1.12)
  message(FATAL_ERROR "nng ${nng_VERSION} is not supported. Install a version from 1.5.2 to 1.11, "
                      "and select it with -Dnng_DIR=FOLDER_OF_ITS_CMAKE_FILES.")
endif()
find_package(Threads REQUIRED)

add_subdirectory(noise)

pawl_room(wire
  ROOMS proto noise
  LIBRARIES nng::nng Threads::Threads PkgConfig::SODIUM)

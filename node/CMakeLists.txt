find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)

add_subdirectory(log)
add_subdirectory(store)
add_subdirectory(backup)
add_subdirectory(replica)
add_subdirectory(host)
add_subdirectory(cluster)
add_subdirectory(http)

pawl_room(node
  FOLDERS storage rivals chaos daemon offline .
  ROOMS backup cluster host http replica store_lmdb log wire
  LIBRARIES PkgConfig::SODIUM Threads::Threads)
target_compile_definitions(pawl_node PUBLIC PAWL_VERSION="${PROJECT_VERSION}")

pawl_program(pawld NAME pawld ROOM node COMPONENT node)

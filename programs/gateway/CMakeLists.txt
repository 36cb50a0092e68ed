pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)
pkg_check_modules(GNUTLS REQUIRED IMPORTED_TARGET gnutls)

file(GLOB fragments CONFIGURE_DEPENDS api/*.yaml)
set(embedded ${CMAKE_CURRENT_BINARY_DIR}/api_fragments.c)
add_custom_command(OUTPUT ${embedded}
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/api -DOUTPUT=${embedded}
          -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  DEPENDS embed.cmake api ${fragments} VERBATIM)

pawl_room(gateway
  FOLDERS base openapi callers http routes workers authoring service .
  SOURCES ${embedded}
  ROOMS tls admin authoring exec shell client tasks definition time regex proto
  LIBRARIES m PkgConfig::MICROHTTPD PkgConfig::GNUTLS PkgConfig::SODIUM Threads::Threads)

pawl_program(pawl_gateway_program NAME pawl-gateway ROOM gateway COMPONENT node)

# The program finds the console in ../share/pawl/console. Node.js builds it, so it may be missing.
set(console ${PROJECT_SOURCE_DIR}/console/dist)
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/pawl)
file(CREATE_LINK ${console} ${PROJECT_BINARY_DIR}/share/pawl/console SYMBOLIC)
install(DIRECTORY ${console}/ DESTINATION share/pawl/console OPTIONAL COMPONENT node)

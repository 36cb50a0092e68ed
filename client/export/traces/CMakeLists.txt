pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)
pkg_check_modules(ZLIB REQUIRED IMPORTED_TARGET zlib)

pawl_room(traces
  ROOMS export shell client time proto
  LIBRARIES PkgConfig::CURL PkgConfig::ZLIB)
target_compile_definitions(pawl_traces PRIVATE PAWL_VERSION="${PROJECT_VERSION}")

add_executable(pawl_traces_program main.c)
set_target_properties(pawl_traces_program PROPERTIES OUTPUT_NAME pawl-traces
  RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/client/cli) # beside pawl, which looks for it there
target_link_libraries(pawl_traces_program PRIVATE pawl_traces)
install(TARGETS pawl_traces_program RUNTIME COMPONENT node)

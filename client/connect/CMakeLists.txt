pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)

pawl_room(connect
  FOLDERS call http openapi .
  ROOMS exec shell client expression proto
  LIBRARIES Threads::Threads PkgConfig::CURL PkgConfig::SODIUM)

add_executable(pawl_connector main.c)
set_target_properties(pawl_connector PROPERTIES OUTPUT_NAME pawl-connect
  RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/client/cli) # beside pawl, which looks for it there
target_link_libraries(pawl_connector PRIVATE pawl_connect)
install(TARGETS pawl_connector RUNTIME COMPONENT node)

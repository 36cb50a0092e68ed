pkg_check_modules(RDKAFKA REQUIRED IMPORTED_TARGET rdkafka)

pawl_room(kafka
  FOLDERS config records .
  ROOMS export exec shell client rows definition expression proto
  LIBRARIES PkgConfig::RDKAFKA PkgConfig::SODIUM Threads::Threads)

add_executable(pawl_kafka_program main.c)
set_target_properties(pawl_kafka_program PROPERTIES OUTPUT_NAME pawl-kafka
  RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/client/cli) # beside pawl, which looks for it there
target_link_libraries(pawl_kafka_program PRIVATE pawl_kafka)
install(TARGETS pawl_kafka_program RUNTIME COMPONENT kafka)

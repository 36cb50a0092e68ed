pawl_test(client_report_test SOURCES report_test.c ROOMS admin)
pawl_test(client_glance_test SOURCES glance_test.c ROOMS cli)
pawl_test(client_help_test SOURCES help_test.c ROOMS cli)
pawl_test(client_settings_test SOURCES settings_test.c ROOMS cli)
pawl_test(client_archive_file_test SOURCES archive_file_test.c ROOMS cli)
target_link_options(client_archive_file_test PRIVATE -Wl,--wrap=fsync)
pawl_test(client_context_files_test SOURCES context_files_test.c
  ${PROJECT_SOURCE_DIR}/tests/node/killed.c ROOMS cli client)
foreach(call pwrite write renameat mkdir mkdirat fsync unlinkat linkat symlink rename unlink)
  target_link_options(client_context_files_test PRIVATE -Wl,--wrap=${call})
endforeach()
pawl_test(client_cli_test SOURCES cli_test.c ROOMS cli client LIBRARIES support_client ARGS
  $<TARGET_FILE:pawl_command> TIMEOUT 120)
add_dependencies(client_cli_test pawl_command)

pawl_test(stats_fold_test SOURCES stats_fold_test.c ROOMS stats)
pawl_test(stats_report_test SOURCES stats_report_test.c ROOMS stats)
pawl_test(stats_store_test SOURCES stats_store_test.c
  ${PROJECT_SOURCE_DIR}/tests/node/store/scratch.c ROOMS stats)
pawl_test(stats_values_test SOURCES stats_values_test.c ROOMS stats)
pawl_test(waits_test SOURCES waits_test.c ROOMS stats)
pawl_test(channel_test SOURCES channel_test.c ROOMS stats)
pawl_test(sso_test SOURCES sso_test.c ROOMS sso)
pawl_test(kafka_avro_test SOURCES kafka_avro_test.c ROOMS kafka)
pawl_test(kafka_checkpoints_test SOURCES kafka_checkpoints_test.c ROOMS kafka)
pawl_test(kafka_clients_test SOURCES kafka_clients_test.c ROOMS kafka)
target_link_options(kafka_clients_test PRIVATE
  -Wl,--wrap=rd_kafka_NewTopic_new,--wrap=rd_kafka_NewTopic_set_config)
pawl_test(kafka_export_test SOURCES kafka_export_test.c ROOMS kafka)
pawl_test(kafka_request_test SOURCES kafka_request_test.c ROOMS kafka)
pawl_test(kafka_records_test SOURCES kafka_records_test.c ROOMS kafka)
pawl_test(kafka_window_test SOURCES kafka_window_test.c ROOMS kafka)

add_subdirectory(connect)

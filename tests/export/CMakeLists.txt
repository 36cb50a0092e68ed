pawl_test(stats_fold_test SOURCES stats_fold_test.c ROOMS stats)
pawl_test(kafka_records_test SOURCES kafka_records_test.c ROOMS kafka)
pawl_test(kafka_window_test SOURCES kafka_window_test.c ROOMS kafka)

pawl_test(stats_fold_test SOURCES stats_fold_test.c ROOMS stats)

pawl_test(store_memory_model_test SOURCES memory_model_test.c memory_model.c memory_model_filter.c
  ROOMS store proto LIBRARIES support_disk)
pawl_test(store_rows_model_test SOURCES rows_model_test.c subject.c scratch.c ROOMS store_lmdb store
  proto LIBRARIES support_disk)
pawl_test(store_walk_test SOURCES walk_test.c subject.c scratch.c ROOMS store_lmdb store proto
  LIBRARIES support_disk)
pawl_test(store_rows_lmdb_test SOURCES rows_lmdb_test.c scratch.c ROOMS store_lmdb store proto)
find_package(PkgConfig REQUIRED)
pkg_check_modules(LMDB REQUIRED IMPORTED_TARGET lmdb)
pawl_test(store_lmdb_encoding_test SOURCES lmdb_encoding_test.c subject.c scratch.c
  ROOMS store_lmdb store proto LIBRARIES support_disk PkgConfig::LMDB)
pawl_test(store_encoded_row_test SOURCES encoded_row_test.c ROOMS store_lmdb store proto)
pawl_test(store_lmdb_noise_test SOURCES lmdb_noise_test.c scratch.c ROOMS store_lmdb store proto)
pawl_test(store_lmdb_power_test SOURCES lmdb_power_test.c scratch.c ROOMS store_lmdb store proto
  LIBRARIES support_disk)
pawl_test(store_row_tree_test SOURCES row_tree_test.c ROOMS store proto LIBRARIES support_disk)
pawl_test(store_ranges_test SOURCES ranges_test.c ROOMS store proto LIBRARIES support_disk)
pawl_test(store_net_change_test SOURCES net_change_test.c ROOMS store proto LIBRARIES support_disk)
pawl_test(store_rows_view_test SOURCES rows_view_test.c ROOMS store proto LIBRARIES support_disk)
pawl_test(store_row_index_test SOURCES row_index_test.c ROOMS store proto LIBRARIES support_disk)
pawl_test(store_rows_map_test SOURCES rows_map_test.c ROOMS store proto)
pawl_test(store_memory_test SOURCES memory_test.c ROOMS store proto)
pawl_test(store_pool_test SOURCES pool_test.c ROOMS store proto LIBRARIES support_disk)
pawl_test(store_row_digest_test SOURCES row_digest_test.c ROOMS store proto)
pawl_test(store_lmdb_many_values_test SOURCES lmdb_many_values_test.c subject.c scratch.c
  ROOMS store_lmdb store proto LIBRARIES support_disk)
pawl_test(store_lmdb_inspect_test SOURCES lmdb_inspect_test.c scratch.c ROOMS runtime
  LIBRARIES PkgConfig::LMDB)

pawl_test(serve_record_test SOURCES record_test.c ROOMS cli)
pawl_test(serve_processes_test SOURCES processes_test.c ROOMS cli)
pawl_test(serve_transcript_test SOURCES transcript_test.c fake_cluster.c fake_system.c
  ../../transcripts/script.c ../../transcripts/transcript.c ROOMS cli client
  ARGS ${PROJECT_SOURCE_DIR}/tests/transcripts/serve)
foreach(call endpoint_open sigtimedwait log_stop_waiting
  handle_open_raw pawl_close pawl_answer_msgpack pawl_answer_text pawl_answer_free pawl_status
  credential_locate_cluster pawl_credential_list pawl_credential_create pawl_credential_delete
  serve_record_ask credential_extend_ask pawl_change_members sandbox_can_renew
  pawl_cluster_status path_inspect path_inspect_folder paths_settle bounded_call
  retention_suspend_ask
  pawl_retention pawl_retention_set pawl_quota pawl_limit clock_gettime randombytes_random
  randombytes_buf geteuid sandbox_confines_signals sandbox_problem log_print log_plain
  thread_start_detached pause_ms child_start kill waitpid tcp_reserve tcp_connect tcp_listen)
  target_link_options(serve_transcript_test PRIVATE -Wl,--wrap=${call})
endforeach()

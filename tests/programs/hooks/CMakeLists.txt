pawl_test(hooks_signature_test SOURCES signature_test.c ROOMS hooks)
pawl_test(hooks_answers_test SOURCES answers_test.c ROOMS hooks)
target_link_options(hooks_answers_test PRIVATE
  -Wl,--wrap=request_call,--wrap=pawl_namespace,--wrap=pawl_step_finish,--wrap=file_store_put)
pawl_test(hooks_numbers_test SOURCES numbers_test.c ROOMS hooks)
pawl_test(hooks_formats_test SOURCES formats_test.c ROOMS hooks)

pawl_test(gateway_base_test SOURCES base_test.c ROOMS gateway)
pawl_test(gateway_openapi_test SOURCES openapi_test.c ROOMS gateway)
pawl_test(gateway_project_test SOURCES project_test.c ROOMS gateway)

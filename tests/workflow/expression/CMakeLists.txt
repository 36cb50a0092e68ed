pawl_test(expression_test SOURCES expression_test.c ROOMS expression proto)
pawl_test(expression_cases_test SOURCES cases_test.c ROOMS expression proto)
pawl_test(expression_joins_test SOURCES joins_test.c programs.c ROOMS expression proto)
pawl_test(expression_in_place_test SOURCES in_place_test.c ROOMS expression proto)
pawl_test(expression_large_test SOURCES large_test.c ROOMS schema expression proto)

# Needs the jq and gojq commands, and fails without them.
pawl_test(expression_differential_test SOURCES differential_test.c programs.c ROOMS expression proto
          ARGS 1 400 TIMEOUT 600)
pawl_test(expression_payloads_test SOURCES payloads_test.c ROOMS expression)

pawl_heavy(expression_large_test expression_payloads_test)

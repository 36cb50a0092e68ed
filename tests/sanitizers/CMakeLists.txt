if(NOT PAWL_GCC_ASAN)
  return()
endif()

# pawl_test links this into every unit test.
add_library(support_memmove OBJECT memmove.c)
target_link_options(support_memmove INTERFACE -Wl,--wrap=memmove)

foreach(access READ WRITE)
  string(TOLOWER sanitizers_memmove_${access}_test name)
  pawl_test(${name} SOURCES memmove_test.c ARGS ${access})
  set_tests_properties(${name} PROPERTIES
    PASS_REGULAR_EXPRESSION "heap-buffer-overflow.*${access} of size 100.*sanitizers/memmove[.]c")
endforeach()

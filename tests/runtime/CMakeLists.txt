foreach(name bounded clock file parts prometheus tcp write_behind)
  pawl_test(runtime_${name}_test SOURCES ${name}_test.c ROOMS runtime)
endforeach()
target_link_options(runtime_write_behind_test PRIVATE -Wl,--wrap=sync_file_range)

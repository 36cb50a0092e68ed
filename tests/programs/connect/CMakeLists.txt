foreach(name reach secrets request openapi shell_command table unwrap)
  pawl_test(connect_${name}_test SOURCES ${name}_test.c ROOMS connect)
endforeach()
pawl_test(connect_sweep_test SOURCES sweep_test.c ROOMS connect)

foreach(name bounded clock file parts prometheus tcp)
  pawl_test(runtime_${name}_test SOURCES ${name}_test.c ROOMS runtime)
endforeach()

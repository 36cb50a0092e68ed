find_package(PkgConfig REQUIRED)
pkg_check_modules(ONIGURUMA REQUIRED IMPORTED_TARGET oniguruma)
pawl_test(regex_test SOURCES regex_test.c ROOMS regex proto)
pawl_test(regex_differential_test SOURCES differential_test.c ROOMS regex proto
          LIBRARIES PkgConfig::ONIGURUMA ARGS 1 20000 TIMEOUT 600)

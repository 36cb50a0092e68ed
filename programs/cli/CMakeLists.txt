pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)

# The definitions of pawl dev --demo, as C strings in the order of their deployment.
set(demo_texts "")
foreach(name order/order demo/receipt demo/refund demo/expense demo/restock-1.0.0
    demo/restock-1.1.0)
  set(path ${PROJECT_SOURCE_DIR}/examples/${name}.yaml)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
  file(READ ${path} bytes HEX)
  string(REGEX REPLACE "(..)" "0x\\1," bytes "${bytes}")
  string(APPEND demo_texts "(const char *)(const unsigned char[]){${bytes}0},\n")
endforeach()
file(CONFIGURE OUTPUT dev_demo_definitions.c CONTENT
  "const char *const dev_demo_definitions[] = {\n@demo_texts@0};\n" @ONLY)

pawl_room(cli
  FOLDERS workflow people definition types admin .
  ROOMS admin authoring exec shell client trial shape tasks definition schema expression proto
  SOURCES ${CMAKE_CURRENT_BINARY_DIR}/dev_demo_definitions.c
  LIBRARIES Threads::Threads PkgConfig::ZSTD)
set_source_files_properties(version.c PROPERTIES COMPILE_DEFINITIONS
  PAWL_VERSION="${PROJECT_VERSION}")

pawl_program(pawl_command NAME pawl ROOM cli COMPONENT node)

pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
pkg_check_modules(SECCOMP REQUIRED IMPORTED_TARGET libseccomp>=2.5)

# Sets `out` to a C expression for the text of a file in examples/.
function(example_embed out name)
  set(directive "#embed \"${PROJECT_SOURCE_DIR}/examples/${name}\" suffix(,)")
  set(${out} "(const char *)(const unsigned char[]){\n${directive}\n0}" PARENT_SCOPE)
endfunction()

file(GLOB_RECURSE starters CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR}/examples
  ${PROJECT_SOURCE_DIR}/examples/starter/*/* ${PROJECT_SOURCE_DIR}/examples/tutorial/*.yaml)
list(FILTER starters EXCLUDE REGEX "__pycache__|^starter/README")
set(rows "")
foreach(name ${starters})
  example_embed(text ${name})
  string(REPLACE tutorial/ starter/yaml/workflows/ name ${name})
  string(REGEX REPLACE "[.]in$" "" name ${name})
  string(REGEX MATCH "^starter/([^/]+)/(.+)" name ${name})
  string(APPEND rows "{\"${CMAKE_MATCH_1}\", \"${CMAKE_MATCH_2}\", ${text}},\n")
endforeach()
file(CONFIGURE OUTPUT starter_files.c CONTENT "#include \"programs/cli/starter/templates.h\"
const struct starter_file starter_files[] = {\n@rows@{0}};\n" @ONLY)

# The definitions of pawl dev --demo, as C strings in the order of their deployment.
set(demo_texts "")
foreach(name order/order demo/receipt demo/refund demo/expense demo/restock-1.0.0
    demo/restock-1.1.0 demo/equipment)
  example_embed(text ${name}.yaml)
  string(APPEND demo_texts "${text},\n")
endforeach()
file(CONFIGURE OUTPUT dev_demo_definitions.c CONTENT
  "const char *const dev_demo_definitions[] = {\n@demo_texts@0};\n" @ONLY)

example_embed(text ../packaging/pawl.schema.json)
file(CONFIGURE OUTPUT serve_schema.c CONTENT "const char *const serve_schema = @text@;\n" @ONLY)

pawl_room(cli
  FOLDERS batch code repair process files backup archive erasure workflow people definition types
    admin serve lifecycle starter chaos .
  ROOMS admin authoring draft exec resources shell client trial shape tasks filter definition
    schema expression proto
  SOURCES ${CMAKE_CURRENT_BINARY_DIR}/dev_demo_definitions.c
    ${CMAKE_CURRENT_BINARY_DIR}/starter_files.c ${CMAKE_CURRENT_BINARY_DIR}/serve_schema.c
  LIBRARIES Threads::Threads PkgConfig::ZSTD PkgConfig::SECCOMP)
set_source_files_properties(version.c starter/init.c PROPERTIES COMPILE_DEFINITIONS
  PAWL_VERSION="${PROJECT_VERSION}")

pawl_program(pawl_command NAME pawl ROOM cli COMPONENT node)

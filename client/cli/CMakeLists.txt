pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)

# The schema for editors, as bytes of the program.
set(definition_schema ${PROJECT_SOURCE_DIR}/workflow/definition/definition.schema.yaml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${definition_schema})
file(READ ${definition_schema} bytes HEX)
string(REGEX REPLACE "(..)" "0x\\1," bytes "${bytes}")
file(CONFIGURE OUTPUT definition_schema.c CONTENT
  "#include <stddef.h>\n#include <stdint.h>\nextern const uint8_t definition_schema[];
extern const size_t definition_schema_size;
const uint8_t definition_schema[] = {@bytes@};
const size_t definition_schema_size = sizeof definition_schema;\n" @ONLY)

pawl_room(cli
  FOLDERS workflow definition admin .
  SOURCES ${CMAKE_CURRENT_BINARY_DIR}/definition_schema.c
  ROOMS exec shell client trial tasks definition expression proto
  LIBRARIES Threads::Threads PkgConfig::ZSTD)
set_source_files_properties(version.c PROPERTIES COMPILE_DEFINITIONS
  PAWL_VERSION="${PROJECT_VERSION}")

add_executable(pawl_command main.c)
set_target_properties(pawl_command PROPERTIES OUTPUT_NAME pawl)
target_link_libraries(pawl_command PRIVATE pawl_cli)
install(TARGETS pawl_command RUNTIME COMPONENT node)

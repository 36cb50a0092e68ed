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

pawl_room(authoring
  SOURCES ${CMAKE_CURRENT_BINARY_DIR}/definition_schema.c
  ROOMS trial shape tasks definition expression time runtime proto)

pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)
pkg_check_modules(GNUTLS REQUIRED IMPORTED_TARGET gnutls)

# embed(NAME FILE...): compiles the files into the program, as the list of fragments NAME.
function(embed name)
  set(arrays "")
  set(rows "")
  foreach(path IN LISTS ARGN)
    cmake_path(GET path FILENAME file)
    string(MAKE_C_IDENTIFIER ${file} identifier)
    string(APPEND arrays "static const uint8_t ${identifier}[] = {\n#embed \"${path}\"\n};\n")
    string(APPEND rows "{\"${file}\", {${identifier}, sizeof ${identifier}}},\n")
  endforeach()
  file(CONFIGURE OUTPUT ${name}.c CONTENT "#include \"programs/gateway/openapi/document.h\"
@arrays@const struct fragment @name@[] = {\n@rows@{0}};\n" @ONLY)
  set(embedded ${embedded} ${CMAKE_CURRENT_BINARY_DIR}/${name}.c PARENT_SCOPE)
endfunction()

file(GLOB fragments CONFIGURE_DEPENDS api/*.yaml)
set(common ${CMAKE_CURRENT_SOURCE_DIR}/api/common.yaml)
list(REMOVE_ITEM fragments ${common})
embed(api_fragments ${common} ${fragments}) # the keys and tags of common.yaml come first

set(docs ${PROJECT_SOURCE_DIR}/docs)
file(GLOB language CONFIGURE_DEPENDS ${docs}/reference/language/*.md)
# Assistants ask for a page by its file name, so a released name must stay.
set(guides human-tasks.md models.md repairing.md)
list(TRANSFORM guides PREPEND ${docs}/guides/)
set(references authoring.md connector-steps.md repairs.md requests.md searching.md sql-steps.md)
list(TRANSFORM references PREPEND ${docs}/reference/)
embed(reference_pages ${language} ${guides} ${references})
embed(cookbook_pages ${PROJECT_SOURCE_DIR}/examples/patterns/README.md)

pawl_room(gateway
  FOLDERS base openapi callers http large routes workers bodies authoring service files mcp .
  SOURCES ${embedded}
  ROOMS files monitor tls admin authoring exec shell client tasks definition schema time regex proto
    mentions
  LIBRARIES m PkgConfig::MICROHTTPD PkgConfig::GNUTLS PkgConfig::SODIUM Threads::Threads)

pawl_program(pawl_gateway_program NAME pawl-gateway ROOM gateway COMPONENT node)

# The program finds the console in ../share/pawl/console. Node.js builds it, so it may be missing.
set(console ${PROJECT_SOURCE_DIR}/console/dist)
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/pawl)
file(CREATE_LINK ${console} ${PROJECT_BINARY_DIR}/share/pawl/console SYMBOLIC)
install(DIRECTORY ${console}/ DESTINATION share/pawl/console OPTIONAL COMPONENT node)
